import { describe, expect, test } from 'vitest';
import { Names } from '../../../../src/core/scheduler/live/names.ts';
import { type StatusPart, statusPart } from '../../../../src/core/scheduler/live/status-part.ts';
import { readSituation } from '../../../../src/core/scheduler/situation.ts';
import { type ClusterConfig, defaultNode } from '../../../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Snapshot } from '../../../../src/model/plan.ts';
import { primitiveConfig } from '../script.ts';
import { type Known, knownCluster } from './known-cluster.ts';

function told(snapshot: Snapshot, held: readonly number[] = []): StatusPart {
  const situation = readSituation(snapshot);
  return statusPart({
    situation,
    names: new Names(situation),
    tickets: [],
    kept: undefined,
    moves: [],
    held: new Set(held),
    nodes: [],
  });
}

function web(
  known: Readonly<Record<string, Known>>,
  config: Partial<ClusterConfig> = {},
): Snapshot {
  const resources = [primitiveConfig('web', ['stickiness=7'])];
  return knownCluster({ resources, ...config }, known);
}

/** What the policy knows of the instances on a node, without what does not apply. */
function knownOn(part: StatusPart, node: string): readonly unknown[] {
  const known = part.states.find((item) => item.name === node)?.instances ?? [];
  return known.map(({ resource, ...facts }) =>
    Object.fromEntries(Object.entries(facts).filter(([, fact]) => fact !== undefined && fact)),
  );
}

describe('what the policy knows of instances', () => {
  test('only what runs is mentioned', () => {
    const part = told(web({ 'web@alpha': {}, 'web@bravo': { stoppedBy: 3 } }));
    expect(knownOn(part, 'alpha')).toEqual([{ role: 'started' }]);
    expect(knownOn(part, 'bravo')).toEqual([]);
  });

  test('a failed one says which operation failed', () => {
    const part = told(web({ 'web@alpha': { failed: 'monitor' } }));
    const failed = { task: 'monitor', intervalMs: 10_000 };
    expect(knownOn(part, 'alpha')).toEqual([{ role: 'started', failed }]);
  });

  test('changed parameters are reloaded, but not by what has failed to start', () => {
    const reloads = [instanceId('web')];
    const running = told({ ...web({ 'web@alpha': {} }), reloads });
    expect(knownOn(running, 'alpha')).toEqual([{ role: 'started', mustReload: true }]);
    const failing = told({ ...web({ 'web@alpha': { failed: 'start' } }), reloads });
    const failed = { task: 'start', intervalMs: 0 };
    expect(knownOn(failing, 'alpha')).toEqual([{ role: 'started', failed }]);
  });

  test('a demotion that failed leaves nothing promoted', () => {
    const part = told(web({ 'web@alpha': { promoted: true, failed: 'demote' } }));
    const failed = { task: 'demote', intervalMs: 0 };
    expect(knownOn(part, 'alpha')).toEqual([{ role: 'started', failed }]);
  });

  test('what is being stopped, and what has a new definition, must be stopped', () => {
    const stopping = told(web({ 'web@alpha': { order: 'stop' } }));
    expect(knownOn(stopping, 'alpha')).toEqual([{ role: 'started', mustStop: true }]);
    const changed = { ...web({ 'web@alpha': {} }), changed: [instanceId('web')] };
    expect(knownOn(told(changed), 'alpha')).toEqual([{ role: 'started', mustStop: true }]);
  });

  test('a live migration is under way until the other node has taken over', () => {
    const given = { 'web@alpha': { migratedTo: 'bravo' } };
    expect(knownOn(told(web(given)), 'alpha')).toEqual([{ role: 'started', mustStop: true }]);
    const leaving = told(web({ ...given, 'web@bravo': { arrivingFrom: 'alpha' } }));
    expect(knownOn(leaving, 'alpha')).toEqual([{ role: 'started', migratesTo: 'bravo' }]);
    const arrived = told(web({ 'web@alpha': { migratedTo: 'bravo' }, 'web@bravo': {} }));
    expect(knownOn(arrived, 'alpha')).toEqual([{ role: 'stopped', migratesTo: 'bravo' }]);
    expect(knownOn(arrived, 'bravo')).toEqual([{ role: 'started' }]);
  });

  test('what runs twice is mentioned in one place', () => {
    const part = told(web({ 'web@alpha': {}, 'web@bravo': {} }));
    expect([...knownOn(part, 'alpha'), ...knownOn(part, 'bravo')]).toEqual([{ role: 'started' }]);
  });
});

describe('places that no rule names', () => {
  const wishesOf = (part: StatusPart): readonly unknown[] =>
    part.wishes.map(({ resource, node, score }) => `${resource} ${node} ${score}`);

  test('a start under way, and the last place of what runs nowhere, count as its stickiness', () => {
    expect(wishesOf(told(web({ 'web@bravo': { order: 'start' } })))).toEqual(['web bravo 7']);
    expect(wishesOf(told(web({ 'web@bravo': { stoppedBy: 3 } })))).toEqual(['web bravo 7']);
  });

  test('what runs in one place needs no wish, unless it is held there', () => {
    const snapshot = web({ 'web@alpha': {} });
    expect(wishesOf(told(snapshot))).toEqual([]);
    expect(wishesOf(told(snapshot, [0]))).toEqual(['web alpha 999999']);
  });

  test('a move by hand is a wish without bounds', () => {
    const situation = readSituation(web({ 'web@alpha': {} }));
    const unit = situation.spans.get(resourceId('web'))?.unit;
    if (unit === undefined) throw new Error('no web');
    const wish = { kind: 'move', id: 1, resource: resourceId('web'), to: nodeId('bravo') } as const;
    const names = new Names(situation);
    const rest = { tickets: [], kept: undefined, held: new Set<number>(), nodes: [] };
    const moves = [{ kind: 'granted', wish, unit, node: 1 }] as const;
    const part = statusPart({ situation, names, moves, ...rest });
    expect(wishesOf(part)).toEqual(['web bravo 1000000']);
    expect(part.wishes[0]?.reason.rule).toBe('moved-by-hand');
  });
});

test('a node says why it takes nothing', () => {
  const nodes = { [nodeId('bravo')]: { ...defaultNode, standby: true } };
  const part = told(web({}, { nodes }));
  expect(part.nodes.map(({ refusal }) => refusal?.rule)).toEqual([
    undefined,
    'node-standby',
    undefined,
  ]);
  expect(part.states.find(({ name }) => name === 'bravo')?.attributes.standby).toBe('on');
});
