import { describe, expect, test } from 'vitest';
import { placementsOf } from '../../../src/core/scheduler/explain-placement.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import type { ClusterConfig, ResourceConfig } from '../../../src/model/config.ts';
import { INFINITY_SCORE } from '../../../src/model/config.ts';
import { isExclusive, nodeId, primitiveOf, type ResourceId } from '../../../src/model/ids.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { reasonText } from '../../../src/model/reason-text.ts';
import {
  allPrimitives,
  primitivesOf,
  resourceById,
  resourceContains,
} from '../../../src/model/resources/resources.ts';
import { fc, runs } from '../../properties.ts';
import { happen, heal, newWorld } from './happen.ts';
import { configs, happenings, nodeNames } from './random-cluster.ts';
import type { World } from './world.ts';

const cases = runs(60);

/** What must be true of every plan, whatever happened before. */
function checkPlan(world: World, plan: Plan): void {
  const { config } = world;
  const ids = plan.actions.map((action) => action.id);
  expect(new Set(ids).size).toBe(ids.length);
  for (const [index, action] of plan.actions.entries()) {
    expect(reasonText(action.reason)).not.toBe('');
    for (const before of action.after) {
      expect(ids.indexOf(before), `${action.id} after ${before}`).toBeLessThan(index);
    }
    if (action.action === 'start' && !action.inFlight) {
      expect(world.state.member(action.node)?.presence).toBe('joined');
    }
  }
  for (const assignment of plan.assignments) {
    expect(reasonText(assignment.reason)).not.toBe('');
    const { node, resource, instance } = assignment;
    if (node === undefined) continue;
    const starts = plan.actions.some((action) => action.id === `start ${instance} on ${node}`);
    for (const rule of config.rules) {
      if (rule.kind !== 'location' || rule.score > -INFINITY_SCORE || rule.node !== node) continue;
      const isMeant =
        rule.resource === resource || resourceContains(config, rule.resource, resource);
      // What is blocked where it must not be stays: nobody can move it, and its fellows stay beside it.
      const isHeld = world.state.facts().instances.some((item) => item.blocked !== undefined);
      if (!isHeld) expect(isMeant && starts, `${instance} on ${node}`).toBe(false);
    }
  }
  checkGroups(world, plan);
}

/** Members are together, and none runs without those before it. */
function checkGroups(world: World, plan: Plan): void {
  for (const resource of world.config.resources) {
    if (resource.kind !== 'group') continue;
    const nodes = primitivesOf(resource).map(
      (member) => plan.assignments.find((item) => item.resource === member.id)?.node,
    );
    const isHeld = world.state
      .facts()
      .instances.some(
        (item) =>
          item.blocked !== undefined &&
          resourceContains(world.config, resource.id, primitiveOf(item.instance)),
      );
    if (isHeld) continue;
    expect(new Set(nodes.filter((node) => node !== undefined)).size).toBeLessThan(2);
    const firstGap = nodes.indexOf(undefined);
    if (firstGap >= 0) expect(nodes.slice(firstGap).every((node) => node === undefined)).toBe(true);
  }
}

/** At rest every absolute rule holds: together, apart, and nothing without what comes before it. */
function checkRules(config: ClusterConfig, plan: Plan): void {
  const topOf = (id: ResourceId): ResourceConfig | undefined =>
    config.resources.find((item) => item.id === id || resourceContains(config, item.id, id));
  const nodesOf = (id: ResourceId, end: 'first' | 'last'): readonly string[] => {
    const resource = resourceById(config, id);
    const primitives = resource === undefined ? [] : primitivesOf(resource);
    const primitive = primitives.at(end === 'first' ? 0 : -1);
    return plan.assignments.flatMap((item) =>
      item.resource === primitive?.id && item.node !== undefined ? [item.node] : [],
    );
  };
  for (const rule of config.rules) {
    if (rule.kind !== 'order' && rule.kind !== 'colocation') continue;
    const [one, other] =
      rule.kind === 'order' ? [rule.then, rule.first] : [rule.dependent, rule.primary];
    if (topOf(one) === topOf(other)) continue;
    const needing = nodesOf(one, 'first');
    const needed = nodesOf(other, 'last');
    if (rule.kind === 'order') {
      const top = topOf(one);
      // Copies that interleave follow the copy on their own node, and one way only where there is one.
      const isFree = !rule.symmetrical && top?.kind === 'clone' && top.interleave;
      const isBound = rule.strength === 'mandatory' && needing.length > 0 && !isFree;
      if (isBound) expect(needed.length, rule.id).toBeGreaterThan(0);
    } else if (rule.score >= INFINITY_SCORE) {
      for (const node of needing) expect(needed, rule.id).toContain(node);
    } else if (rule.score <= -INFINITY_SCORE) {
      for (const node of nodesOf(other, 'first')) expect(needing, rule.id).not.toContain(node);
    }
  }
}

