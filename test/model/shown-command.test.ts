import { expect, test } from 'vitest';
import { shownCommand } from '../../src/model/security/shown-command.ts';

test.each([
  [['uptime'], 'uptime'],
  [['df', '-h', '/srv/my data'], 'df -h "/srv/my data"'],
  [['true --password=hush; echo x'], 'true --password=***; echo x'],
  [['dump', '--token', 'abc', '--level', '3'], 'dump --token *** --level 3'],
  [['PGPASSWORD="a b" pg_dump shop'], 'PGPASSWORD=*** pg_dump shop'],
  [['x'.repeat(500)], `${'x'.repeat(299)}…`],
])('%j is shown as %s', (argv, text) => {
  expect(shownCommand(argv)).toBe(text);
});
