import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { nodePath, projectRoot } from '../lab/project.ts';
import { follow } from '../remedies/follow.ts';
import { agentUnit, holdfast, TestCluster } from './cluster.ts';
import { settingsFile, startCoordination } from './coordination-unit.ts';

const plain = 'cluster: shop\n';
const config = `${plain}coordination: { listen: [net0], remote-writes: true }\n`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({ name: 'coordination', config: plain });
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
}, 300_000);

afterAll(() => cluster?.down());

const serving = (status: StatusReport): number => servingNodes(status).length;

async function leaderOfTree(): Promise<Host> {
  const leads = (report: StatusReport) =>
    servingNodes(report).find(({ state }) => state === 'leads')?.node;
  const status = await cluster.until('a server leads', (report) => leads(report) !== undefined);
  return cluster.host(leads(status) ?? '');
}

/** A client that counts on one host until it is ended; each line of its output. */
class CountingClient {
  readonly lines: { readonly number?: number; readonly state?: string; readonly error?: string }[] =
    [];
  readonly #running: ReturnType<Host['spawn']>;

  constructor(host: Host, path: string) {
    const program = join(projectRoot, 'test/e2e/counting-client.ts');
    this.#running = host.spawn([nodePath, program, '127.0.0.1:2181', path]);
    let rest = '';
    this.#running.child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      this.lines.push(...lines.map((line) => JSON.parse(line)));
    });
  }

  get count(): number {
    return this.lines.findLast(({ number }) => number !== undefined)?.number ?? -1;
  }

  async end(): Promise<void> {
    this.#running.kill('SIGKILL');
    await this.#running.ended;
  }
}

describe('the coordination service of a cluster', { timeout: 120_000 }, () => {
  it('does not exist until it is configured', async () => {
    for (const host of cluster.lab.hosts) {
      expect((await host.exec(['test', '-e', settingsFile])).exitCode).toBe(1);
      expect((await host.exec(['pgrep', '-f', 'coordination.js /run/holdfast/'])).exitCode).toBe(1);
    }
  });

  it('serves clients on each node, and all have the same data', async () => {
    const [first, second, third] = cluster.lab.hosts as [Host, Host, Host];
    // One after the other, as in the manual.
    await holdfast(first, ['apply', '--yes', '-f', '-', '--wait'], { input: config });
    await holdfast(first, ['tree', 'create', '/shop/config', 'colour: red', '--parents']);
    await cluster.until('all servers serve', (status) => serving(status) === 3);
    expect(await holdfast(second, ['tree', 'get', '/shop/config'])).toBe('colour: red');
    const server = ['--server', `${first.address(0)}:2181`];
    expect(await holdfast(third, ['tree', 'ls', '/shop', ...server])).toBe('config\n');
  });

  it('continues for the clients of other nodes when the host of its leader loses its power', async () => {
    const leader = await leaderOfTree();
    const other = cluster.running.find((host) => host !== leader) as Host;
    await holdfast(other, ['tree', 'create', '/count', '-'], { input: '' });
    const client = new CountingClient(other, '/count');
    await expect.poll(() => client.count).toBeGreaterThan(20);
    await leader.powerOff();
    const before = client.count;
    await expect.poll(() => client.count).toBeGreaterThan(before + 50);
    await client.end();
    expect(client.lines.filter(({ state }) => state !== undefined)).toEqual([
      expect.objectContaining({ state: 'SYNC_CONNECTED' }),
    ]);
    expect(client.lines.filter(({ error }) => error !== undefined)).toEqual([]);
    const stored = Number(await holdfast(other, ['tree', 'get', '/count']));
    expect(stored).toBeGreaterThanOrEqual(client.count);
    const status = await holdfast(other, ['status', '--all']);
    expect(status).toContain(`the coordination service does not serve clients on ${leader.name}`);
    await leader.powerOn();
    // The host that was off believes for a moment what was true before.
    await cluster.until('all servers serve again', (report) => serving(report) === 3, {
      host: other,
    });
    expect(await dataOn(leader)).toBe('colour: red');
  });

  it('warns of a port for clients that a firewall closes, unless the configuration says that this is intended', {
    timeout: 300_000,
  }, async () => {
    const [closed] = cluster.running as [Host];
    const untilWarnings = (...expected: readonly string[]) =>
      cluster.until(
        `warnings about ${expected.join() || 'no node'}`,
        (status) =>
          problemsOf(status)
            .flatMap(({ code, about }) => (code === 'coordination-port' ? [about] : []))
            .join() === expected.join(),
        { timeoutMs: 100_000 },
      );
    const rule = 'type filter hook input priority 0; iifname != "lo" tcp dport 2181 drop;';
    await closed.execOrThrow(['nft', `table inet wrong { chain input { ${rule} }; }`]);
    await untilWarnings(closed.name);
    expect(await holdfast(closed, ['status'])).toContain('cannot connect to TCP port 2181');
    await follow(closed, {
      code: 'coordination-port',
      proposes: `on ${closed.name}: nft list ruleset`,
      shows: /dport 2181 drop/,
    });
    await cluster.configure(config.replace(' }', ', watch-ports: false }'));
    await untilWarnings();
    await cluster.configure(config);
    await untilWarnings(closed.name);
    await closed.execOrThrow(['nft', 'delete table inet wrong']);
    await untilWarnings();
  });

  it('is saved by a backup, and has the saved data again after a restore', async () => {
    const [host] = cluster.running as [Host];
    await holdfast(host, ['tree', 'set', '/shop/config', 'saved']);
    await holdfast(host, ['backup', 'create', '/var/tmp/shop.backup']);
    await holdfast(host, ['tree', 'set', '/shop/config', 'lost']);
    await holdfast(host, ['tree', 'create', '/later', 'x']);
    const restore = ['backup', 'restore', '/var/tmp/shop.backup', '--tree', '--yes', '--wait'];
    await holdfast(host, restore);
    for (const one of cluster.running) {
      expect(await dataOn(one)).toBe('saved');
      expect(await holdfast(one, ['tree', 'ls', '/'])).not.toContain('later');
    }
  });

  it('ends with its section of the configuration, and restarts of the agent do not touch it', async () => {
    const [host] = cluster.running as [Host];
    const pid = (): Promise<string> =>
      host.execOrThrow(['pgrep', '-f', 'coordination.js /run/holdfast/']);
    const before = await pid();
    await host.stopUnit('holdfast');
    await host.startUnit(await agentUnit());
    await cluster.until('the agent is back', (status) => status.lease.standing, { host });
    await pause(12_000);
    expect(await pid()).toBe(before);
    await cluster.configure(plain);
    await expect
      .poll(
        async () => (await host.exec(['pgrep', '-f', 'coordination.js /run/holdfast/'])).exitCode,
      )
      .toBe(1);
  });
});

/** Undefined while the service restarts. */
async function dataOn(host: Host): Promise<string | undefined> {
  return await holdfast(host, ['tree', 'get', '/shop/config']).catch(() => undefined);
}
