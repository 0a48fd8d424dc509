import { expect, it } from 'vitest';
import { concerns } from '../../../src/features/alerts/model.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { Cluster } from '../support/cluster.ts';

const { alerts = [] } = configOf(
  'cluster: demo\nalerts: { ops: { script: /x, on: [node, resource, cluster] } }',
);

function configured(cluster: Cluster): void {
  const answer = cluster.configure(() => ({ alerts }), cluster.host(0));
  expect(answer).toMatchObject({ kind: 'done', changed: true });
}

function eventsOf(cluster: Cluster, host: number): readonly ClusterEvent[] {
  const answer = cluster.ask(host, { kind: 'events', after: 0, limit: 10_000 });
  return answer?.kind === 'events' ? answer.events : [];
}

/** Numbers of the events that the alert is for, since it was there. */
function wanted(cluster: Cluster, host: number): readonly number[] {
  const events = eventsOf(cluster, host);
  const since = events.find(({ what }) => what.kind === 'configured')?.number ?? 0;
  const [alert] = alerts;
  const { resources = [] } = cluster.status(host) ?? {};
  if (alert === undefined) throw new Error('no alert');
  return events
    .filter((event) => event.number > since && concerns(alert, event, { resources }))
    .map(({ number }) => number);
}

it('the leader reports each event in order; after its death the next one continues, and rarely repeats one', () => {
  const cluster = new Cluster({ seed: 77 }).start();
  configured(cluster);
  for (let round = 0; round < 4; round += 1) {
    const leader = cluster.leader();
    leader.powerOff();
    cluster.run(6000);
    leader.powerOn();
    cluster.untilWhole(30_000);
  }
  cluster.run(5000);
  const numbers = cluster.simulation.alertSink.heard.map(({ event }) => event);
  const all = wanted(cluster, cluster.leader().index);
  expect(all.length).toBeGreaterThan(15);
  expect([...new Set(numbers)]).toEqual(all);
  expect(numbers.length - all.length).toBeLessThan(all.length / 4);
  expect(new Set(cluster.simulation.alertSink.heard.map(({ from }) => from)).size).toBeGreaterThan(
    1,
  );
});

it('an alert that reaches no recipient is a problem that every node shows, until it is delivered', () => {
  const cluster = new Cluster({ seed: 78, nodes: 3 }).start();
  configured(cluster);
  cluster.simulation.alertSink.isDeaf = true;
  cluster.otherThan(cluster.leader()).powerOff();
  cluster.run(10_000);
  const seen = cluster.status(cluster.leader().index)?.alerts;
  expect(seen).toMatchObject([
    { id: 'ops', status: { trouble: { reason: 'no recipient answers' } } },
  ]);
  cluster.simulation.alertSink.isDeaf = false;
  cluster.run(70_000);
  const after = cluster.status(cluster.leader().index)?.alerts?.[0]?.status;
  expect(after).toMatchObject({ alert: 'ops' });
  expect(after?.trouble).toBeUndefined();
  const kinds = eventsOf(cluster, cluster.leader().index).map(({ what }) => what.kind);
  expect(kinds.filter((kind) => kind.startsWith('alert'))).toEqual([
    'alert-failed',
    'alert-mended',
  ]);
  expect(cluster.simulation.alertSink.heard.length).toBeGreaterThan(0);
});
