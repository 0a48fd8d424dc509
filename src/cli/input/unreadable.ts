import { UserError } from '../user-error.ts';

/** Descriptions of errno(3) codes. */
type Words = Readonly<Record<string, string>>;

const reading: Words = {
  ENOENT: 'there is no such file',
  EACCES: 'you may not read it',
  EISDIR: 'it is a directory',
  ENOTDIR: 'it is not a directory',
};

const writing: Words = {
  ENOENT: 'there is no such directory',
  ENOTDIR: 'there is no such directory',
  EACCES: 'you may not write there',
  EISDIR: 'it is a directory',
  ENOSPC: 'the disk is full',
  EROFS: 'the disk is read-only',
};

/** The error that an input cannot be read, and why. */
export function unreadable(name: string, cause: unknown): UserError {
  const message = `${name} cannot be read: ${reasonOf(cause, reading)}`;
  return new UserError('no-input', message, undefined, cause);
}

/** The message that a file cannot be written, and why. */
export function notWritten(name: string, cause: unknown): string {
  return `${name} cannot be written: ${reasonOf(cause, writing)}`;
}

function reasonOf(cause: unknown, words: Words): string {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  return words[code] ?? (cause instanceof Error ? cause.message : String(cause));
}
