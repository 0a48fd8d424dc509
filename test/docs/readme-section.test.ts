import { expect, test } from 'vitest';
import { readmeSection } from '../machines/readme-section.ts';

const page = [
  ...['## One', '', '```yaml', 'a:', '    b: 1', '```', 'Text with `code`.', ''],
  ...['    first  # why', '', '```sh', 'second', '```', '### Below', '', '      third'],
  ...['## Two', '', '    fourth'],
].join('\n');

test('a section has the commands of indented and fenced blocks, and its configuration apart', () => {
  expect(readmeSection('One', page)).toEqual({
    commands: ['first  # why', 'second', 'third'],
    yaml: 'a:\n    b: 1\n',
  });
});

test('a heading that was renamed is an error, and not a section without commands', () => {
  expect(() => readmeSection('On', page)).toThrow('README.md has no section "On"');
});
