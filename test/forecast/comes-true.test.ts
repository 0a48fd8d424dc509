/** The forecast of a power failure against the simulated cluster, whose nodes then really lose their power. */
import { expect, test } from 'vitest';
import { forecastLines } from '../../src/cli/screen/forecast-text.ts';
import { type Forecast, forecast } from '../../src/forecast/forecast.ts';
import { noQuestion } from '../../src/forecast/question.ts';
import { defaultNode, type MetaConfig, type ResourceConfig } from '../../src/model/config.ts';
import { resourceId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { cachesClone, frontGroup, primitive } from '../sim/sample-cluster.ts';
import { Cluster, type ClusterShape } from '../sim/support/cluster.ts';

const db = primitive('db', { kind: 'process' });
const overlap = { overlap: 'allowed' } as const;

function database(meta: Partial<MetaConfig>): ResourceConfig {
  const of = primitive('pg', { kind: 'ocf', provider: 'heartbeat', type: 'pgsql' });
  return {
    kind: 'clone',
    id: resourceId('postgres'),
    of,
    meta: { ...of.meta, ...meta },
    max: undefined,
    maxPerNode: 1,
    interleave: true,
    notify: false,
    promotable: { max: 1, maxPerNode: 1 },
  };
}

const shapes = {
  'two nodes': { nodes: 2, resources: [frontGroup(), db, cachesClone()] },
  'two nodes with overlap': { nodes: 2, resources: [frontGroup(overlap), db] },
  'two nodes with a warm standby': { nodes: 2, resources: [frontGroup(overlap, true), db] },
  'two-node mode': { nodes: 2, protection: 'pair' },
  'two-node mode that stops': {
    nodes: 2,
    protection: 'pair',
    change: (config) => ({ ...config, options: { ...config.options, onLeaseLost: 'stop' } }),
  },
  'a witness': { nodes: 3, witness: true, resources: [frontGroup(overlap), db] },
  'three nodes with overlap': { nodes: 3, resources: [frontGroup(overlap, true), db] },
  'three nodes that keep all': { nodes: 3, protection: 'keep' },
  'three nodes that keep one': {
    nodes: 3,
    protection: 'lease',
    resources: [frontGroup({ onLeaseLost: 'keep', needs: 'fencing' }), db],
  },
  'three nodes that demote': {
    nodes: 3,
    options: { selfStopMs: 4000 },
    resources: [database({ onLeaseLost: 'demote' }), db],
    change: (config, names) => {
      const node = { ...defaultNode, attributes: { 'promotion-pg': '10' } };
      return { ...config, nodes: Object.fromEntries(names.map((name) => [name, node])) };
    },
  },
} satisfies Record<string, ClusterShape>;

const failures = (nodes: number): readonly (readonly number[])[] =>
  nodes === 2 ? [[0], [1]] : [[0], [1], [2], [0, 1], [0, 2], [1, 2]];

const cases = Object.entries(shapes).flatMap(([name, shape]) =>
  failures(shape.nodes).map((hosts) => ({ name, shape, hosts })),
);

function forecastOf(cluster: Cluster, hosts: readonly number[]): Forecast {
  const answer = cluster.askAndWait(0, { kind: 'state' }, 1000);
  if (answer?.kind !== 'state') expect.fail('the first node does not answer');
  return forecast(answer.state, { ...noQuestion, fail: hosts.map((at) => cluster.host(at).id) });
}

function running({ simulation: { world, hosts } }: Cluster): readonly string[] {
  return hosts.flatMap(({ index, id }) =>
    world.running(index).map((instance) => {
      const isPromoted = world.kernel(index).things.get(instance)?.isPromoted === true;
      return `${instance} ${isPromoted ? 'promoted' : 'started'} on ${id}`;
    }),
  );
}

test.each(cases)('$name, without the hosts $hosts', ({ shape, hosts }) => {
  const cluster = new Cluster(shape).start();
  const { after } = forecastOf(cluster, hosts);
  for (const host of hosts) cluster.host(host).powerOff();
  // A fence device switches them on again, maybe before the last start has ended. They are to stay away.
  cluster.simulation.waitFor(25_000, () => hosts.some((at) => cluster.host(at).powered), 10);
  for (const host of hosts) if (cluster.host(host).powered) cluster.host(host).powerOff();
  cluster.run(1000);
  const expected = Object.entries(after).flatMap(([instance, places]) =>
    places.map(({ node, role }) => `${instance} ${role} on ${node}`),
  );
  expect(expected.toSorted()).toEqual(running(cluster).toSorted());
});

test('a node that continues alone is named, with what it starts', () => {
  const found = forecastOf(new Cluster(shapes['two nodes with overlap']).start(), [0]);
  expect(found.end).toMatchObject({ kind: 'no-quorum', alone: 'bravo' });
  const text = forecastLines(found, plainPaint).join('\n');
  expect(text).toMatch(/vip +alpha → bravo +moves/);
  expect(text).toContain('NO QUORUM: bravo continues alone');
});

test('a primary without a lease is demoted', () => {
  const { changes } = forecastOf(new Cluster(shapes['three nodes that demote']).start(), [1, 2]);
  expect(changes.find(({ instance }) => instance === 'pg:0')).toMatchObject({
    change: 'demote',
    reason: { policy: 'demote' },
  });
});

test('the two-node mode restarts what the end of the lease has stopped', () => {
  const cluster = new Cluster(shapes['two-node mode that stops']).start();
  const other = cluster.otherThan(cluster.ownerOf('db'));
  const { changes } = forecastOf(cluster, [other.index]);
  expect(changes.find(({ instance }) => instance === 'db')?.change).toBe('restart');
  other.powerOff();
  expect(cluster.simulation.waitFor(10_000, () => cluster.ownersOf('db').length === 0)).toBe(true);
});
