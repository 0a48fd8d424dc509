import { assert } from '../base/assert.ts';

/** The effect by which a feature asks its port for work on the host. */
export interface PortCall {
  readonly kind: 'port-call';
  readonly port: string;
  readonly call: unknown;
}

/** The input by which the port of a feature reports to the machine. */
export interface PortAnswer {
  readonly kind: 'port-answer';
  readonly port: string;
  readonly answer: unknown;
}

/**
 * The types that pass between the pure part of a feature and its port. The core carries them without knowing them; both
 * ends use the same object of this class, so the compiler checks each end. They never leave the process.
 */
export class PortProtocol<Call, Answer> {
  readonly port: string;

  /** `port` is the name of the feature. */
  constructor(port: string) {
    this.port = port;
  }

  call(call: Call): PortCall {
    return { kind: 'port-call', port: this.port, call };
  }

  answer(answer: Answer): PortAnswer {
    return { kind: 'port-answer', port: this.port, answer };
  }

  /** The result is undefined for any effect that is not a call of this port. */
  callIn(effect: PortCall | { readonly kind: string }): Call | undefined {
    return 'call' in effect && effect.port === this.port ? (effect.call as Call) : undefined;
  }

  /** The result is undefined for any input that is not an answer of this port. */
  answerIn(input: PortAnswer | { readonly kind: string }): Answer | undefined {
    return 'answer' in input && input.port === this.port ? (input.answer as Answer) : undefined;
  }
}

/** A port that takes calls: a real one, or one of the simulator. */
export interface CalledPort<Call> {
  readonly protocol: PortProtocol<Call, unknown>;
  /** Begins the work. Calls arrive in the order in which the machine made them. */
  perform(call: Call): void;
}

/** Passes a call to the port that it names. */
export function performCall(
  ports: readonly Partial<CalledPort<unknown>>[],
  { port: name, call }: PortCall,
): void {
  const port = ports.find(({ protocol }) => protocol?.port === name);
  assert(port?.perform !== undefined, `no port takes the calls of ${name}`);
  port.perform(call);
}
