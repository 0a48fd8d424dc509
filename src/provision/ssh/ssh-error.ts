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

/** A host key that no file of known hosts has. */
export interface NewHostKey {
  readonly name: string;
  readonly type: string;
  /** As ssh-keygen -l prints it. */
  readonly fingerprint: string;
  /** Adds it to the user's known hosts. */
  readonly remember: () => void;
}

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

/** A host has shown a key that a person may decide to trust. */
export class UnknownHostKey extends SshError {
  readonly key: NewHostKey;

  constructor(key: NewHostKey, message: string, fix: string) {
    super('unknown-host-key', message, fix);
    this.key = key;
  }
}
