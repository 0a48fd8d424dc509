import { describe, expect, test } from 'vitest';
import { decodeText } from '../../src/cli/input/decode-text.ts';

const text = 'cluster: demo # Gr\u00fc\u00dfe\noptions: {}\n';
const wide = Buffer.from(text, 'utf16le');

describe('the text of a file', () => {
  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-16 with a mark', Buffer.concat([Buffer.from([0xff, 0xfe]), wide])],
    ['UTF-16 without one', wide],
    ['UTF-16, big end first', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['the line ends of old Macs', Buffer.from(text.replaceAll('\n', '\r'))],
  ])('in %s is read', (_, bytes) => {
    expect(decodeText(bytes, 'a.yaml')).toBe(text);
  });

  test('in the encoding that an XML document declares is read', () => {
    const xml = '<?xml version="1.0" encoding="ISO-8859-1"?><cib id="\u00fc"/>';
    expect(decodeText(Buffer.from(xml, 'latin1'), 'cib.xml')).toBe(xml);
  });

  test('in an encoding that nothing names is refused with its line, and binary files without advice', () => {
    const bytes = Buffer.from(`a: b\n${text}`, 'latin1');
    expect(() => decodeText(bytes, 'a.yaml')).toThrow('a.yaml is not UTF-8: see line 2');
    expect(() => decodeText(Buffer.from([0x7f, 0x45, 0xff, 0x46, 2, 0]), 'a')).toThrow(
      'a is not a text file',
    );
  });
});
