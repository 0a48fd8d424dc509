import { describe, expect, it } from 'vitest';
import { concerns } from '../../../src/features/alerts/model.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { HealthHost } from '../features/health.ts';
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

describe('the survivor of a pair', () => {
  function pair(index: number) {
    const { resources } = configOf(`cluster: demo
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  front: { members: [vip, web], overlap: allowed, warm-standby: true }
`);
    const cluster = new Cluster({
      nodes: 2,
      resources,
      change: (it) => ({ ...it, alerts }),
    }).start();
    const { world, alertSink } = cluster.simulation;
    const here = cluster.host(index);
    const gone = cluster.host(1 - index);
    const loseBoth = () => {
      gone.powerOff();
      cluster.run(3000);
      for (const it of world.running(index)) if (it !== 'vip') world.kill(index, it, true);
      cluster.run(5000);
    };
    const comeBack = () => {
      gone.powerOn();
      cluster.untilWhole(20_000);
      cluster.run(5000);
    };
    const bad = () =>
      alertSink.heard.flatMap(({ what }) =>
        /lost|failed/.test(what.kind) && 'node' in what ? `${what.kind} ${what.node}` : [],
      );
    return { cluster, alertSink, here, gone, loseBoth, comeBack, bad };
  }

  it.each([0, 1])('reports the loss and a failure immediately, and once (node %i)', (index) => {
    const { here, gone, loseBoth, comeBack, bad } = pair(index);
    loseBoth();
    const expected = [`node-lost ${gone.id}`, `failed ${here.id}`];
    expect(bad()).toEqual(expected);
    comeBack();
    expect(bad()).toEqual(expected);
  });

  it('repeats nothing after its own boot', () => {
    const { cluster, alertSink, here, loseBoth } = pair(1);
    loseBoth();
    const sent = alertSink.heard.length;
    here.powerOff();
    here.powerOn();
    cluster.run(10_000);
    expect(alertSink.heard.slice(sent).map(({ what }) => what.kind)).toEqual(['done', 'done']);
  });

  it('reports a partner that is missing after a boot, and a server that answers with errors', () => {
    const { cluster, alertSink, here, gone, bad } = pair(1);
    gone.powerOff();
    here.powerOff();
    here.powerOn();
    cluster.run(10_000);
    expect(bad()).toEqual(['node-lost alpha']);
    here.ports.of(HealthHost).faults = { hasErrors: true };
    cluster.run(10_000);
    expect(alertSink.heard.map(({ what }) => what.kind)).toContain('unanswered');
  });

  it('shows an alert that fails, and leaves its events to the leader', () => {
    const { cluster, alertSink, loseBoth, comeBack, bad } = pair(1);
    alertSink.isDeaf = true;
    loseBoth();
    cluster.run(10_000);
    expect(cluster.status(1)?.alerts?.[0]?.status?.trouble?.reason).toBe('no recipient answers');
    alertSink.isDeaf = false;
    comeBack();
    expect(bad()).toEqual(['contact-lost bravo', 'alone-failed bravo']);
  });
});
