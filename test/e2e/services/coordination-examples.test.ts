import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import type { Host } from '../../lab/host.ts';
import type { Unit } from '../../lab/unit.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { startCoordination } from '../coordination-unit.ts';
import { exampleConfig, exampleFile, exampleHosts, installFile } from './example.ts';
import { replicated, sql, startPatroni, untilPrimary } from './patroni.ts';

const example = 'coordination';
const programs = ['run_on_leader.py', 'fenced_write.py', 'follow_config.py', 'worker.py'];

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'recipes',
    hosts: exampleHosts,
    config: exampleConfig(example),
    prepare: async (host) => {
      for (const file of programs) await installFile(host, example, file, `/opt/${file}`);
    },
  });
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
  await untilServing(exampleHosts.length);
}, 300_000);

afterAll(() => cluster?.down());

async function untilServing(count: number): Promise<void> {
  await cluster.until(`${count} servers serve`, (status) => servingNodes(status).length >= count);
}

function allServers(): readonly string[] {
  return ['--hosts', cluster.lab.hosts.map((host) => host.address()).join(',')];
}

/** A `--hosts` in `argv` replaces that of all servers. */
function unitOf(program: string, ...argv: readonly string[]): Unit {
  const name = program.replace('.py', '');
  return {
    name,
    argv: ['/usr/bin/python3', `/opt/${program}`, ...allServers(), ...argv],
    restart: 'always',
  };
}

/** Names of the hosts on which a command runs. */
async function running(pattern: string): Promise<readonly string[]> {
  const found = await Promise.all(
    cluster.running.map(async (host) => {
      const { exitCode } = await host.exec(['pgrep', '-x', '-f', pattern]);
      return exitCode === 0 ? [host.name] : [];
    }),
  );
  return found.flat();
}

describe('examples/coordination', { timeout: 180_000 }, () => {
  it('runs a command on one host, and on another one when that fails', async () => {
    const unit = unitOf('run_on_leader.py', '/shop/leader', '--', 'sleep', '4001');
    await Promise.all(cluster.running.map((host) => host.startUnit(unit)));
    await expect.poll(() => running('sleep 4001')).toHaveLength(1);
    const [first = ''] = await running('sleep 4001');
    await cluster.host(first).powerOff();
    await expect.poll(() => running('sleep 4001')).toHaveLength(1);
    expect(await running('sleep 4001')).not.toContain(first);
    await cluster.host(first).powerOn();
    await untilServing(exampleHosts.length);
  });

  it.each([
    ['run_on_leader.py', '/cut/leader'],
    ['worker.py', '/cut/workers'],
  ])(
    '%s has ended its command before another one begins, when its network is cut',
    async (program, path) => {
      const [first, second, server] = cluster.running as [Host, Host, Host];
      if (program === 'worker.py') {
        await holdfast(server, ['tree', 'create', `${path}/wanted`, '1', '--parents']);
      }
      // The work is done by a child of the command, and neither ends at SIGTERM. All hosts have the same clock.
      const file = `/var/tmp/${program}.times`;
      const work = `trap '' TERM; while date +%s%3N >> ${file}; do sleep 0.05; done & wait`;
      const unit = unitOf(
        program,
        '--hosts',
        `${server.address()}:2181`,
        path,
        '--',
        'sh',
        '-c',
        work,
      );
      const times = async (host: Host): Promise<readonly number[]> =>
        (await host.exec(['cat', file])).stdout.split('\n').slice(0, -1).map(Number);
      await first.startUnit({ ...unit, name: 'cut' });
      await expect.poll(() => times(first)).not.toEqual([]);
      await second.startUnit({ ...unit, name: 'cut' });
      const rules =
        'table ip cut { chain out { type filter hook output priority 0; tcp dport 2181 drop; }; }';
      await first.execOrThrow(['nft', rules]);
      await expect
        .poll(async () => (await times(second)).length, { timeout: 60_000 })
        .toBeGreaterThan(20);
      expect(Math.max(...(await times(first)))).toBeLessThan(Math.min(...(await times(second))));
      await first.execOrThrow(['nft', 'delete table ip cut']);
      await second.stopUnit('cut');
      const before = (await times(first)).length;
      await expect
        .poll(async () => (await times(first)).length, { timeout: 90_000 })
        .toBeGreaterThan(before);
      await first.stopUnit('cut');
    },
  );

  it('refuses the write of a program that was suspended for longer than its session', async () => {
    const [host] = cluster.running as [Host];
    const argv = [
      '/usr/bin/python3',
      '/opt/fenced_write.py',
      ...allServers(),
      '/shop/lock',
      '/var/tmp/stock.db',
    ];
    const late = host.spawn([...argv, 'late', '--work-seconds', '2']);
    await new Promise((resolve) => late.child.stdout?.once('data', resolve));
    late.kill('SIGSTOP');
    expect(await host.execOrThrow([...argv, 'new'])).toContain('written');
    late.kill('SIGCONT');
    // The program that entered the host has stopped with it.
    late.child.kill('SIGCONT');
    const { exitCode, stdout } = await late.ended;
    expect(exitCode).toBe(1);
    expect(stdout).toContain('refused');
  });

  it('writes a changed configuration to a file on each host, and reloads the service', async () => {
    const [host] = cluster.running as [Host];
    await holdfast(host, ['tree', 'create', '/shop/config', 'colour: red', '--parents']);
    const reload = ['--', 'cp', '/var/tmp/shop.conf', '/var/tmp/reloaded'];
    const unit = unitOf('follow_config.py', '/shop/config', '/var/tmp/shop.conf', ...reload);
    await Promise.all(cluster.running.map((one) => one.startUnit(unit)));
    const texts = (): Promise<readonly string[]> =>
      Promise.all(
        cluster.running.map(async (one) => (await one.exec(['cat', '/var/tmp/reloaded'])).stdout),
      );
    await expect.poll(texts).toEqual(['colour: red', 'colour: red', 'colour: red']);
    await holdfast(host, ['tree', 'set', '/shop/config', 'colour: blue']);
    await expect.poll(texts).toEqual(['colour: blue', 'colour: blue', 'colour: blue']);
  });

  it('runs the wanted number of workers, and replaces one that fails', async () => {
    const [host] = cluster.running as [Host];
    await holdfast(host, ['tree', 'create', '/shop/workers/wanted', '2', '--parents']);
    const unit = unitOf('worker.py', '/shop/workers', '--', 'sleep', '4002');
    await Promise.all(cluster.running.map((one) => one.startUnit(unit)));
    await expect.poll(() => running('sleep 4002')).toHaveLength(2);
    const [first = ''] = await running('sleep 4002');
    await cluster.host(first).stopUnit('worker');
    await expect.poll(() => running('sleep 4002')).toHaveLength(2);
    expect(await running('sleep 4002')).not.toContain(first);
    await holdfast(host, ['tree', 'set', '/shop/workers/wanted', '1']);
    await expect.poll(() => running('sleep 4002')).toHaveLength(1);
  });

  it('lets Patroni promote another PostgreSQL when the host of the primary fails', async () => {
    const text = exampleFile(example, 'patroni.yml');
    await Promise.all(cluster.running.map((host) => startPatroni(host, text)));
    const first = await replicated(cluster);
    await first.powerOff();
    const second = await untilPrimary(cluster);
    expect(second).not.toBe(first);
    expect(await sql(second, 'select number from orders')).toBe('42\n');
  });
});
