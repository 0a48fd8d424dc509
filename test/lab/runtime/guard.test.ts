import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { defined } from '../../../src/base/assert.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Gate } from '../../../src/runtime/gate/gate.ts';
import { runningGuards } from '../../../src/runtime/gate/guard-record.ts';
import { processStat, readText } from '../../../src/runtime/gate/proc.ts';
import { bootName } from '../../../src/runtime/reset-notes.ts';
import { RouteFiles } from '../../../src/runtime/routes/route-files.ts';
import { Clock } from '../../../src/runtime/time/clock.ts';
import { readRoute } from '../../runtime/ip-route.ts';
import { TwoNetworks } from './network.ts';
import {
  clearGate,
  foreignGroup,
  gateKinds,
  opened,
  temporaryDirectory,
  until,
} from './support.ts';

const clock = new Clock();
let directory: ReturnType<typeof temporaryDirectory>;
let gate: Gate;
const at = (name: string) => join(directory.path, name);

beforeEach(() => {
  directory = temporaryDirectory();
  gate = defined(gateKinds()[0], 'a kind').make(directory.path);
  gate.open(5);
  gate.open(-5);
  mkdirSync(at('resets'));
  writeFileSync(at('reset'), '');
});
afterEach(async () => {
  await clearGate(gate, directory.path);
  directory.remove();
});

async function service(number: number | undefined, name: string, first = 'true') {
  const cell = opened(gate.makeCell(number, instanceId(name), 'start-1'));
  const [file, ...rest] = cell.enter(['sh', '-c', `${first}; exec sleep 1000`]);
  const child = spawn(file, rest, { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  await until(() => processStat(child.pid ?? 0)?.name === 'sleep');
  return child;
}

async function startHeart(more: object = {}) {
  const open = { incarnation: 5, retired: 0, gateOpen: true, keptGateOpen: true };
  const memory = { ...open, selfStopMs: 2000, guards: [], addresses: [], ...more };
  const args = [directory.path, join(gate.pathWhileOpen(5) ?? '', '../..'), JSON.stringify(memory)];
  const env = { PATH: `${directory.path}:${process.env.PATH}`, HOLDFAST_RESET: at('reset') };
  const heart = spawn(process.execPath, [join(import.meta.dirname, 'guarded-heart.ts'), ...args], {
    env,
  });
  const leaseUntil = Number(await once(heart.stdout, 'data'));
  expect(runningGuards(directory.path)).toHaveLength(1);
  /** Resolves when the guard has ended too. */
  const kill = () => heart.kill('SIGKILL') && once(heart, 'close');
  return { leaseUntil, kill, process: heart };
}

test('at the end of the lease the guard stops what needs it, also outside its group, and nothing else', async () => {
  const services = await Promise.all([
    service(5, 'plain'),
    service(5, '.task-deaf', "trap '' TERM"),
    service(5, 'escaped', `trap '' TERM; echo 0 >${foreignGroup(directory.path)}/cgroup.procs`),
    service(undefined, 'promoted'),
    service(undefined, 'copy'),
    service(-5, 'kept'),
  ]);
  const controlGroups = [gate.sharedGroup(instanceId('promoted'))];
  const heart = await startHeart({ guards: [{ controlGroups, demotes: true }] });
  const endedAt = once(services[0], 'exit').then(() => clock.now());
  await heart.kill();
  expect(await endedAt).toBeGreaterThanOrEqual(heart.leaseUntil);
  const signals = ['SIGTERM', 'SIGKILL', 'SIGKILL', 'SIGTERM', null, null];
  await expect.poll(() => services.map(({ signalCode }) => signalCode)).toEqual(signals);
  // The guard leaves the shut group to the next heart if a killed process is slow to free its memory.
  const isOpen = (number) => gate.makeCell(number, instanceId('late'), 'start-2') !== undefined;
  expect([5, -5].map(isOpen)).toEqual([false, true]);
  expect(readFileSync(at('reset'), 'utf8')).toBe('');
});

test.each([
  ['on-lease-lost: keep', { configure: { onLeaseLost: 'keep' } }, [-5, 5]],
  ['the only vote', { isSoleVoter: true }, [-5, 5]],
  ['the only vote and a ticket', { isSoleVoter: true, deadlines: [{ incarnation: 5, at: 1 }] }, []],
  ['an incarnation that is over', { configure: { onLeaseLost: 'keep' }, retired: 5 }, []],
])('with %s it leaves the right gates open', async (_, memory, open) => {
  await (await startHeart(memory)).kill();
  expect(gate.gates().toSorted((a, b) => a - b)).toEqual(open);
});

test('it stops the resources of a heart that stands still, which exits when it wakes up', async () => {
  const plain = await service(5, 'plain');
  const heart = await startHeart();
  heart.process.kill('SIGSTOP');
  await once(plain, 'exit');
  expect(clock.now()).toBeGreaterThanOrEqual(heart.leaseUntil);
  heart.process.kill('SIGCONT');
  expect(await once(heart.process, 'close')).toEqual([75, null]);
  expect(readFileSync(at('reset'), 'utf8')).toBe('');
});

test('it shuts the empty gate of a stuck heart, so that a late agent cannot start anything', async () => {
  const heart = await startHeart();
  onTestFinished(() => void heart.process.kill('SIGKILL'));
  heart.process.kill('SIGSTOP');
  await expect.poll(() => gate.gates(), { timeout: 10_000 }).toEqual([-5]);
  heart.process.kill('SIGCONT');
  expect(await once(heart.process, 'close')).toEqual([75, null]);
});

test('it does nothing while its heart works, or after a heart without a guard has taken over', async () => {
  await service(5, 'plain');
  const heart = await startHeart();
  await until(() => clock.now() > heart.leaseUntil + 1500);
  writeFileSync(at('heart.json'), '{"boot":"this","memory":{}}');
  await heart.kill();
  expect(existsSync(gate.pathWhileOpen(5) ?? '')).toBe(true);
});

test('it keeps a route whose source is an address that it removes', async () => {
  const networks = new TwoNetworks();
  onTestFinished(() => networks.remove());
  const ip = (line: string) => networks.ip(networks.left, ...line.split(' ')).trim();
  const inside = `#!/bin/sh\nPATH=\${PATH#*:} exec ip -n ${networks.left} "$@"\n`;
  writeFileSync(at('ip'), inside, { mode: 0o755 });
  const address = '10.99.0.50';
  ip(`addr add ${address}/24 dev net0 valid_lft 600 preferred_lft 1`);
  ip(`route add default via 10.99.0.2 src ${address}`);
  const route = defined(readRoute(ip('route show default')), 'the route');
  new RouteFiles(directory.path).save([{ route, address, origin: 'host' }]);
  await (await startHeart({ addresses: [{ address }] })).kill();
  expect([ip('addr show dynamic'), ip('route show default')]).toEqual([
    '',
    'default via 10.99.0.2 dev net0',
  ]);
});

test('it resets the host if an address cannot be removed, and leaves the reason', async () => {
  const hangs = `#!/bin/sh\nwhile [ -e "$0" ] && [ ! -e "$0.over" ]; do sleep 0.1; done\n`;
  writeFileSync(at('ip'), hangs, { mode: 0o755 });
  const ended = (await startHeart({ addresses: [{ address: '192.0.2.1' }] })).kill();
  const note = () => readText(at(`resets/${bootName()}`)) ?? '';
  await until(() => readText(at('reset')) === 'b');
  expect(JSON.parse(note()).reason).toContain('a floating address did not stop in time');
  writeFileSync(at('ip.over'), '');
  await ended;
  expect(note().trim()).toBe('');
});
