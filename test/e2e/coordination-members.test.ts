import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { agentUnit, holdfast, TestCluster } from './cluster.ts';
import { startCoordination } from './coordination-unit.ts';
import { serviceUnit } from './service-unit.ts';

const configWith = (settings: string): string => `cluster: shop\ncoordination: { ${settings} }\n`;

let cluster: TestCluster;
let [alpha, beta, gamma] = [] as unknown as [Host, Host, Host];

beforeAll(async () => {
  cluster = await TestCluster.up({ name: 'tree-members', config: configWith('') });
  [alpha, beta, gamma] = cluster.lab.hosts as [Host, Host, Host];
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
}, 300_000);

afterAll(() => cluster?.down());

/** Waits until these hosts, and no others, are the voters of the service and serve. */
async function untilServers(asked: Host, ...hosts: readonly Host[]): Promise<void> {
  const names = hosts.map(({ name }) => name).join();
  await cluster.until(
    `the servers are ${names}`,
    (status) =>
      status.coordination?.servers.length === hosts.length &&
      servingNodes(status)
        .filter(({ votes }) => votes)
        .map(({ node }) => node)
        .toSorted()
        .join() === names,
    { host: asked, timeoutMs: 60_000 },
  );
}

describe('the servers of the coordination service', { timeout: 180_000 }, () => {
  it('say so when all have lost their data, and begin again by the command that they name', async () => {
    await untilServers(alpha, alpha, beta, gamma);
    await holdfast(alpha, ['tree', 'create', '/old', 'x']);
    const unit = await serviceUnit('coordination');
    for (const host of cluster.running) await host.stopUnit(unit.name);
    for (const host of cluster.running) {
      await host.execOrThrow([
        'find',
        '/var/lib/holdfast-coordination',
        '-mindepth',
        '1',
        '-delete',
      ]);
      await host.startUnit(unit);
    }
    await follow(beta, {
      code: 'coordination-down',
      proposes:
        'holdfast backup restore FILE --tree, or to begin with an empty tree: holdfast tree reset',
      answer: 'shop',
    });
    await untilServers(alpha, alpha, beta, gamma);
    expect(await holdfast(gamma, ['tree', 'ls', '/'])).not.toContain('old');
    await holdfast(gamma, ['tree', 'create', '/keep', 'me']);
    const { stat } = JSON.parse(await holdfast(gamma, ['tree', 'stat', '/keep', '--json']));
    expect(stat.czxid).toBeGreaterThan(2 ** 40);
    await untilServers(alpha, alpha, beta, gamma);
  });

  it('take the data with them to the nodes that the configuration names', async () => {
    for (const hosts of [[gamma], [beta], [alpha, beta, gamma]]) {
      await cluster.configure(configWith(`nodes: [${hosts.map(({ name }) => name).join(', ')}]`));
      await untilServers(alpha, ...hosts);
      expect(await holdfast(hosts[0] as Host, ['tree', 'get', '/keep'])).toBe('me');
    }
    await cluster.configure(configWith(''));
  });

  it('continue when the third node is removed, and the second one loses its vote', async () => {
    await holdfast(gamma, ['leave', '--wait']);
    await gamma.stopUnit('holdfast');
    await holdfast(alpha, ['node', 'remove', gamma.name, '--yes']);
    const status = await cluster.until(
      'one server is left',
      (report) => report.coordination?.servers.length === 1 && servingNodes(report).length === 1,
      { host: alpha, timeoutMs: 60_000 },
    );
    const last = cluster.host(servingNodes(status)[0]?.node ?? '');
    await holdfast(last, ['tree', 'set', '/keep', 'me too']);
  });

  it('continue by the commands that the status names when their majority went with a dead node', async () => {
    await cluster.configure(configWith(`nodes: [${alpha.name}, ${beta.name}]`));
    await untilServers(alpha, alpha, beta);
    const { raft } = await cluster.until('one node votes', (now) => now.raft.voters.length === 1, {
      host: alpha,
    });
    const [last, lost] = raft.voters[0] === alpha.name ? [alpha, beta] : [beta, alpha];
    await lost.powerOff();
    const isDown = ({ facts }: StatusReport): boolean =>
      facts.members.some(({ node, presence }) => node === lost.name && presence === 'down');
    await cluster.until('the other one is down', isDown, { host: last });
    await holdfast(last, ['node', 'remove', lost.name, '--yes']);
    await follow(last, {
      code: 'coordination-down',
      proposes: `on ${last.name}: holdfast backup create FILE, then holdfast backup restore FILE --tree`,
      fills: { FILE: '/var/tmp/rest' },
      answer: 'shop',
    });
    await untilServers(last, last);
    expect(await holdfast(last, ['tree', 'get', '/keep'])).toBe('me too');
  });
});
