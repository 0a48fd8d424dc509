import { afterAll, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { works } from '../../src/model/status.ts';
import { holdfast, TestCluster } from './cluster.ts';

const config = `cluster: lab
options: { detect: { min: 2s }, loss-limit: 0 }
resources:
  db: { agent: "ocf:pacemaker:Stateful", with: { state: /run/db.state } }
clones:
  dbs: { of: db, promotable: true }
`;
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `kept-${process.pid % 100_000}`, config });
});
afterAll(() => cluster?.down());

const primaryIn = ({ facts }: StatusReport) =>
  facts.instances.find((it) => it.role === 'promoted' && works(it));

async function cutPrimary() {
  const first = await cluster.until('a copy is promoted', (it) => primaryIn(it) !== undefined);
  const { node } = primaryIn(first) ?? expect.fail();
  const other = cluster.lab.hosts.find(({ name }) => name !== node) ?? expect.fail();
  await holdfast(other, ['maintenance', 'on', '--yes']);
  for (const link of [0, 1]) await cluster.lab.cut(node, link);
  const presence = async () =>
    (await cluster.status(other))?.facts.members.find((it) => it.node === node)?.presence;
  await expect.poll(presence, { timeout: 30_000 }).toBe('down');
  return { node, other };
}

const roles = () => Promise.all(cluster.lab.hosts.map((host) => host.readFile('/run/db.state')));

it('leaves a primary promoted during and after a cut in maintenance', async () => {
  const { node } = await cutPrimary();
  expect(await cluster.host(node).readFile('/run/db.state')).toMatch(/^Promoted/);
  await cluster.lab.heal();
  await cluster.until(
    'it is known to be promoted',
    (status) =>
      status.facts.members.every((it) => it.presence === 'joined') &&
      primaryIn(status)?.node === node,
  );
  expect(await cluster.host(node).readFile('/run/db.state')).toMatch(/^Promoted/);
});

it('reports a second copy that a person has promoted, and keeps one after the maintenance', async () => {
  const { other } = await cutPrimary();
  await other.writeFile('/run/db.state', 'Promoted\n');
  await cluster.lab.heal();
  await cluster.until('status reports both', (status) =>
    problemsOf(status).some(
      (it) => it.severity === 'critical' && it.text.includes('db is promoted on'),
    ),
  );
  await holdfast(other, ['maintenance', 'off', '--yes']);
  await cluster.until(
    'one is promoted',
    (it) => it.settled && primaryIn(it)?.assignment !== undefined,
  );
  expect((await roles()).filter((it) => it.startsWith('Promoted'))).toHaveLength(1);
});
