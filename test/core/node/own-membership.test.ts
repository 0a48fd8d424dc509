import { beforeEach, describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { OwnMembership } from '../../../src/core/node/members/own-membership.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const noFormerJoins = { isOnDisk: (): boolean => false, areApplied: (): boolean => true };

let fake: FakeContext;
let proposals: PendingProposals;
let membership: OwnMembership;
beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(beta);
  fake.world.apply({ kind: 'add-node', node: alpha, addresses: [], tokenId: undefined });
  proposals = new PendingProposals();
  membership = new OwnMembership({ addresses: [] }, proposals, noFormerJoins, {
    hasAnswered: true,
  });
});

const putDown = { kind: 'put-down' };

/** A node that is a member by what its heart holds. */
function joined(): number {
  fake.world.join(alpha);
  const incarnation = fake.world.incarnation(alpha);
  membership.heartHello(incarnation, fake.context);
  expect(membership.incarnation).toBe(incarnation);
  return incarnation;
}

describe('a node that comes', () => {
  it('puts everything down before it asks to join, and works once the log says so', () => {
    membership.heartHello(0, fake.context);
    expect(fake.toldHeart).toEqual([putDown]);
    expect(proposals.has('join 0')).toBe(false);
    membership.allDown(0, fake.context);
    expect(proposals.has('join 0')).toBe(true);
    fake.world.join(alpha);
    membership.advance(fake.context);
    expect(membership.incarnation).toBe(fake.world.incarnation(alpha));
  });

  it('asks to join only once it and a majority of the voters hear each other', () => {
    fake.heardBy.clear();
    membership.heartHello(0, fake.context);
    membership.allDown(0, fake.context);
    expect(proposals.has('join 0')).toBe(false);
    fake.heardBy.add(alpha);
    membership.advance(fake.context);
    expect(proposals.has('join 0')).toBe(true);
  });

  it('goes on under the incarnation that its heart holds, if the log still says so', () => {
    joined();
    expect(fake.toldHeart).toEqual([]);
  });

  it('waits for its log before it judges an incarnation that the log does not know yet', () => {
    membership.heartHello(fake.state.index + 10, fake.context);
    expect(fake.toldHeart).toEqual([]);
    expect(membership.incarnation).toBe(0);
    expect(fake.appended).toEqual([]);
  });

  it('continues its log as the leader where the log ends before the join that the heart remembers', () => {
    fake.lastIndex = fake.state.index;
    membership.heartHello(fake.state.index + 1, fake.context);
    expect(fake.toldHeart).toEqual([]);
    expect(fake.appended).toMatchObject([{ kind: 'program', node: alpha }]);
  });

  it('joins again where a crash has torn its join off the log while the heart remembers it', () => {
    const incarnation = fake.state.index; // Another entry has this index now.
    membership.heartHello(incarnation, fake.context);
    expect(fake.toldHeart).toEqual([putDown]);
    membership.allDown(incarnation, fake.context);
    expect(proposals.has('join 0')).toBe(true);
  });

  it('tells a new heart nothing of an incarnation that ended with the power', () => {
    fake.world.join(alpha);
    membership.heartHello(0, fake.context);
    expect(membership.facts(fake.context).map((fact) => fact.node)).toEqual([beta]);
  });
});

