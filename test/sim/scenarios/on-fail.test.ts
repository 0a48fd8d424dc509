import { describe, expect, it } from 'vitest';
import type { MonitorConfig, OnFail, PrimitiveConfig } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { withAllFeatures } from '../all-features.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const plain: MonitorConfig = { intervalMs: 1000, timeoutMs: 3000, depth: 0 };
const isDeep = ({ meta }: Operation): boolean => meta.interval === '1500';

function started(more: Partial<PrimitiveConfig['operations']>): Cluster {
  const base = primitive('db', { kind: 'process' });
  const resources = [{ ...base, operations: { ...base.operations, ...more } }];
  return new Cluster({ nodes: 3, resources }).start();
}

/** Lets one operation fail. Returns what is done with that instance on the host afterwards, without monitors. */
function failOnce(host: Host, isMeant: (operation: Operation) => boolean): readonly string[] {
  const actions: string[] = [];
  let failed: string | undefined;
  const broken = (operation: Operation) => {
    const { instance, action } = operation;
    if (instance === failed && action !== 'monitor') actions.push(action);
    if (failed !== undefined || !isMeant(operation)) return undefined;
    failed = instance;
    return { exitCode: 1, reason: 'input/output error' };
  };
  host.quality = { ...goodAgents, broken };
  return actions;
}

function placeOf(cluster: Cluster, before: Host): string {
  const [owner] = cluster.ownersOf('db');
  if (owner === undefined) return 'nowhere';
  return owner === before.index ? 'here' : 'elsewhere';
}

const effects: readonly (readonly [OnFail, readonly string[], string])[] = [
  ['ignore', [], 'here'],
  ['block', [], 'here'],
  ['stop', ['stop'], 'nowhere'],
  ['move', ['stop'], 'elsewhere'],
  ['standby', ['stop'], 'elsewhere'],
];

describe('on-fail', () => {
  it.each(effects)('%s counts for a second monitor', (onFail, expected, place) => {
    const cluster = started({ monitors: [plain, { ...plain, intervalMs: 1500, onFail }] });
    const owner = cluster.ownerOf('db');
    const actions = failOnce(owner, isDeep);
    cluster.run(4000);
    expect([actions, placeOf(cluster, owner)]).toEqual([expected, place]);
  });

  it.each(effects)('%s counts for a probe', (onFail, expected, place) => {
    const cluster = started({ monitors: [], onFail: { probe: onFail } });
    const owner = cluster.ownerOf('db');
    const actions = failOnce(owner, ({ action }) => action === 'monitor');
    const refresh = { resource: resourceId('db'), node: owner.id, by: 'test' };
    cluster.askAndWait(owner.index, { kind: 'refresh', ...refresh }, 1000);
    cluster.run(4000);
    expect([actions, placeOf(cluster, owner)]).toEqual([expected, place]);
  });

  it('of the first monitor does not count for another one', () => {
    const cluster = started({
      monitors: [
        { ...plain, onFail: 'block' },
        { ...plain, intervalMs: 1500 },
      ],
    });
    const actions = failOnce(cluster.ownerOf('db'), isDeep);
    cluster.run(4000);
    expect(actions).toEqual(['stop', 'start']);
  });

  it('of a monitor that is off does not count for a death', () => {
    const off = { ...plain, off: true, onFail: 'stop' } as const;
    const cluster = started({ monitors: [off, { ...plain, depth: 10 }] });
    cluster.simulation.world.kill(cluster.ownerOf('db').index, instanceId('db'), true);
    cluster.run(4000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
  });

  it('demote counts for the monitor of the promoted role, also with the same interval', () => {
    const monitors: readonly MonitorConfig[] = [
      { ...plain, role: 'unpromoted' },
      { ...plain, role: 'promoted', onFail: 'demote' },
    ];
    const cluster = new Cluster({
      nodes: 3,
      change: (config, names) => {
        const whole = withAllFeatures(config, names);
        const resources = whole.resources.map((item) =>
          item.kind === 'clone' && item.id === 'postgres' && item.of.kind === 'primitive'
            ? {
                ...item,
                of: { ...item.of, operations: { ...item.of.operations, monitors } },
              }
            : item,
        );
        return { ...whole, resources };
      },
    }).start();
    const { instances = [] } = cluster.status(0)?.facts ?? {};
    const primary = instances.find(({ role }) => role === 'promoted') ?? expect.fail('no primary');
    const actions = failOnce(
      cluster.ownerOf(primary.instance),
      ({ instance }) => instance === primary.instance,
    );
    cluster.run(4000);
    expect(actions).toContain('demote');
    expect(actions).not.toContain('stop');
  });
});
