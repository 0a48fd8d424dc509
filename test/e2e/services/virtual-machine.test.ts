import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts } from './example.ts';
import {
  bootsIn,
  GuestWatch,
  libvirtUnit,
  prepareHypervisor,
  serialOf,
  writeGuest,
} from './hypervisor.ts';
import { SharedDisk } from './shared-disk.ts';

const patience = { timeout: 120_000, interval: 200 };

let cluster: TestCluster;
let power: PowerController;
let disk: SharedDisk;
let watch: GuestWatch;

/** Hosts are lost again and again here. The guest does not react to the power button, and alpha is too small for it. */
function config(alphaMemory: number): string {
  return exampleConfig('virtual-machine')
    .replace('options:\n', 'options:\n  loss-limit: 0\n')
    .replace('migration_transport: ssh', 'migration_transport: tcp\n      force_stop: true')
    .replace('memory: 30000', `memory: ${alphaMemory}`);
}

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `vm-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: config(31),
    prepare: async (host: Host) => {
      await PowerController.install(host);
      await prepareHypervisor(host);
    },
    outside: async (lab) => {
      power = await PowerController.start(lab);
      disk = await SharedDisk.make(lab);
      await writeGuest(lab.host('alpha'));
    },
  });
  for (const host of cluster.hosts) host.enableUnits([libvirtUnit, await agentUnit()]);
  watch = new GuestWatch(cluster.lab);
});
afterEach(() => {
  expect(watch.twice).toEqual([]);
});
afterAll(async () => {
  await watch?.stop();
  await power?.stop();
  await cluster?.down();
  disk?.remove();
});

/** The host on which the guest ticks, once all hosts are members and the cluster has nothing to do. */
async function settledHost(): Promise<Host> {
  await expect.poll(() => cluster.running.length, patience).toBe(exampleHosts.length);
  await cluster.untilCalm();
  const host = await cluster.activeHost('web');
  await untilTicks(host);
  return host;
}

/** A host that the test before has fenced may still be booting. */
async function configure(text: string): Promise<void> {
  await cluster.configure(text, await settledHost());
}

async function untilTicks(host: Host): Promise<void> {
  const { length } = serialOf(host);
  await expect.poll(() => serialOf(host).length, patience).toBeGreaterThan(length + 5);
}

function othersThan(host: Host): readonly [Host, Host] {
  const [first, second] = cluster.hosts.filter((other) => other !== host);
  if (first === undefined || second === undefined) throw new Error('the lab has too few hosts');
  return [first, second];
}

/** Begins a migration that cannot finish, because its packets are dropped. */
async function beginStuckMigration(source: Host, target: Host): Promise<void> {
  const rules = `table inet stuck { chain out { type filter hook output priority 0;
    tcp dport 49152-49215 meta length > 1000 drop; }; }`;
  await source.execOrThrow(['nft', '-f', '-'], { input: `${rules}\n` });
  await cluster.post('/v1/resources/web/move', { to: target.name });
  const state = async (): Promise<string> =>
    (await source.exec(['virsh', 'domjobinfo', 'web'])).stdout;
  await expect.poll(state, patience).toContain('Data processed');
}

async function letMigrationsPass(source: Host): Promise<void> {
  await source.execOrThrow(['nft', 'delete', 'table', 'inet', 'stuck']);
}

describe('examples/virtual-machine', () => {
  it('starts the machine only where the memory of its definition fits', async () => {
    const host = await settledHost();
    expect(await holdfast(host, ['attribute', 'list'])).toMatch(/memory-of-web +32 /);
    expect(serialOf(cluster.host('alpha'))).toBe('');
    expect(bootsIn(cluster.lab)).toBe(1);
  });

  it('migrates it without a reboot, for a move and for a standby', async () => {
    await configure(config(32));
    const [target] = othersThan(await settledHost());
    await holdfast(target, ['resource', 'move', 'web', target.name]);
    expect(await settledHost()).toBe(target);
    await holdfast(target, ['node', 'standby', target.name]);
    expect(await settledHost()).not.toBe(target);
    expect(bootsIn(cluster.lab)).toBe(1);
    await holdfast(target, ['node', 'online', target.name]);
  });

  it('boots it elsewhere after a power-off', async () => {
    const host = await settledHost();
    const boots = bootsIn(cluster.lab);
    await power.switchOff(host.name);
    await expect.poll(() => bootsIn(cluster.lab), patience).toBe(boots + 1);
    await power.switchOn(host.name);
  });

  it('leaves it on a node that is cut off until that node is fenced', async () => {
    const host = await settledHost();
    const boots = bootsIn(cluster.lab);
    const others = othersThan(host);
    power.setMode(host.name, 'refuses');
    await cluster.lab.partition([[host.name], others.map(({ name }) => name)]);
    await cluster.until(
      'the fence device has failed',
      ({ fencing }) =>
        fencing?.status.requests.some(({ tries }) => tries.some(({ end }) => end)) === true,
      { host: others[0] },
    );
    await untilTicks(host);
    expect(bootsIn(cluster.lab)).toBe(boots);
    power.heal();
    await expect.poll(() => bootsIn(cluster.lab), patience).toBe(boots + 1);
    await cluster.lab.heal();
  });

  it('has one copy after a migration that failed', async () => {
    await configure(config(32));
    const source = await settledHost();
    const boots = bootsIn(cluster.lab);
    await beginStuckMigration(source, othersThan(source)[0]);
    await source.execOrThrow(['virsh', 'domjobabort', 'web']);
    await expect.poll(() => bootsIn(cluster.lab), patience).toBe(boots + 1);
    await letMigrationsPass(source);
    await expectOneCopy();
  });

  it('has one copy if a migration arrives after the cluster has lost its source', async () => {
    // The end of the lease kills virsh. Without this option libvirt then cancels the migration.
    await configure(config(32).replace('force_stop:', 'migrate_options: --p2p\n      force_stop:'));
    const source = await settledHost();
    const [target, third] = othersThan(source);
    await beginStuckMigration(source, target);
    await cluster.post('/v1/resources/web/move', { to: third.name });
    power.setMode(source.name, 'refuses');
    const silence = 'table inet silent { chain out { type filter hook output priority 0;';
    const ports = 'meta l4proto udp drop; th dport 7400 drop; th sport 7400 drop; }; }';
    await source.execOrThrow(['nft', '-f', '-'], { input: `${silence} ${ports}\n` });
    await cluster.until(
      'the source is lost',
      ({ facts }) => facts.members.some(({ presence }) => presence !== 'joined'),
      { host: third },
    );
    await letMigrationsPass(source);
    await untilTicks(target);
    const boots = bootsIn(cluster.lab);
    power.heal();
    await expect.poll(() => bootsIn(cluster.lab), patience).toBe(boots + 1);
    await expectOneCopy();
  });
});

async function expectOneCopy(): Promise<void> {
  const host = await settledHost();
  for (const other of othersThan(host)) {
    expect((await other.exec(['pgrep', '-f', 'guest=web'])).stdout).toBe('');
  }
}
