import { beforeEach, expect, test } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type HealthNews, incidentOf } from '../../../src/model/health/health-status.ts';
import { instanceId, type NodeId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta } from '../../core/store/store-world.ts';
import { ServicesWorld, shop } from '../services/state/services-world.ts';

const instance = instanceId('app:0');
const verdict = { step: 'restart', text: 'no answer', askedBy: [alpha], isOutside: false } as const;

let world: ServicesWorld;
let restart: HealthNews;
beforeEach(() => {
  world = new ServicesWorld(shop.replace('{ of: app }', '{ of: app, health: 8080 }'));
  const assignment = world.start(instance, alpha) ?? 0;
  world.start(instanceId('app:1'), beta);
  restart = { kind: 'down', isCopy: true, follows: 0, verdict, instance, assignment, stop: {} };
});

function report(
  news: HealthNews,
  node: NodeId = alpha,
  configVersion = world.state.configVersion,
): void {
  world.apply({
    kind: 'health',
    node,
    incarnation: world.incarnation(node),
    configVersion,
    resource: resourceId('apps'),
    news,
  });
}

test('a restart fails the instance, and does not count for the limits of failures', () => {
  report(restart);
  expect(world.state.instance(instance, alpha)?.failed).toMatchObject({ reason: 'no answer' });
  expect(world.state.facts().failures).toEqual([]);
});

test('a verdict that is repeated, or about another start or configuration, changes nothing', () => {
  report(restart, alpha, world.state.configVersion - 1);
  expect(world.state.facts().health).toBeUndefined();
  report(restart);
  world.answer(world.order('stop', instance, alpha));
  world.answer(world.order('start', instance, alpha));
  const { lastEvent } = world.state;
  const follows = incidentOf(world.state.facts().health?.[0], alpha)?.index ?? 0;
  report(restart);
  report({ ...restart, follows } as HealthNews);
  expect(world.state.lastEvent).toBe(lastEvent);
});

test('a snapshot keeps incidents, and has no such key without them', () => {
  expect(JSON.parse(world.state.snapshot())).not.toHaveProperty('health');
  report(restart);
  const restored = ClusterState.restore(world.state.snapshot());
  expect(incidentOf(restored.facts().health?.[0], alpha)?.restartedOn).toEqual([alpha]);
});

test('a copy leaves the list of services if its check has passed before, and another copy answers', () => {
  const fail = (node: NodeId): void =>
    report(
      {
        kind: 'sighting',
        isOwn: true,
        sighting: { node, vantage: 'own', run: 1, result: 'failed', text: 'refused' },
      },
      node,
    );
  fail(alpha);
  expect(world.linesOf('app')).toEqual(['alpha passing', 'beta passing']);
  report({ kind: 'passed', vantage: 'own' });
  expect(world.linesOf('app')).toEqual([
    'alpha critical: app:0 does not answer: refused',
    'beta passing',
  ]);
  fail(beta);
  expect(world.linesOf('app')).toEqual(['alpha passing', 'beta passing']);
});
