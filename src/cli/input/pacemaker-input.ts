import { UserError } from '../user-error.ts';
import { readBytes } from './config-input.ts';
import { decodeText } from './decode-text.ts';

/**
 * Reads a file with a Pacemaker configuration (`-`: standard input), also a compressed one. Other contents are a user
 * error.
 */
export async function readPacemaker<T>(file: string, read: (text: string) => T): Promise<T> {
  const { NotCib } = await import('../../import/pacemaker/not-cib.ts');
  const { SIZE_MAX, unpacked } = await import('./unpack.ts');
  const { name, bytes } = readBytes(file, SIZE_MAX);
  const text = decodeText(await unpacked(bytes, name), name).replace(/^\ufeff/, '');
  try {
    return read(text);
  } catch (cause) {
    if (!(cause instanceof NotCib)) throw cause;
    const { message, isBroken } = cause;
    const words = isBroken ? 'cannot be read' : 'is not a Pacemaker configuration';
    const hint = isBroken ? undefined : 'cibadmin --query > cib.xml';
    throw new UserError('invalid-config', `${name} ${words}: ${message}`, hint, cause);
  }
}
