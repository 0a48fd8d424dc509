/**
 * The bytes of a secret as a password: without the byte order mark of Windows and the line breaks at the end. Undefined: they
 * are no text in UTF-8.
 */
export function passwordOf(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder().decode(bytes);
  return /[\0\ufffd]/.test(text) ? undefined : text.replace(/(?:\r?\n)+$/, '');
}
