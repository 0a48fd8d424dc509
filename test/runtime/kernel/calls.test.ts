import { execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { bootClockMs, whenExited } from '../../../src/runtime/kernel/process-calls.ts';
import {
  allHoldersOf,
  listeningSockets,
  listSockets,
} from '../../../src/runtime/kernel/sockets.ts';
import { listenerText } from '../../../src/runtime/readiness/listeners.ts';

async function serve(options) {
  const server = createServer((socket) => socket.on('error', () => {}).pause());
  onTestFinished(() => void server.close());
  await once(server.listen({ port: 0, ...options }), 'listening');
  return server.address().port;
}

test.each([
  { host: '127.0.0.1' },
  { host: '::1' },
  { host: '0.0.0.0' },
  { host: '::' },
  { host: '::', ipv6Only: true },
])('a listener at %o is what ss shows, and belongs to this process', async (options) => {
  const port = await serve(options);
  const shown = execFileSync('ss', ['-Hltne', `sport = :${port}`], { encoding: 'utf8' });
  const found = (await listeningSockets('tcp')).filter((it) => it.port === port);
  expect(found.map(listenerText)).toEqual([shown.split(/\s+/)[3]]);
  expect(shown).toContain(` ino:${found[0].inode} `);
  expect([...(await allHoldersOf(found)).values()]).toEqual([[process.pid]]);
});

test('a UDP server is listed', async () => {
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, '127.0.0.9'), 'listening');
  const wanted = { address: '127.0.0.9', port: socket.address().port };
  expect(await listeningSockets('udp')).toContainEqual(expect.objectContaining(wanted));
});

test.each([1, 3, 40])('connections are selected by %i addresses', async (count) => {
  const port = await serve({ host: '::' });
  for (const host of ['127.0.77.1', '127.0.77.3', '127.0.78.1', '::1']) {
    const client = connect({ host, port });
    onTestFinished(() => void client.destroy());
    await once(client, 'connect');
  }
  const addresses = Array.from({ length: count }, (_, at) => `127.0.77.${at + 1}`);
  if (count > 1) addresses[1] = '::1';
  const question = { protocol: 'tcp', states: ['established'], addresses, withTimes: true };
  const found = (await listSockets(question)).filter((it) => it.port === port);
  expect(found.map(({ address }) => address).sort()).toEqual(
    count === 1 ? ['127.0.77.1'] : ['127.0.77.1', '127.0.77.3', '::1'],
  );
  expect(found[0].sentAgoMs).toBeLessThan(60_000);
});

test('the exit of a process that is no child is reported, unless that was cancelled', async () => {
  const shell = spawn('sh', ['-c', 'exec 3<&0; cat <&3 & echo $!; wait']);
  const pid = Number((await once(shell.stdout, 'data'))[0]);
  const cancelled = [];
  whenExited(pid, () => cancelled.push(pid))();
  const exited = new Promise((resolve) => whenExited(pid, resolve));
  shell.stdin.end();
  await Promise.all([exited, once(shell, 'exit')]);
  expect(cancelled).toEqual([]);
  expect(whenExited(pid, () => {})).toBeUndefined();
});

test('the boot clock agrees with the start time of a new process', () => {
  const before = bootClockMs();
  const stat = execFileSync('cat', ['/proc/self/stat'], { encoding: 'utf8' });
  const startedMs = 10 * Number(stat.split(' ')[21]);
  expect(startedMs).toBeGreaterThan(before - 10);
  expect(startedMs).toBeLessThanOrEqual(bootClockMs());
});
