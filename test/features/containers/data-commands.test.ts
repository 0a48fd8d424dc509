/** What the commands say and refuse about the data of containers, in a simulated cluster. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { readBackup, writeBackup } from '../../../src/cli/backup/backup-file.ts';
import { ControlClient } from '../../../src/client/control-client.ts';
import { takeTurn } from '../../../src/features/patch/cli/node-turn.ts';
import { DATA_LEVEL } from '../../../src/model/levels.ts';
import { healthyHost } from '../../cli/support/host-fixture.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import type { ClusterShape } from '../../sim/support/cluster.ts';

const shop = `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 10.0.0.100/24 } }
  db: { agent: container, with: { image: box, volumes: "data:/data" } }
groups:
  shop: { members: [ip, db] }
rules:
  - prefer: { resource: shop, node: bravo }
`;
const tie = 'db has its data only on bravo (volume data)';

let served: ServedCluster;
let file: string;
afterEach(() => served.stop());

async function start(shape: ClusterShape = {}, text = shop): Promise<string> {
  served = await ServedCluster.start({ resources: [], hasNtp: true, ...shape });
  file = join(served.directory, 'shop.yaml');
  writeFileSync(file, text);
  return await said(`apply --yes ${file} --wait`);
}

/** All that a command prints, in one line. */
async function said(line: string, exitCode = 0): Promise<string> {
  const warnings = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const end = await served.run(...line.split(' '));
  const text = [end.out, end.error, ...warnings.mock.calls.map(([it]) => it)].join(' ');
  warnings.mockRestore();
  expect(end.exitCode, text).toBe(exitCode);
  return text.replace(/\s+/g, ' ');
}

function nodesOfDb(host = 0): readonly string[] {
  served.cluster.run(4000);
  const { instances = [], members = [] } = served.cluster.status(host)?.facts ?? {};
  return instances
    .filter(({ instance, role }) => instance === 'db' && role !== 'stopped')
    .filter(({ node }) => members.some((it) => it.node === node && it.presence === 'joined'))
    .map(({ node }) => node);
}

