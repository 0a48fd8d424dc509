import { afterAll, beforeAll, expect, it } from 'vitest';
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
  const { node, assignment } = primaryIn(first) ?? expect.fail();
  const other = cluster.lab.hosts.find(({ name }) => name !== node) ?? expect.fail();
  await holdfast(other, ['maintenance', 'on', '--yes']);
  for (const link of [0, 1]) await cluster.lab.cut(node, link);
  const presence = async () =>
    (await cluster.status(other))?.facts.members.find((it) => it.node === node)?.presence;
  await expect.poll(presence, { timeout: 30_000 }).toBe('down');
  return { node, assignment, other };
}

it('promotes a copy again whose role has outlasted a cut in maintenance', async () => {
  const { node, assignment } = await cutPrimary();
  await cluster.lab.heal();
  await cluster.until('it is promoted again', (status) => {
    const primary = primaryIn(status);
    return primary?.node === node && primary.assignment !== assignment;
  });
  expect(await cluster.host(node).readFile('/run/db.state')).toMatch(/^Promoted/);
});

it('does not promote it again beside a copy that a person has promoted', async () => {
  const { node, assignment, other } = await cutPrimary();
  await other.writeFile('/run/db.state', 'Promoted\n');
  await cluster.lab.heal();
  await cluster.until(
    'it has started again',
    ({ facts, settled }) =>
      settled &&
      facts.instances.some((it) => it.node === node && works(it) && it.assignment !== assignment),
  );
  expect(await cluster.host(node).readFile('/run/db.state')).toMatch(/^Unpromoted/);
});
