import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { GuardedCommand } from '../../../../src/features/coordination/cli/guarded-command.ts';
import { type Held, TreeLock } from '../../../../src/features/coordination/client/tree-lock.ts';
import { removeScratch } from '../../../remove-scratch.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';

test('clients get a lock in the order in which they asked, with growing tokens', async () => {
  const service = await RunningService.prepare(1);
  onTestFinished(() => service.remove());
  const [server] = service.servers as [ServerProcess];
  service.start(server);
  await service.untilServing(server);
  const servers = [{ host: '127.0.0.1', port: server.port }];
  const lockOf = (owner: string): TreeLock =>
    new TreeLock({ name: 'backup', servers, user: undefined, ttlMs: 600_000, owner });
  const a = lockOf('a');
  const b = lockOf('b');
  const c = lockOf('c');

  const first = (await a.attempt()) as Held;
  for (const other of [b, c]) expect(await other.attempt()).toEqual({ kind: 'taken', owner: 'a' });
  expect(await a.renew(first)).toMatchObject({ token: first.token });
  const woken = b.rest(600_000, new AbortController().signal);
  await a.release();
  await woken;
  expect(await c.attempt()).toEqual({ kind: 'taken', owner: 'b' });
  expect(((await b.attempt()) as Held).token).toBeGreaterThan(first.token);
  expect(await lockOf('a').renew(first)).toBeUndefined();
});

test('at its deadline a command is ended with its children, also if they ignore SIGTERM', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'guarded-'));
  onTestFinished(() => removeScratch(directory));
  const file = join(directory, 'child');
  const script = 'trap "" TERM; sleep 600 & echo $! > "$FILE.new"; mv "$FILE.new" "$FILE"; wait';
  const options = { env: { FILE: file }, graceMs: 50, until: performance.now() + 600_000 };
  const command = await GuardedCommand.start({ ...options, argv: ['sh', '-c', script] });
  await expect.poll(() => existsSync(file)).toBe(true);
  const child = `/proc/${readFileSync(file, 'utf8').trim()}/cmdline`;
  command.allowUntil(performance.now() + 20);
  expect(await command.exited).toBe(137);
  await expect.poll(() => existsSync(child) && readFileSync(child, 'utf8')).toBeFalsy();

  rmSync(file);
  const late = await GuardedCommand.start({ ...options, argv: ['touch', file], until: 0 });
  await Promise.all([late.exited, late.gone]);
  expect(existsSync(file)).toBe(false);
});
