import { isUtf8 } from 'node:buffer';
import { UserError } from '../user-error.ts';

/** The text of a file in UTF-8. Other encodings are refused, because the cluster would return different characters. */
export function decodeText(bytes: Buffer, name: string): string {
  const text = bytes.toString();
  const mistake = text.indexOf(isUtf8(bytes) ? '\0' : '\ufffd');
  // Lines of old Macs end with a carriage return alone: all of it would be one line.
  if (mistake < 0) return text.includes('\n') ? text : text.replaceAll('\r', '\n');
  const line = text.slice(0, mistake).split('\n').length;
  throw new UserError(
    'invalid-config',
    `${name} is not a text in UTF-8: see line ${line}`,
    'save it as UTF-8, or convert it with iconv -f ENCODING -t UTF-8',
  );
}
