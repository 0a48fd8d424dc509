import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MemberSigns } from '../../../src/features/health/host/member-signs.ts';

const patience = { timeout: 20_000, interval: 200 };

/** Runs Perl code, which prints a line when it is ready. */
async function member(code: string) {
  const child = spawn('perl', ['-MIO::Socket', '-e', `$| = 1; ${code}`]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const [line] = await once(child.stdout, 'data');
  const signs = new MemberSigns(() => [child.pid]);
  return { child, line: String(line), sign: async () => (await signs.read(['it'])).it };
}

function client(to: object): void {
  const socket = connect(to).on('error', () => {});
  onTestFinished(() => void socket.destroy());
}

it('tells an idle process from a stopped one, and leaves out one that has ended', async () => {
  const { child, sign } = await member('print "\\n"; sleep');
  await expect.poll(sign, patience).toBe('idle');
  child.kill('SIGSTOP');
  await expect.poll(sign, patience).toBe('stopped');
  child.kill('SIGKILL');
  await expect.poll(sign, patience).toBeUndefined();
});

it('calls a process busy that computes', async () => {
  const { sign } = await member('print "\\n"; 1 while 1');
  await expect.poll(sign, patience).toBe('busy');
});

it('calls a process stuck that sleeps while a client waits at its TCP port', async () => {
  const listen = 'IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 5)';
  const { line, sign } = await member(`$it = ${listen}; print $it->sockport; sleep`);
  client({ host: '127.0.0.1', port: Number(line) });
  await expect.poll(sign, patience).toBe('stuck');
});

it('calls a process busy that still runs while a client waits at its Unix socket', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'signs-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'socket');
  const listen = `IO::Socket::UNIX->new(Local => "${path}", Listen => 5)`;
  const { sign } = await member(
    `$it = ${listen}; print "\\n"; select undef, undef, undef, 0.5 while 1`,
  );
  await expect.poll(sign, patience).toBe('idle');
  client({ path });
  await expect.poll(sign, patience).toBe('busy');
  const seen = new Set();
  const endsAtMs = performance.now() + 3000;
  await expect
    .poll(async () => seen.add(await sign()) && performance.now() > endsAtMs, patience)
    .toBe(true);
  expect([...seen]).toEqual(['busy']);
});
