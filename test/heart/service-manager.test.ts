import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ServiceManager } from '../../src/heart/service-manager.ts';
import { removeScratch } from '../remove-scratch.ts';

/** In systemd's place: prints each message that comes to the socket, on one line. */
const receiver = `
use Socket; $| = 1;
socket(my $socket, PF_UNIX, SOCK_DGRAM, 0) or die;
bind($socket, pack_sockaddr_un($ARGV[0])) or die "bind: $!";
print "bound\\n";
while (defined recv($socket, my $message, 4096, 0)) { $message =~ s/\\n/ /g; print "$message\\n"; }
`;
/** Starts it as the heart does; what it starts in turn shows its environment. */
const program = `
import { spawnSync } from 'node:child_process';
import { ServiceManager } from ${JSON.stringify(
  fileURLToPath(new URL('../../src/heart/service-manager.ts', import.meta.url)),
)};
const manager = new ServiceManager(process.env);
console.log(spawnSync('env', { encoding: 'utf8' }).stdout.match(/NOTIFY|WATCHDOG/) ?? 'clean');
process.stdin.on('data', () => { manager.ready(); manager.ready(); });
`;

let directory: string;
let manager: ChildProcess;
let systemd: ChildProcess;
let said: Interface;
let lines: AsyncIterableIterator<string>;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-notify-'));
  const socket = join(directory, 'notify');
  // Ends with this process, which may be killed before `afterEach`.
  const argv = ['--pdeathsig', 'KILL', 'perl', '-e', receiver, socket];
  systemd = spawn('setpriv', argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  if (systemd.stdout === null) throw new Error('no output');
  said = createInterface({ input: systemd.stdout });
  lines = said[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('bound');
  manager = spawn(process.execPath, ['--input-type=module', '-e', program], {
    env: { ...process.env, NOTIFY_SOCKET: socket, WATCHDOG_USEC: '500000', WATCHDOG_PID: '1' },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
});

afterEach(() => {
  manager.kill('SIGKILL');
  systemd.kill('SIGKILL');
  said.close();
  removeScratch(directory);
});

/** The next message but what is said to know that all before it was read. */
async function nextMessage(): Promise<string> {
  for (;;) {
    const { value } = await lines.next();
    if (!/^(BARRIER|STATUS)=/.test(String(value))) return String(value).trim();
  }
}

test('systemd hears once that the node is ready, then the beats', async () => {
  if (manager.stdout !== null) await once(manager.stdout, 'data');
  manager.stdin?.write('go\n');
  expect(await nextMessage()).toBe('READY=1');
  expect(await nextMessage()).toBe('WATCHDOG=1');
  expect(await nextMessage()).toBe('WATCHDOG=1');
});

test('what the heart starts cannot speak for the unit', async () => {
  if (manager.stdout === null) throw new Error('no output');
  const [words] = await once(manager.stdout, 'data');
  expect(String(words)).toContain('clean');
});

test('a process that was killed is replaced, and the beats go on', async () => {
  if (manager.stdout !== null) await once(manager.stdout, 'data');
  manager.stdin?.write('go\n');
  expect(await nextMessage()).toBe('READY=1');
  const pkill = spawn('pkill', ['-KILL', '-P', String(manager.pid), 'perl']);
  await once(pkill, 'exit');
  expect(await nextMessage()).toBe('WATCHDOG=1');
  expect(await nextMessage()).toBe('WATCHDOG=1');
});

test('the process ends when all that it said has been read, and no beat comes later', async () => {
  const told = join(directory, 'told');
  writeFileSync(
    join(directory, 'systemd-notify'),
    `#!/bin/sh\necho "$*" >> ${told}\nsleep 0.3\necho read >> ${told}\n`,
    { mode: 0o755 },
  );
  const ending = program.replace('manager.ready(); manager.ready();', '$&\n  manager.end();');
  const child = spawn(process.execPath, ['--input-type=module', '-e', ending], {
    env: { ...process.env, PATH: `${directory}:${process.env.PATH}`, NOTIFY_SOCKET: '/x' },
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  child.stdin?.end('go\n');
  expect(await once(child, 'exit')).toEqual([0, null]);
  expect(readFileSync(told, 'utf8')).toBe('--ready\nread\n');
});

test('without systemd nothing is started', () => {
  const environment: NodeJS.ProcessEnv = { PATH: process.env.PATH };
  new ServiceManager(environment).ready();
  expect(environment).toEqual({ PATH: process.env.PATH });
});
