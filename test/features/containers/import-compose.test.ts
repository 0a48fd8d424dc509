import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { type CommandEnd, runCommand } from '../../cli/support/run-command.ts';

const shop = join(import.meta.dirname, 'compose/testdata/shop');
const file = join(shop, 'compose.yaml');

function run(...args: readonly string[]): Promise<CommandEnd> {
  return runCommand(join(shop, 'no.sock'), 'import', 'compose', ...args);
}

test('import compose needs no cluster, and prints a valid configuration without passwords', async () => {
  const { exitCode, out } = await run(
    file,
    `--env-file=${shop}/shop.env`,
    '--address=192.0.2.100/24',
  );
  expect(exitCode).toBe(0);
  const golden = join(shop, 'imported.yaml');
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(golden, `${out.trimEnd()}\n`);
  expect(out.trimEnd()).toBe(readFileSync(golden, 'utf8').trimEnd());
  expect(out).not.toContain('horse');
  const read = readConfig(out);
  expect(read.kind === 'valid' ? configRemarks(out, read.config) : read.problems).toEqual([]);
});

test('import compose ignores a directory .env, such as an environment of Python', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'compose-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, '.env'));
  writeFileSync(join(directory, 'compose.yaml'), 'services: { web: { image: "a:1" } }');
  expect(await run(join(directory, 'compose.yaml'))).toMatchObject({ exitCode: 0 });
});

test.each([
  [[file], 65, 'compose.yaml, line 49: the variable DB_PASSWORD has no value: choose one'],
  [[file, '--address=shop'], 64, "'shop' is not an IP address"],
  [[file, '--env-file=/no/such/file'], 66, 'there is no such file'],
  [[join(shop, 'app.env')], 65, 'it is not a Compose file'],
])('import compose refuses case %#', async (args, exitCode, words) => {
  const end = await run(...args);
  expect(end).toMatchObject({ exitCode, out: '' });
  expect(end.error).toContain(words);
});
