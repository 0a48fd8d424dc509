import type { Arguments, Read, Values } from '../model/arguments/argument.ts';
import { type Expected, readArguments } from '../model/arguments/read-arguments.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { RefusalCode } from '../model/outcome.ts';
import type { AccessRole } from '../model/security/access.ts';

/** A request of a section, as `readRequest` or `writeRequest` returns it. */
export type SectionRequest<State = unknown, Command = unknown, Leader = unknown> =
  | ({ readonly kind: 'read' } & ReadRequest<State, Arguments>)
  | ({ readonly kind: 'write' } & WriteRequest<State, Command, Leader, Arguments>);

/** These fields mean the same as in every declaration of the control API (api/declared/declaration.ts). */
interface Declared<Args extends Arguments> extends Expected<Args> {
  readonly role: AccessRole;
  readonly means?: string;
}

/** GET /v1/sections/NAME/REQUEST. The answer shows every write that was acknowledged before the question. */
interface ReadRequest<State, Args extends Arguments> extends Declared<Args> {
  /** The asked node answers from its own state, which may be old. So the request needs no quorum. */
  readonly isLocal?: true | undefined;
  read(state: State, args: Read<Args>): unknown;
}

/** POST /v1/sections/NAME/REQUEST. */
interface WriteRequest<State, Command, Leader, Args extends Arguments> extends Declared<Args> {
  /** Only sections of the first release have routes of their own. Agents know such a request by its name alone. */
  readonly route?: `POST /v1/${string}`;
  /**
   * For the audit, in the imperative: `add 3 to the counter`. Undefined: the audit does not contain it, because programs
   * report something all the time.
   */
  text(args: Read<Args>): string | undefined;
  /** Runs on the leader. */
  write(state: State, args: Read<Args>, around: WriteAround<Leader>): SectionWrite<Command>;
}

/** What the leader knows when it is asked for a change. */
export interface WriteAround<Leader> {
  readonly leader: Leader | undefined;
  readonly config: ClusterConfig;
  /** The feature level of the cluster. */
  readonly level: number;
  readonly wallMs: number;
  /** The user or client. */
  readonly by: string;
}

export type SectionWrite<Command> =
  | { readonly kind: 'append'; readonly command: Command }
  /** No log entry is needed. */
  | { readonly kind: 'unchanged' }
  | {
      readonly kind: 'refuse';
      readonly code: Exclude<RefusalCode, 'stale'>;
      readonly message: string;
      readonly hint?: string;
    };

/** Declares a read, whose code gets the arguments with their types. */
export function readRequest<State, Command, Leader, const Args extends Arguments>(
  request: ReadRequest<NoInfer<State>, Args>,
): SectionRequest<State, Command, Leader> {
  return { ...request, kind: 'read' };
}

/** Declares a write, whose code gets the arguments with their types. */
export function writeRequest<State, Command, Leader, const Args extends Arguments>(
  request: WriteRequest<NoInfer<State>, NoInfer<Command>, NoInfer<Leader>, Args>,
): SectionRequest<State, Command, Leader> {
  return {
    ...request,
    kind: 'write',
    // The leader reads the arguments itself: the node that was asked may run another version, and agents report directly.
    write(state: State, given: Values, around: WriteAround<Leader>): SectionWrite<Command> {
      const args = readArguments(request, given);
      if (typeof args === 'string') return { kind: 'refuse', code: 'conflict', message: args };
      return request.write(state, args, around);
    },
  };
}