describe('a node that was lost', () => {
  it('puts everything down and joins again', () => {
    const incarnation = joined();
    fake.world.apply({ kind: 'lost', node: alpha, incarnation });
    membership.advance(fake.context);
    expect(membership.incarnation).toBe(0);
    expect(fake.toldHeart).toEqual([putDown]);
  });

  it('waits longer and longer before it joins again while joins do not last', () => {
    let incarnation = 0;
    const waits: number[] = [];
    membership.heartHello(0, fake.context);
    for (let turn = 0; turn < 9; turn += 1) {
      membership.allDown(incarnation, fake.context);
      const began = Number(fake.now);
      while (!proposals.has(`join ${incarnation}`)) {
        fake.now = instant(Number(fake.now) + 500);
        membership.advance(fake.context);
      }
      waits.push(Number(fake.now) - began);
      fake.world.join(alpha);
      incarnation = fake.world.incarnation(alpha);
      membership.advance(fake.context);
      fake.world.apply({ kind: 'lost', node: alpha, incarnation });
      membership.advance(fake.context);
    }
    expect(waits).toEqual([0, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000]);
  });

  it('takes only the end of its own incarnation as the answer, not one that came before', () => {
    const incarnation = joined();
    fake.world.apply({ kind: 'lost', node: alpha, incarnation });
    membership.advance(fake.context);
    membership.allDown(incarnation - 1, fake.context);
    expect(proposals.has(`join ${incarnation}`)).toBe(false);
    membership.allDown(incarnation, fake.context);
    expect(proposals.has(`join ${incarnation}`)).toBe(true);
  });

  it('hears nothing from an end that nobody asked for', () => {
    const incarnation = joined();
    membership.allDown(incarnation, fake.context);
    expect(membership.incarnation).toBe(incarnation);
  });
});

describe('a node that leaves', () => {
  it('waits until what it ran is elsewhere, puts the rest down, and ends', () => {
    fake.world.join(gamma);
    const incarnation = joined();
    fake.world.start(instanceId('web'), alpha);
    membership.leave(fake.context);
    expect(proposals.has(`leaving ${incarnation}`)).toBe(true);
    fake.world.apply({ kind: 'leaving', node: alpha, incarnation, on: true });
    membership.advance(fake.context);
    expect(fake.toldHeart).toEqual([]);
    fake.world.answer(fake.world.order('stop', instanceId('web'), alpha));
    membership.advance(fake.context);
    expect(fake.toldHeart).toEqual([putDown]);
    membership.allDown(incarnation, fake.context);
    expect(proposals.has(`leave ${incarnation}`)).toBe(true);
    fake.world.apply({ kind: 'leave', node: alpha, incarnation });
    membership.advance(fake.context);
    expect(membership.hasLeft).toBe(true);
    expect(fake.effects).toContainEqual({ kind: 'end', reason: 'this node has left the cluster' });
  });
});

describe('a node of a cluster that is stopped', () => {
  const stop = { kind: 'halt', on: true, until: 'boot', by: 'root' } as const;

  function stopAll(): void {
    const incarnation = joined();
    fake.world.apply(stop);
    fake.world.apply({ kind: 'leave', node: beta, incarnation: fake.world.incarnation(beta) });
    membership.advance(fake.context);
    membership.allDown(incarnation, fake.context);
    fake.world.apply({ kind: 'leave', node: alpha, incarnation });
    membership.advance(fake.context);
  }

  it('leaves with the others, and joins by itself when the cluster is started', () => {
    stopAll();
    expect(fake.effects).toContainEqual({ kind: 'note', note: { kind: 'halted' } });
    fake.world.apply({ ...stop, on: false });
    membership.advance(fake.context);
    expect(proposals.has(`join ${fake.world.incarnation(alpha)}`)).toBe(true);
  });

  it.each([
    ['waits when its agent has only been restarted', true, 'boot', false],
    ['starts the cluster when it has booted', false, 'boot', true],
    ['waits after a boot too, where only the order counts', false, 'start', false],
  ] as const)('%s', (_what, sawHalt, until, joins) => {
    stopAll();
    fake.world.apply({ ...stop, until });
    const incarnation = fake.world.incarnation(alpha);
    proposals = new PendingProposals();
    membership = new OwnMembership(
      { addresses: [] },
      proposals,
      noFormerJoins,
      { hasAnswered: true },
      { sawHalt },
    );
    membership.heartHello(0, fake.context);
    membership.allDown(incarnation, fake.context);
    expect(proposals.has(`join ${incarnation}`)).toBe(joins);
  });
});
