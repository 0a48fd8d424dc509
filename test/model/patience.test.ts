import { describe, expect, test } from 'vitest';
import { cost as measure } from '../../src/core/store/costs.ts';
import type { State } from '../../src/core/store/state.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import { patienceWithConnection, patienceWithNode } from '../../src/model/patience/patience.ts';
import {
  type RestartCost,
  restartMs,
  withMeasurement,
} from '../../src/model/patience/restart-cost.ts';
import type { InstanceStatus } from '../../src/model/status.ts';
import { configOf } from '../cli/support/status-fixture.ts';

const app = resourceId('app');

/** Each of `app` and `other` needs `startMs` to start. */
function inputOf(body: string, more: string, startMs: number) {
  const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.0.0.9/24 } }
  other: { agent: "systemd:other" }
  app: { ${body} }
${more}`);
  const costs = [app, resourceId('other')].map((resource) => ({ resource, start: [startMs] }));
  return { config, costs, level: 18, facts: () => ({ instances: [] }) };
}

function nodeWait(body: string, more = '', startMs = 0, isPromoted = false) {
  const own = instanceId(more.includes('clones') ? 'app:0' : 'app');
  const held = [
    { instance: instanceId('ip'), isPromoted: false },
    { instance: own, isPromoted },
  ];
  const found = patienceWithNode(inputOf(body, more, startMs), held);
  return found && `${found.ms} ${found.resource} ${found.why}`;
}

const shop = 'agent: "systemd:shop"';
const site = 'groups: { site: { members: [ip, app] } }';

describe('the wait for a node', () => {
  test.each([
    [shop, '', 1900, undefined],
    [shop, '', 3000, '3000 app measured'],
    [shop, site, 20_000, '5000 app measured'],
    [shop, 'groups: { site: { members: [ip, other, app] } }', 1200, '2400 site measured'],
    [shop, 'options: { detect: { max: 3s } }', 20_000, '3000 app measured'],
    [shop, 'options: { detect: { min: 500ms } }', 20_000, undefined],
    [shop, 'options: { profile: fast }', 20_000, undefined],
    [shop, 'clones: { apps: { of: app } }', 20_000, undefined],
    [`${shop}, patience: 1min`, 'options: { profile: fast }', 0, '60000 app written'],
    [`${shop}, patience: 0s`, site, 20_000, undefined],
    [`${shop}, patience: 9s, overlap: allowed`, site, 20_000, undefined],
  ])('with %s, %s and a start of %i ms is %s', (body, more, startMs, wait) => {
    expect(nodeWait(body, more, startMs)).toBe(wait);
  });

  test.each([
    ['"systemd:postgresql@15-main.service"', 'database'],
    ['"systemd:postgresql-16"', 'database'],
    ['"lsb:mariadb"', 'database'],
    ['"ocf:heartbeat:pgsql"', 'database'],
    ['process, with: { command: "/usr/bin/redis-server /etc/a.conf" }', 'database'],
    ['process, with: { command: "cd /srv && exec mongod", shell: yes }', 'database'],
    ['container, with: { image: "example.org:5000/valkey/valkey:8" }', 'database'],
    ['"ocf:heartbeat:VirtualDomain", with: { config: /a.xml }', 'machine'],
    ['"systemd:redis-exporter"', undefined],
    ['process, with: { command: "shop --store redis" }', undefined],
  ])('with the agent %s needs no measurement: %s', (agent, why) => {
    expect(nodeWait(`agent: ${agent}`)).toBe(why && `5000 app ${why}`);
  });

  test('is long for a promoted copy, and not for a replica that needs no lease', () => {
    const body = 'agent: "ocf:heartbeat:redis", on-lease-lost: demote';
    const clone = 'clones: { apps: { of: app, promotable: true } }';
    expect([nodeWait(body, clone, 0, true), nodeWait(body, clone)]).toEqual([
      '5000 app promoted',
      undefined,
    ]);
  });
});

test.each([
  [site, 5000],
  ['rules: [{ together: { dependent: ip, with: app } }]', 5000],
  ['groups: { site: { members: [ip, app], warm-standby: true, patience: 9s } }', undefined],
  ['', undefined],
])('an address waits for its carrier only if its move stops something costly: %s', (more, ms) => {
  expect(patienceWithConnection(inputOf(shop, more, 3000), resourceId('ip'))?.ms).toBe(ms);
});

describe('a service whose start the cluster has not seen', () => {
  const instance = instanceId('app');
  const unseen = (body: string, more: string, level = 28, role = 'started') => {
    const instances = [{ instance, node: nodeId('alpha'), role } as InstanceStatus];
    return { ...inputOf(body, more, 0), costs: [], level, facts: () => ({ instances }) };
  };
  const waits = (input: ReturnType<typeof unseen>) =>
    [
      patienceWithNode(input, [{ instance, isPromoted: false }]),
      patienceWithConnection(input, resourceId('ip')),
    ].flatMap((it) => (it ? `${it.ms} ${it.why}` : []));

  test('is costly', () => {
    expect(waits(unseen(shop, site))).toEqual(['5000 unknown', '5000 unknown']);
  });

  test.each([
    ['at an older feature level', unseen(shop, site, 27)],
    ['before it runs', unseen(shop, site, 28, 'stopped')],
    ['with patience: 0s', unseen(`${shop}, patience: 0s`, site)],
    ['if it may overlap', unseen(`${shop}, overlap: allowed`, site)],
    ['as a warm standby', unseen(shop, site.replace(']', '], warm-standby: true'))],
  ])('is cheap %s', (_, input) => {
    expect(waits(input)).toEqual([]);
  });

  test.each([
    [28, 0, false, 1],
    [28, 3000, true, 1],
    [27, 3000, true, 0],
  ])(
    'is cheap at level %i after a start of %i ms (overloaded: %s)',
    (level, ms, isOverloaded, records) => {
      const input = unseen(shop, site, level);
      measure(input as unknown as State, {
        resource: app,
        measurement: { kind: 'start', ms, isOverloaded },
      });
      expect([waits(input), input.costs.length]).toEqual([[], records]);
    },
  );
});

describe('the measured cost', () => {
  const started = (cost: RestartCost, ms: number, isOverloaded = false) =>
    withMeasurement(cost, { kind: 'start', ms, isOverloaded });
  const costAfter = (...times: number[]) =>
    times.reduce<RestartCost>((cost, ms) => started(cost, ms), { resource: app });

  test('counts the first start, and ignores one exception later', () => {
    const series = [[9000], [100, 9000], [9000, 9000, 100], [100, 100, 9000, 9000]];
    expect(series.map((times) => restartMs(costAfter(...times)))).toEqual([9000, 100, 9000, 9000]);
  });

  test('is bounded, and not written again for a small change', () => {
    const cost = costAfter(100, 4000, 9000, 9100, 9200);
    expect(cost.start).toHaveLength(3);
    expect(started(cost, 9900)).toBe(cost);
  });

  test('counts on an overloaded host only what the load cannot explain', () => {
    expect([3000, 9000].map((ms) => restartMs(started(costAfter(), ms, true)))).toEqual([0, 9000]);
  });

  test('counts a repeated report once', () => {
    const answer = { kind: 'answer', assignment: 7, ms: 3000, isOverloaded: false } as const;
    const cost = withMeasurement(costAfter(500), answer);
    expect([restartMs(cost), withMeasurement(cost, answer)]).toEqual([3500, cost]);
  });

  test('forgets much memory at the next start', () => {
    const large = withMeasurement(costAfter(100, 100), { kind: 'large' });
    expect([large.isLarge, started(large, 100).isLarge]).toEqual([true, undefined]);
  });
});
