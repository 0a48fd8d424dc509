import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { replaceFile } from '../replace-file.ts';

export type CredentialProblem =
  | 'missing'
  /** The machine belongs to no cluster. */
  | 'no-node'
  /** Others could read or replace it. */
  | 'exposed'
  | 'unreadable'
  /** The contents do not match the name. */
  | 'malformed'
  /** Key, certificate and authority do not belong together. */
  | 'mismatch';

/** A key or certificate file that cannot be used; the message names it and says what to do. */
export class CredentialError extends Error {
  override readonly name = 'CredentialError';
  readonly kind: CredentialProblem;

  constructor(kind: CredentialProblem, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** Makes a directory that only its owner can write. An existing one that others can write is refused. */
export function secureDirectory(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  checkDirectory(directory);
}

/** Replaces a file durably, in a directory that only its owner can write. */
export function writeSecurely(path: string, content: string | Buffer, mode: 0o600 | 0o644): void {
  const directory = dirname(path);
  checkDirectory(directory);
  replaceFile(path, content, { mode, isFlushed: true });
  const folder = openSync(directory, constants.O_RDONLY);
  fsyncSync(folder);
  closeSync(folder);
}

/** Reads a file that only its owner may read (`secret`) or write (`public`). */
export function readSecurely(path: string, secrecy: 'secret' | 'public'): string {
  return readBytesSecurely(path, secrecy).toString();
}

export function readBytesSecurely(path: string, secrecy: 'secret' | 'public'): Buffer {
  checkDirectory(dirname(path));
  const file = openFile(path);
  try {
    checkFileFacts(path, fstatSync(file), secrecy);
    return readFileSync(file);
  } finally {
    closeSync(file);
  }
}

/** A text that changes when the file or its mode does. */
export function fileMark(path: string): string {
  try {
    const facts = lstatSync(path, { throwIfNoEntry: false });
    return facts === undefined ? '' : `${facts.ino} ${facts.ctimeMs} ${facts.size} ${facts.mode}`;
  } catch (error) {
    return String(error);
  }
}

interface Ownership {
  readonly mode: number;
  readonly uid: number;
}

/** Throws unless this is a regular file that only its owner may read (`secret`) or write (`public`). */
export function checkFileFacts(
  path: string,
  facts: Ownership | undefined,
  secrecy: 'secret' | 'public',
): void {
  if (facts === undefined) throw new CredentialError('missing', `${path} is missing`);
  const { mode, uid } = facts;
  const type = mode & constants.S_IFMT;
  if (type === constants.S_IFLNK) throw linkError(path);
  if (type !== constants.S_IFREG) throw new CredentialError('malformed', `${path} is not a file`);
  if ((mode & (secrecy === 'secret' ? 0o077 : 0o022)) !== 0) {
    const wanted = secrecy === 'secret' ? '0600' : '0644';
    const found = (mode & 0o777).toString(8).padStart(4, '0');
    const advice = `others can ${secrecy === 'secret' ? 'read' : 'write'} it (mode ${found})`;
    throw new CredentialError('exposed', `${path}: ${advice}; set mode ${wanted}, and replace it`);
  }
  checkOwner(path, uid);
}

function linkError(path: string): CredentialError {
  return new CredentialError('exposed', `${path} is a symbolic link; put the file itself there`);
}

function openFile(path: string): number {
  try {
    // The checked descriptor is also the one that is read, because a link could be changed in between.
    return openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new CredentialError('missing', `${path} is missing`);
    if (code === 'ELOOP') throw linkError(path);
    throw new CredentialError('unreadable', `${path} cannot be read: ${code}`);
  }
}

function checkDirectory(directory: string): void {
  checkDirectoryFacts(directory, lstatSync(directory, { throwIfNoEntry: false }));
}

/** Throws unless this is a directory that only its owner can write. */
export function checkDirectoryFacts(directory: string, status: Ownership | undefined): void {
  if (status === undefined) throw new CredentialError('missing', `${directory} is missing`);
  if ((status.mode & constants.S_IFMT) !== constants.S_IFDIR) {
    throw new CredentialError('malformed', `${directory} is not a directory`);
  }
  if ((status.mode & 0o022) !== 0) {
    const advice = 'others can write into it; set mode 0755, and replace what is in it';
    throw new CredentialError('exposed', `${directory}: ${advice}`);
  }
  checkOwner(directory, status.uid);
}

function checkOwner(path: string, uid: number): void {
  const self = process.geteuid?.();
  if (uid === 0 || uid === self) return;
  throw new CredentialError('exposed', `${path}: belongs to user ${uid}, who could replace it`);
}
