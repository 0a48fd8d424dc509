import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { sleepers } from '../chaos/chaos-config.ts';
import { lateWrites, readLedger } from '../chaos/ledger.ts';
import { ProcessWatch } from '../chaos/process-watch.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';

/** However busy the machine is. */
const patienceMs = 60_000;
const single = sleepers[0]?.argument ?? '';
const address = '10.77.0.90';

let lab: Lab;
let alpha: Host;
let beta: Host;
let watch: ProcessWatch;
beforeEach(async () => {
  lab = await Lab.up({ name: `watch${process.pid % 100_000}`, hosts: 2, owned: true });
  alpha = lab.host('alpha');
  beta = lab.host('beta');
  watch = new ProcessWatch(lab, { singles: sleepers, addresses: [address] });
});
afterEach(async () => {
  watch.stop();
  await lab.down();
});

it('the watch of chaos sees a program that runs on two hosts, and no fault in one', async () => {
  alpha.spawn(['sleep', single]);
  await vi.waitFor(() => expect(watch.running()).toHaveLength(1), { timeout: patienceMs });
  const { looks } = watch;
  await vi.waitFor(() => expect(watch.looks).toBeGreaterThan(looks + 2), { timeout: patienceMs });
  expect(watch.doubles).toEqual([]);
  beta.spawn(['sleep', single]);
  await vi.waitFor(() => expect(watch.doubles.length).toBeGreaterThan(0), { timeout: patienceMs });
  expect(watch.doubles[0]?.hosts.toSorted()).toEqual(['alpha', 'beta']);
  expect(watch.doubles[0]?.isExcused).toBe(false);
});

it('the watch of chaos tells the limit of a frozen host from a broken promise', async () => {
  alpha.spawn(['sleep', single]);
  await vi.waitFor(() => expect(watch.running()).toHaveLength(1), { timeout: patienceMs });
  await alpha.freeze();
  const { looks } = watch;
  await vi.waitFor(() => expect(watch.looks).toBeGreaterThan(looks + 2), { timeout: patienceMs });
  beta.spawn(['sleep', single]);
  await vi.waitFor(() => expect(watch.doubles.length).toBeGreaterThan(0), { timeout: patienceMs });
  expect(watch.doubles.every(({ isExcused }) => isExcused)).toBe(true);
});

it('the watch of chaos counts a program in a frozen control group only after its thaw', async () => {
  const group = '/sys/fs/cgroup/paused';
  alpha.spawn([
    'sh',
    '-c',
    `mkdir -p ${group}/in; echo $$ >${group}/in/cgroup.procs; exec sleep ${single}`,
  ]);
  await vi.waitFor(() => expect(watch.running()).toHaveLength(1), { timeout: patienceMs });
  await alpha.writeFile(`${group}/cgroup.freeze`, '1');
  beta.spawn(['sleep', single]);
  await vi.waitFor(() => expect(watch.running()).toHaveLength(2), { timeout: patienceMs });
  const { looks } = watch;
  await vi.waitFor(() => expect(watch.looks).toBeGreaterThan(looks + 2), { timeout: patienceMs });
  expect(watch.doubles).toEqual([]);
  await alpha.writeFile(`${group}/cgroup.freeze`, '0');
  await vi.waitFor(() => expect(watch.doubles.length).toBeGreaterThan(0), { timeout: patienceMs });
});

it('the watch of chaos sees an address that two hosts have', async () => {
  const add = ['ip', 'address', 'add', `${address}/24`, 'dev', 'net0'];
  await alpha.execOrThrow(add);
  const { looks } = watch;
  await vi.waitFor(() => expect(watch.looks).toBeGreaterThan(looks + 2), { timeout: patienceMs });
  expect(watch.doubles).toEqual([]);
  await beta.execOrThrow(add);
  await vi.waitFor(() => expect(watch.doubles.length).toBeGreaterThan(0), { timeout: patienceMs });
  expect(watch.doubles[0]).toMatchObject({ what: `${address} was`, isExcused: false });
});

it.each([
  ['it answers ARP again', 'nft delete table arp drain'],
  ['a device has the address', `ip address add ${address}/24 dev net0`],
])('the watch of chaos counts a host that drains as an owner only when %s', async (_, change) => {
  const rule = `type filter hook output priority 0; arp saddr ip ${address} arp operation reply drop;`;
  await alpha.execOrThrow(['nft', `table arp drain { chain silence { ${rule} }; }`]);
  await alpha.execOrThrow(['ip', 'route', 'add', 'local', address, 'dev', 'net0']);
  await beta.execOrThrow(['ip', 'address', 'add', `${address}/24`, 'dev', 'net0']);
  const { looks } = watch;
  await vi.waitFor(() => expect(watch.looks).toBeGreaterThan(looks + 2), { timeout: patienceMs });
  expect(watch.doubles).toEqual([]);
  await alpha.execOrThrow(change.split(' '));
  await vi.waitFor(() => expect(watch.doubles.length).toBeGreaterThan(0), { timeout: patienceMs });
});

it('two writers of the file of chaos show in it, and the second goes on where the first one was', async () => {
  const ledger = `${lab.directory}/hosts/alpha/var/ledger`;
  const script = join(projectRoot, 'test/chaos/ledger.pl');
  const first = alpha.spawn(['perl', script, '/var/ledger']);
  await vi.waitFor(() => expect(readLedger(ledger).length).toBeGreaterThan(3), {
    timeout: patienceMs,
  });
  first.kill();
  await first.ended;
  const before = readLedger(ledger).length;
  alpha.spawn(['perl', script, '/var/ledger']);
  await vi.waitFor(() => expect(readLedger(ledger).length).toBeGreaterThan(before + 3), {
    timeout: patienceMs,
  });
  const lines = readLedger(ledger);
  expect(lines.map(({ count }) => count)).toEqual(lines.map((_line, index) => index + 1));
  expect(lateWrites(lines)).toEqual([]);
  alpha.spawn(['perl', script, '/var/ledger']);
  await vi.waitFor(() => expect(lateWrites(readLedger(ledger)).length).toBeGreaterThan(0), {
    timeout: patienceMs,
  });
});
