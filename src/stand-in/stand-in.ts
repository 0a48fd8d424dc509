import type { LocalReport } from '../api/requests.ts';
import type { AttributeChange } from '../client/stored-attribute.ts';

/** The means of a stand-in: questions and requests to the agent of this node, and output. */
export interface StandInContext {
  readonly local: () => Promise<LocalReport>;
  readonly setAttribute: (what: AttributeChange) => Promise<unknown>;
  readonly refresh: (resource: string | undefined, node: string | undefined) => Promise<unknown>;
  readonly cleanup: (resource: string | undefined, node: string | undefined) => Promise<unknown>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly print: (line: string) => void;
}

/** A command that agents call; resolves with its exit code. */
export type StandIn = (argv: readonly string[], context: StandInContext) => Promise<number>;

/** Exit codes of Pacemaker's commands. */
export const exit = {
  ok: 0,
  error: 1,
  unimplemented: 3,
  denied: 4,
  usage: 64,
  noHost: 68,
  unavailable: 69,
  disconnected: 102,
  noSuch: 105,
  noQuorum: 106,
  timeout: 124,
} as const;

/** A message for the user of a stand-in, with the exit code. */
export class StandInError extends Error {
  override readonly name = 'StandInError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}
