import type { LogIdentity } from './log-contract.ts';

/** Problems with the state directory; each has a message with its fix. */
export type DiskErrorKind =
  /** There is no log: this node has not joined a cluster, or its state was lost. */
  | 'missing'
  /** Written by a newer version of the program. */
  | 'newer-format'
  /** Belongs to another cluster or node. */
  | 'foreign'
  /** Damaged: the data on disk is not the data that was written. */
  | 'corrupt'
  /** Another process has it open. */
  | 'in-use'
  | 'read-only'
  /** No room. The write is tried again until there is. */
  | 'full'
  /** The device failed. After a failed sync nothing can be known of what is on disk. */
  | 'device';

/** A state directory that cannot be used, or a write that cannot be done. */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly kind: DiskErrorKind;

  /** The message without its remedy. */
  readonly finding: string;

  constructor(kind: DiskErrorKind, finding: string, remedy?: string) {
    super(remedy === undefined ? finding : `${finding}; ${remedy}`);
    this.kind = kind;
    this.finding = finding;
  }
}

const kindOfCode: ReadonlyMap<number, DiskErrorKind> = new Map([
  [5, 'in-use'], // SQLITE_BUSY
  [6, 'in-use'], // SQLITE_LOCKED
  [8, 'read-only'], // SQLITE_READONLY
  [11, 'corrupt'], // SQLITE_CORRUPT
  [13, 'full'], // SQLITE_FULL
  [26, 'corrupt'], // SQLITE_NOTADB
]);

const kindOfErrno: ReadonlyMap<string, DiskErrorKind> = new Map([
  ['EACCES', 'read-only'],
  ['EPERM', 'read-only'],
  ['EROFS', 'read-only'],
  ['ENOSPC', 'full'],
  ['EDQUOT', 'full'],
]);

const hints: Readonly<Record<DiskErrorKind, string>> = {
  missing: 'nothing is stored here',
  'newer-format': 'install the version of holdfast that wrote it',
  foreign: 'move it away if this node should join again',
  corrupt:
    'the disk has lost or changed data. Other nodes repair it when holdfast starts; without them: holdfast quorum recover',
  'in-use': 'another process has it open; stop that process first',
  'read-only': 'it cannot be written; check its owner, mode and mount',
  full: 'no space is left; the node does not vote until there is room',
  device: 'the device failed; check the disk, then start again',
};

/** A typed error for whatever SQLite or the file system threw about `path`. */
export function diskError(cause: unknown, path: string): DiskError {
  if (cause instanceof DiskError) return cause;
  const { errcode, code, message } = cause as { errcode?: number; code?: string; message?: string };
  const kind =
    errcode === undefined
      ? (kindOfErrno.get(code ?? '') ?? 'device')
      : (kindOfCode.get(errcode & 0xff) ?? 'device');
  return explained(kind, path, message ?? String(cause));
}

/** The error for a file that a later version wrote. */
export function newerFormat(path: string, format: number, known: number): DiskError {
  const detail = `it has format ${format}, but this version reads only formats up to ${known}`;
  return explained('newer-format', path, detail);
}

/** Throws a `DiskError` if a file belongs to another node or cluster. */
export function refuseForeign(
  path: string,
  found: LogIdentity,
  { clusterUuid, node }: LogIdentity,
): void {
  if (found.clusterUuid === clusterUuid && found.node === node) return;
  const owner = `node ${found.node} of cluster ${found.clusterUuid}`;
  throw explained('foreign', path, `it belongs to ${owner}, not to ${node} of ${clusterUuid}`);
}

/** `PATH: problem; remedy`. */
export function explained(kind: DiskErrorKind, path: string, detail: string): DiskError {
  return new DiskError(kind, `${path}: ${detail}`, hints[kind]);
}