describe('the scheduler, for any cluster', () => {
  test('comes to rest, and then has nothing to do', () => {
    fc.assert(
      fc.property(configs, (config) => {
        const world = newWorld(config);
        world.settle(100);
        const plan = world.plan();
        expect(plan.actions.filter((action) => action.blockedBy === undefined)).toEqual([]);
        checkPlan(world, plan);
        checkRules(config, plan);
        for (const { instance, node } of plan.assignments) {
          expect(world.placesOf(instance)).toEqual(node === undefined ? [] : [node]);
        }
      }),
      cases,
    );
  });

  test('never starts what may run once on two nodes, whatever happens, and comes to rest after it', () => {
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = newWorld(config);
        for (const item of items) {
          happen(world, item);
          checkPlan(world, world.plan());
        }
        heal(world);
        const plan = world.plan();
        checkPlan(world, plan);
        expect(plan.actions.filter((action) => action.blockedBy === undefined)).toEqual([]);
      }),
      cases,
    );
  });

  test('blames a colocation only for scores that it can cause', () => {
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = newWorld(config);
        for (const item of items) happen(world, item);
        const placements = placementsOf(world.snapshot());
        for (const { id } of allPrimitives(world.config)) {
          const terms = placements(id).flatMap(({ candidates }) =>
            candidates.flatMap((candidate) => candidate.terms ?? []),
          );
          const bans = terms.filter(({ score }) => score <= -INFINITY_SCORE);
          const byOptionalRules = bans.filter(
            ({ reason }) => reason.rule === 'colocation' && Math.abs(reason.score) < INFINITY_SCORE,
          );
          expect(byOptionalRules, id).toEqual([]);
        }
      }),
      cases,
    );
  });

  test('moves nothing when a node comes back, and nothing on nodes that do not matter', () => {
    fc.assert(
      fc.property(configs, fc.nat(3), (config, index) => {
        const free = { ...config, rules: config.rules.filter((rule) => rule.kind === 'order') };
        const world = newWorld(free);
        world.settle(100);
        const node = nodeId(nodeNames[index] ?? 'alpha');
        world.apply({ kind: 'lost', node, incarnation: world.incarnation(node) });
        world.down(node);
        world.settle(100);
        world.join(node);
        const stops = world.settle(100).filter((id) => id.startsWith('stop'));
        // Copies of a clone without interleaving restart what follows all of them.
        const follows = free.resources.some((item) => item.kind === 'clone' && !item.interleave);
        const exclusive = stops.filter((id) => isExclusive(id.split(' ')[1] as never));
        if (!follows) expect(exclusive).toEqual([]);
      }),
      cases,
    );
  });

  test('gives equal plans for equal snapshots, whatever the order of keys, members and facts', () => {
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = newWorld(config);
        for (const item of items) happen(world, item);
        const snapshot = world.snapshot();
        const { status } = snapshot;
        const shuffled = {
          ...reversedKeys(snapshot),
          config: reversedKeys({ ...snapshot.config, nodes: reversedKeys(snapshot.config.nodes) }),
          status: {
            ...status,
            members: status.members.toReversed(),
            instances: status.instances.toReversed().map(reversedKeys),
            failures: status.failures.toReversed(),
          },
        };
        expect(schedule(shuffled)).toEqual(schedule(snapshot));
        expect(JSON.stringify(schedule(shuffled))).toBe(JSON.stringify(schedule(snapshot)));
      }),
      cases,
    );
  });
});

function reversedKeys<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).toReversed()) as T;
}
