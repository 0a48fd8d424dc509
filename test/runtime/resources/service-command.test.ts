import { expect, it } from 'vitest';
import { isPreparing } from '../../../src/runtime/resources/service-command.ts';

it.each([
  ['a wrapper', ['/usr/bin/systemd-cat', '-t', 'web', '--', 'sleep', '9'], true],
  ['an exec in progress', [], true],
  ['the program', ['sleep', '9'], false],
])('a start waits while its process is not the program yet: %s', (_, line, waits) => {
  expect(isPreparing(line, ['sleep', '9'])).toBe(waits);
});
