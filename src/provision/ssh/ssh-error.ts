/** Why a host could not be reached or used. */
export type SshProblem =
  | 'unresolved'
  | 'unreachable'
  | 'unknown-host-key'
  | 'changed-host-key'
  | 'handshake'
  | 'denied'
  | 'privileges'
  | 'lost'
  | 'timeout'
  | 'configuration';

/** Trouble with the way to a host, never with what a command there has done. */
export class SshError extends Error {
  override readonly name = 'SshError';
  readonly kind: SshProblem;
  /** The fix, as a command if possible. */
  readonly fix: string;

  constructor(kind: SshProblem, message: string, fix: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.kind = kind;
    this.fix = fix;
  }
}
