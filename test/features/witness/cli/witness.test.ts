import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { serveWitness } from '../../../../src/features/witness/process/serve-witness.ts';
import { runCommand } from '../../../cli/support/run-command.ts';
import { removeScratch } from '../../../remove-scratch.ts';

let directory: string;
let stop: (() => Promise<void>) | undefined;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-witness-'));
  vi.stubEnv('HOLDFAST_WITNESS_STATE', join(directory, 'state'));
  vi.stubEnv('HOLDFAST_WITNESS_RUN', join(directory, 'run'));
});

afterEach(async () => {
  await stop?.();
  stop = undefined;
  vi.unstubAllEnvs();
  removeScratch(directory);
});

async function start(): Promise<void> {
  const place = { stateDirectory: join(directory, 'state'), runDirectory: join(directory, 'run') };
  stop = await serveWitness(place);
}

const witness = (...argv: readonly string[]) => runCommand('', 'witness', ...argv);

test('without the service each command names the one that starts it', async () => {
  const end = await witness('list');
  expect(end.exitCode).toBe(69);
  expect(end.error).toContain('no witness process runs on this machine');
  expect(end.error).toContain('systemctl enable --now holdfast-witness');
});

test('a new witness has no clusters, and only one process serves its directory', async () => {
  await start();
  expect((await witness('list')).out).toBe('no clusters; to add one: holdfast witness join\n');
  await expect(start()).rejects.toThrow('already');
});

test('a wrong token or name is refused in one line, and leaves nothing behind', async () => {
  await start();
  const joined = await witness('join', 'nonsense', '--link=net0=127.0.0.1', '--node=w');
  expect(joined.error).toContain('this is not a join token');
  expect(joined.exitCode).not.toBe(0);
  const left = await witness('leave', 'shop', '--yes');
  expect(left.error).toContain('this witness does not know cluster shop');
  expect((await witness('list', '--json')).out).toContain('"clusters": []');
});
