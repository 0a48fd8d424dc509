import './with-counter.ts';
import { beforeEach, describe, expect, it } from 'vitest';
import { instant } from '../../src/base/instant.ts';
import { Decisions } from '../../src/core/node/leader/leadership.ts';
import { sectionRefusal } from '../../src/core/node/leader/section-controller.ts';
import { AppliedLog } from '../../src/core/node/log/applied-log.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { Command } from '../../src/model/command.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { registry } from '../../src/sections/registry.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha } from '../core/store/store-world.ts';
import { counter } from './counter/counter.ts';

let fake: FakeContext;
beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha);
});

function add(amount: number): Command {
  const command = { kind: 'add', amount, secret: 'hunter2' };
  return { kind: 'section', section: 'counter', command, by: 'ann', atMs: 1 };
}

/** Applies a command as the leader does. Whether the scheduler makes a plan after it. */
function makesPlan(decisions: Decisions, command: Command): boolean {
  decisions.stop();
  fake.world.apply(command);
  decisions.applied(fake.state.index, command, fake.context);
  decisions.advance(fake.context);
  return decisions.deadline() !== undefined;
}

describe('a write to a section', () => {
  it('does not make the scheduler run, nor the node look at its duties again', () => {
    const decisions = new Decisions();
    // Otherwise the orders of the plan would be waited for.
    fake.takes = false;
    const refresh = { kind: 'refresh', resource: undefined, node: undefined, by: 'ann' } as const;
    expect(makesPlan(decisions, { ...refresh, atMs: 1 })).toBe(true);
    const { changed } = fake.state;
    expect(makesPlan(decisions, add(1))).toBe(false);
    expect(fake.state.changed).toBe(changed);
    expect(fake.state.facts().index).toBe(changed + 1);
  });

  it('is refused with the way out until all nodes understand it', () => {
    fake.world.apply({ kind: 'program', node: alpha, version: '2', level: FEATURE_LEVEL });
    expect(sectionRefusal('counter', fake.context)).toMatchObject({
      code: 'unavailable',
      message: `section counter needs feature level ${FEATURE_LEVEL}, and the cluster has level 1`,
      hint: 'upgrade all nodes, then: holdfast cluster upgrade --finish',
    });
    fake.world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'ann' });
    expect(sectionRefusal('counter', fake.context)).toBeUndefined();
    // An older leader would not know what to do with these.
    for (const name of ['nothing', 'alerts']) {
      expect(sectionRefusal(name, fake.context)).toMatchObject({ code: 'not-found' });
    }
  });

  it('is in no image of the state', () => {
    fake.world.apply(add(1));
    expect(JSON.stringify(fake.state.image())).not.toMatch(/hunter2|counter/);
  });
});

describe('the snapshot of a section', () => {
  it('is made bit by bit, of the state at its beginning', () => {
    for (let amount = 0; amount < 1000; amount += 1) fake.world.apply(add(amount));
    const before = fake.state.snapshot();
    const text = fake.state.beginSnapshot();
    const { index } = fake.state;
    let made: string | undefined;
    let steps = 0;
    for (; made === undefined; steps += 1) {
      made = text.advance(5000);
      fake.world.apply(add(1));
    }
    expect(steps).toBeGreaterThan(4);
    expect([text.index, made]).toEqual([index, before]);
    const restored = ClusterState.restore(made);
    expect(restored.sections.of(counter).sum).toBe(499_500);
    expect(restored.snapshot()).toBe(made);
  });

  it('leaves the agent time for other work, and reaches Raft when it is complete', () => {
    const log = new AppliedLog(undefined);
    for (let index = 1; index <= 2000; index += 1) {
      const command = { ...add(1), command: { kind: 'add', amount: 1, secret: 'x'.repeat(2000) } };
      log.apply({ kind: 'command', index, term: 1, command });
    }
    let now = instant(0);
    const steps = [log.dueSnapshot(now)];
    while (steps.at(-1) === undefined) {
      const next = log.deadline();
      expect(next).toBeGreaterThan(now);
      now = next ?? now;
      steps.push(log.dueSnapshot(now));
    }
    expect(steps.length).toBeGreaterThan(3);
    expect(steps.at(-1)).toMatchObject({ kind: 'snapshot', index: 2000 });
    expect(log.deadline()).toBeUndefined();
  });

  it('has no trace of a section that nobody has used', () => {
    expect(fake.state.snapshot()).not.toContain('counter');
  });
});

it('every section has its own name, and a feature level that this program knows', () => {
  const names = registry.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  for (const { name, level } of registry) {
    expect(name).toMatch(/^[a-z]+$/);
    expect(level).toBeLessThanOrEqual(FEATURE_LEVEL);
  }
});
