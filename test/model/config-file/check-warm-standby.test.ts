import { expect, test } from 'vitest';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';

const fileOf = (members: string, more = ''): string => `cluster: shop
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:postgresql" }
groups:
  site: { members: [${members}], warm-standby: true }
${more}`;

test('warm-standby is read and written again', () => {
  const read = readConfig(fileOf('ip, web'));
  expect(read.kind === 'valid' && writeConfig(read.config)).toContain('warm-standby: true');
});

test.each([
  ['web', '', 'has no floating address'],
  ['ip', '', 'has only floating addresses'],
  ['ip, db', '', 'db would run on every node'],
  ['ip, web', 'clones: { sites: { of: site } }', 'the clone sites runs all members'],
])('warm-standby is refused for [%s] %s', (members, more, message) => {
  expect(readConfig(fileOf(members, more))).toMatchObject({
    kind: 'invalid',
    problems: [{ line: 7, message: expect.stringContaining(message) }],
  });
});
