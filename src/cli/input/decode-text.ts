import { utf16Of } from '../../model/text/utf16-of.ts';
import { UserError } from '../user-error.ts';

/**
 * The text of a file in UTF-8, in the encoding of its byte order mark (PowerShell writes UTF-16), or in that of its XML
 * declaration. Other encodings are refused, because the cluster would return different characters.
 */
export function decodeText(bytes: Buffer, name: string): string {
  const encoding = markedEncoding(bytes);
  try {
    const isPlain = encoding === 'utf-8';
    const text = new TextDecoder(encoding, { fatal: true, ignoreBOM: isPlain }).decode(bytes);
    // Lines of old Macs end with a carriage return alone: all of it would be one line.
    return text.includes('\n') ? text : text.replaceAll('\r', '\n');
  } catch (cause) {
    // A program or an archive would not become a text by that.
    if (bytes.includes(0))
      throw new UserError('invalid-config', `${name} is not a text file`, undefined, cause);
    const file = name === 'standard input' ? '' : ` ${name}`;
    const hint = `iconv -f LATIN1 -t UTF-8${file} > utf8${/\.\w+$/.exec(name)?.[0] ?? '.txt'}`;
    const message = `${name} is not UTF-8: see line ${lineOfMistake(bytes)}`;
    throw new UserError('invalid-config', message, hint, cause);
  }
}

/** The first line with a byte that means nothing. */
function lineOfMistake(bytes: Buffer): number {
  const text = new TextDecoder().decode(bytes);
  return text.slice(0, text.indexOf('\ufffd')).split('\n').length;
}

function markedEncoding(bytes: Buffer): string {
  const declared = /^(?:\xef\xbb\xbf)?<\?xml[^>]*\sencoding=["']([\w.:-]+)["']/.exec(
    bytes.toString('latin1', 0, 200),
  );
  return utf16Of(bytes) ?? declared?.[1]?.toLowerCase() ?? 'utf-8';
}
