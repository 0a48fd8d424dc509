import { describe, expect, test } from 'vitest';
import { decodeText } from '../../src/cli/input/decode-text.ts';

const text = 'cluster: demo\noptions: {} # Gr\u00fc\u00dfe\n';

describe('the text of a file', () => {
  test.each([
    ['UTF-8', Buffer.from(text)],
    ['the line ends of old Macs', Buffer.from(text.replaceAll('\n', '\r'))],
  ])('in %s is read', (_, bytes) => {
    expect(decodeText(bytes, 'a.yaml')).toBe(text);
  });

  test.each([
    ['Latin-1', Buffer.from(text, 'latin1'), 2],
    ['UTF-16 with a mark', Buffer.from(`\ufeff${text}`, 'utf16le'), 1],
    ['UTF-16 without one', Buffer.from('a: b\n', 'utf16le'), 1],
  ])('in %s is refused with its line', (_, bytes, line) => {
    expect(() => decodeText(bytes, 'a.yaml')).toThrow(
      `a.yaml is not a text in UTF-8: see line ${line}`,
    );
  });
});
