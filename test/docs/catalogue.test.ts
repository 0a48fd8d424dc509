import { expect, test } from 'vitest';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { debianReleases } from '../lab/machine-image.ts';
import { type ByRelease, inRelease } from '../machines/catalogue/row.ts';
import { catalogue, configOf } from '../machines/catalogue/table.ts';
import { expectTables } from './expect-tables.ts';

function cell(value: ByRelease<string>): string {
  const older = inRelease(value, 'bookworm');
  const newer = inRelease(value, 'trixie');
  return older === newer ? `\`${older}\`` : `Debian 12: \`${older}\`; Debian 13: \`${newer}\``;
}

test('the manual lists each row of the catalogue with its class and its YAML', () => {
  const rows = catalogue.map(
    ({ title, leaseClass, resource }) => `| ${title} | ${cell(leaseClass)} | ${cell(resource)} |`,
  );
  const lines = ['| service | class | resource |', '|---|---|---|', ...rows];
  expectTables('reference/tested.md', [['catalogue', lines]]);
});

test.each(debianReleases)('the configuration of the catalogue on %s is valid', (release) => {
  expect(readConfig(configOf(catalogue, release))).toMatchObject({ kind: 'valid' });
});
