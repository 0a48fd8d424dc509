import { describe, expect, test } from 'vitest';
import { consider } from '../../../../src/core/scheduler/live/consider.ts';
import type { Verdict } from '../../../../src/core/scheduler/live/verdict.ts';
import { type ClusterConfig, defaultMeta, type Rule } from '../../../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Snapshot } from '../../../../src/model/plan.ts';
import { primitiveConfig, Script } from '../script.ts';
import { type Known, knownCluster } from './known-cluster.ts';

/** Everything has been looked for everywhere: what is not told runs nowhere. */
function judged(
  config: Partial<ClusterConfig>,
  known: Readonly<Record<string, Known>>,
  change: Partial<Snapshot> = {},
): (id: string) => Verdict {
  const { situation, verdicts } = consider({ ...knownCluster(config, known), ...change });
  return (id) => {
    const index = situation.instances.find((instance) => instance.id === id)?.index ?? -1;
    const verdict = verdicts[index];
    if (verdict === undefined) throw new Error(`no verdict for ${id}`);
    return verdict;
  };
}

const order: Rule = {
  kind: 'order',
  id: 'first-db',
  first: resourceId('db'),
  then: resourceId('web'),
  strength: 'mandatory',
  symmetrical: true,
};
const pair = [primitiveConfig('db'), primitiveConfig('web')];

describe('what shall become of an instance', () => {
  test('what could not be stopped is held where it is, and frozen', () => {
    const verdict = judged({ resources: pair }, { 'web@bravo': { blocked: true } })('web');
    expect(verdict).toMatchObject({ node: 1, frozen: { rule: 'blocked', instance: 'web' } });
  });

  test('what nobody may manage is frozen where it runs', () => {
    const resources = [primitiveConfig('web', ['unmanaged'])];
    const verdict = judged({ resources }, { 'web@charlie': {} })('web');
    expect(verdict).toMatchObject({ node: 2, frozen: { rule: 'unmanaged' } });
  });

  test('what is not to run has no node, and says by whom', () => {
    const verdict = judged({ resources: [primitiveConfig('web', ['stopped'])] }, {})('web');
    expect(verdict).toMatchObject({ node: undefined, reason: { rule: 'intended-stop' } });
  });

  test('a failed one restarts in place for its failure, a changed one for its definition', () => {
    const known: Known = { failed: 'monitor' };
    const failed = judged({ resources: pair }, { 'web@alpha': known })('web');
    expect(failed).toMatchObject({ node: 0, restart: { rule: 'failed', action: 'monitor' } });
    const changed = [instanceId('web')];
    const verdict = judged({ resources: pair }, { 'web@alpha': {} }, { changed })('web');
    expect(verdict).toMatchObject({ node: 0, restart: { rule: 'config-changed' } });
  });

  test('a restart that somebody asked for is one only for what was started before', () => {
    const wish = { kind: 'restart', id: 1, resource: resourceId('web'), afterOrder: 1 } as const;
    const ask = (afterOrder: number): Verdict => {
      const wishes = [{ ...wish, afterOrder }];
      return judged({ resources: pair }, { 'web@alpha': {} }, { wishes })('web');
    };
    expect(ask(1).restart).toMatchObject({ rule: 'restart-asked' });
    expect(ask(0).restart).toBeUndefined();
  });

  test('the restart of what it needs forces its own, by the rule that says so', () => {
    const known = { 'db@alpha': { failed: 'monitor' }, 'web@bravo': {} } as const;
    const verdict = judged({ resources: pair, rules: [order] }, known)('web');
    expect(verdict).toMatchObject({ node: 1, restart: { rule: 'order', id: 'first-db' } });
  });

  test('without what it needs it has no node', () => {
    const resources = [primitiveConfig('db', ['stopped']), primitiveConfig('web')];
    const verdict = judged({ resources, rules: [order] }, { 'web@bravo': {} })('web');
    expect(verdict).toMatchObject({ node: undefined, reason: { rule: 'order', id: 'first-db' } });
  });

  test('what it needs could not be stopped: its start waits for that, what runs goes on', () => {
    const config = { resources: pair, rules: [order] };
    const start = judged(config, { 'db@alpha': { blocked: true } })('web');
    expect(start.waitsFor).toMatchObject({ rule: 'blocked', instance: 'db' });
    const runs = judged(config, { 'db@alpha': { blocked: true }, 'web@bravo': {} })('web');
    expect(runs).toMatchObject({ node: 1, waitsFor: undefined, restart: undefined });
  });
});

describe('why it is where it is', () => {
  test('a member of a group goes where the group goes, for the same cause', () => {
    const group = {
      kind: 'group' as const,
      id: resourceId('site'),
      members: [primitiveConfig('ip'), primitiveConfig('web')],
      meta: defaultMeta,
    };
    const score = 100;
    const home: Rule = {
      kind: 'location',
      id: 'home',
      resource: resourceId('site'),
      node: nodeId('charlie'),
      score,
    };
    const everywhere = ['alpha', 'bravo', 'charlie'].flatMap((node) =>
      ['ip', 'web'].map((id): [string, Known] => [`${id}@${node}`, { stoppedBy: 1 }]),
    );
    const verdict = judged({ resources: [group], rules: [home] }, Object.fromEntries(everywhere));
    expect(verdict('ip')).toMatchObject({ node: 2 });
    expect(verdict('web').reason).toEqual(verdict('ip').reason);
  });

  test('what ran on a lost node names its loss', () => {
    const resources = [primitiveConfig('web')];
    const snapshot = knownCluster({ resources }, { 'web@alpha': {} });
    const members = snapshot.status.members.map((member) =>
      member.node === 'alpha' ? { ...member, presence: 'lost' as const } : member,
    );
    const status = { ...snapshot.status, members };
    const verdict = judged({ resources }, {}, { ...snapshot, status })('web');
    expect(verdict).toMatchObject({ node: 1, reason: { rule: 'node-lost', node: 'alpha' } });
  });
});

test('says why a copy is not promoted by the name that it has in the cluster', () => {
  const script = new Script();
  script.run(
    [
      'nodes alpha bravo charlie',
      'node alpha standby',
      'primitive db',
      'clone dbs db max=2 promotable',
      'settle',
    ].join('\n'),
  );
  const named = script.world
    .plan()
    .assignments.flatMap(({ instance, notPromoted: why }) =>
      why?.rule === 'not-promotable' ? [[instance, why.instance]] : [],
    );
  expect(named).toEqual([
    ['db:1', 'db:1'],
    ['db:2', 'db:2'],
  ]);
});
