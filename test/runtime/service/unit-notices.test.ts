import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { notifySystemd } from '../../../src/runtime/kernel/process-calls.ts';
import { UnitNotices } from '../../../src/runtime/service/unit-notices.ts';
import { removeScratch } from '../../remove-scratch.ts';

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
import { UnitNotices } from ${JSON.stringify(
  fileURLToPath(new URL('../../../src/runtime/service/unit-notices.ts', import.meta.url)),
)};
const manager = new UnitNotices(process.env);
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

async function nextMessage(): Promise<string> {
  return String((await lines.next()).value).trim();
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

test('a message that finds the queue of systemd full is sent again', async () => {
  const NOTIFY_SOCKET = join(directory, 'notify');
  systemd.kill('SIGSTOP');
  while (notifySystemd(NOTIFY_SOCKET, 'OTHER=1'));
  new UnitNotices({ NOTIFY_SOCKET }).ready('working');
  systemd.kill('SIGCONT');
  let message = await nextMessage();
  while (message === 'OTHER=1') message = await nextMessage();
  expect(message).toBe('STATUS=working READY=1');
});

test('no beat follows the end', async () => {
  vi.useFakeTimers();
  const NOTIFY_SOCKET = join(directory, 'notify');
  const notices = new UnitNotices({ NOTIFY_SOCKET, WATCHDOG_USEC: '500000' });
  notices.ready();
  notices.end();
  vi.advanceTimersByTime(1000);
  vi.useRealTimers();
  notifySystemd(NOTIFY_SOCKET, 'LAST=1');
  expect([await nextMessage(), await nextMessage()]).toEqual(['READY=1', 'LAST=1']);
});