describe('a container with data on one node', { timeout: 60_000 }, () => {
  test('is named before any failure', async () => {
    expect(await start()).toContain('shop has no failover: db writes to volume data');
    const warning = 'shop has no failover: db writes to volume data, which only bravo has';
    expect(await said('status')).toContain(warning);
    expect(await said(`config check ${file}`)).toMatch(/no failover.*write `data: local`/);
    expect(await said('simulate --fail bravo')).toContain(tie);
    expect((await served.run('doctor')).out.replace(/\s+/g, ' ')).toContain(warning);
    await said('resource set shop data=local');
    expect(await said(`apply --yes ${file}`)).not.toContain('no failover');
    expect(await said('status')).not.toContain('no failover');
  });

  test('is not stopped by a planned move', async () => {
    await start();
    const since = served.status.facts.instances;
    for (const line of [
      'node standby bravo',
      'node standby bravo --dry-run',
      'node reboot bravo --yes',
      'node poweroff bravo --yes',
      'node remove bravo --leave --yes',
      'resource move shop',
      'resource move ip charlie',
      'resource move db charlie --dry-run',
      'resource ban shop',
      'cluster patch --yes -- true',
    ]) {
      const text = await said(line, 107);
      expect(text).toContain(tie);
      expect(text).toContain('holdfast resource data shop');
    }
    expect(await said('rebalance')).toContain('other nodes lack the data: shop');
    expect(served.status.facts.instances).toEqual(since);
    expect(await said('node standby bravo --allow-stop')).toContain('shop would stop');
    expect(nodesOfDb()).toEqual([]);
    expect(await said('why shop')).toContain('holdfast node online bravo');
    await said('node online bravo');
    expect(nodesOfDb()).toEqual(['bravo']);
  });

  test('waits for its node, which cannot be removed before a decision', async () => {
    await start();
    served.cluster.host(1).powerOff();
    expect(nodesOfDb()).toEqual([]);
    for (const line of ['status', 'why shop', 'why db']) {
      const { out } = await served.run(...line.split(' '));
      expect(out.replace(/\s+/g, ' ')).toMatch(
        /only on bravo .*it waits for bravo.*resource data shop/,
      );
    }
    expect(await said('node remove bravo --yes', 107)).toContain('shop would lose data');
    expect(await said('resource data shop --forget', 107)).toContain(
      'give up volume data on bravo',
    );
    await said('resource data shop --forget --yes');
    expect(nodesOfDb()).toHaveLength(1);
    await said('node remove bravo --yes');
    expect(await said('events')).toContain('forget the data of shop');
  });

  test('moves after its data was copied', async () => {
    await start({}, shop.replace('bravo }', 'bravo, score: 1 }'));
    expect(await said('resource data db')).toContain('volume data on bravo, and starts only there');
    expect(await said('resource data shop --on charlie --yes', 107)).toContain(
      'resource stop shop',
    );
    await said('resource stop shop --wait');
    await said('resource data shop --on charlie --yes');
    await said('resource start shop --wait');
    expect(nodesOfDb()).toEqual(['charlie']);
    expect(await said('resource data ip --on nowhere', 105)).toContain('nowhere');
  });

  test('waits for a decision after a restore in another cluster', async () => {
    await start();
    const backup = join(served.directory, 'shop.backup');
    await said(`backup create ${backup}`);
    expect(await said(`backup restore ${backup} --yes`)).toContain('already matches');
    const former = served;
    served = await ServedCluster.start({ resources: [] });
    writeBackup(backup, { ...readBackup(backup), clusterId: 'former' });
    await said(`backup restore ${backup} --yes`);
    expect(nodesOfDb()).toEqual([]);
    expect((await served.run('status')).out).toContain('holdfast resource data shop --on NODE');
    await said('resource data shop --on charlie --yes');
    expect(nodesOfDb()).toEqual(['charlie']);
    expect(await said(`backup restore ${backup} --yes`)).toContain('but in the backup on bravo');
    await former.stop();
  });

  test('does not keep its node from a reboot in a patch with --allow-stop', async () => {
    await start({}, shop.replace('node: bravo', 'node: alpha'));
    const client = new ControlClient({ socket: served.socket(), by: 'root', timeoutMs: 10_000 });
    const order = { argv: ['true'], reboot: 'always', timeoutMs: 3000, settleMs: 0 };
    await client.changeSection('patch', 'begin', {
      id: 'one',
      nodes: ['alpha'],
      allowStop: true,
      ...order,
    });
    vi.spyOn(client, 'checkUp').mockImplementation(async (node) => ({
      value: healthyHost(node),
      clock: undefined,
    }));
    const ask = vi.spyOn(client, 'ask');
    while (served.status.patch && !served.status.patch.stopped) await takeTurn(client);
    expect(ask.mock.calls.map(([name]) => name)).toContain('power');
  });

  test('is not started empty by a node of a pair that continues alone', async () => {
    const text = shop.replace('[ip, db] }', '[ip, db], overlap: allowed }');
    await start({ nodes: 2 }, text.replace('node: bravo', 'node: alpha'));
    expect(nodesOfDb()).toEqual(['alpha']);
    served.cluster.host(0).powerOff();
    served.cluster.run(6000);
    expect(served.cluster.status(1)?.interim).toBeDefined();
    expect(served.cluster.ownersOf('db')).toEqual([]);
  });
});

test('a container from before the upgrade moves with a warning, until the user has accepted that it stays', async () => {
  const warning = 'shop starts without its data after a failover or a move';
  expect(await start({ level: DATA_LEVEL - 1 })).toContain(warning);
  expect(await said('resource set shop data=local', 65)).toContain('needs feature level 15');
  expect(await said(`apply --yes ${file}`)).toContain(warning);
  expect(await said('status')).toContain(warning);
  expect(await said('simulate --fail bravo')).toContain(warning);
  expect(await said('node standby bravo --wait')).toContain(warning);
  const nodes = nodesOfDb();
  expect(nodes).toHaveLength(1);
  const change = 'shop: it will stay on the node of its data (volume data)';
  // As the command of the previous release asks.
  const client = new ControlClient({ socket: served.socket(), by: 'root', timeoutMs: 10_000 });
  await expect(client.ask('raise-level', {})).rejects.toThrow(change);
  expect(await said('cluster upgrade --finish', 107)).toContain(change);
  expect(await said('cluster upgrade --finish --yes')).toContain(change);
  expect(await said('status')).toContain('shop has no failover');
  expect(nodesOfDb()).toEqual(nodes);
}, 60_000);
