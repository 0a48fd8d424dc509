import { beforeEach, describe, expect, it } from 'vitest';
import { mayStop, whyNotLeave } from '../../../src/core/node/leader/leave-check.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

let fake: FakeContext;
beforeEach(() => {
  fake = new FakeContext();
  for (const node of [alpha, beta, gamma]) fake.world.join(node);
});

function leave(node: NodeId): void {
  fake.world.apply({ kind: 'leave', node, incarnation: fake.world.incarnation(node) });
}

describe('a voter may leave', () => {
  it('where the others have a quorum without it', () => {
    expect(whyNotLeave(fake.context)).toBeUndefined();
  });

  it('not where one that is lost would be half of those that stay', () => {
    fake.heard = [gamma];
    expect(whyNotLeave(fake.context)).toMatchObject({
      code: 'unsafe',
      message: expect.stringContaining('silent or behind: beta'),
    });
  });

  it('not where one of those that stay is heard, and waits for the repair of its log', () => {
    fake.abstaining = [beta];
    expect(whyNotLeave(fake.context)).toMatchObject({ code: 'unsafe' });
  });

  it('where the others have left before it, for its vote is handed on', () => {
    leave(beta);
    fake.heard = [gamma];
    expect(whyNotLeave(fake.context)).toBeUndefined();
  });

  it('where everybody leaves', () => {
    const incarnation = fake.world.incarnation(gamma);
    fake.world.apply({ kind: 'leaving', node: gamma, incarnation, on: true });
    leave(beta);
    fake.heard = [];
    expect(whyNotLeave(fake.context)).toBeUndefined();
  });

  it('where it has no vote, or is the only member', () => {
    fake.heard = [];
    fake.voters = [beta, gamma];
    expect(whyNotLeave(fake.context)).toBeUndefined();
    fake.voters = [alpha];
    leave(beta);
    leave(gamma);
    expect(whyNotLeave(fake.context)).toBeUndefined();
  });
});

describe('the program of a voter that has left may end', () => {
  it('as soon as the others have a quorum without it', () => {
    leave(alpha);
    expect(mayStop(fake.context)).toBe(true);
    fake.heard = [gamma];
    expect(mayStop(fake.context)).toBe(false);
    fake.voters = [beta, gamma];
    expect(mayStop(fake.context)).toBe(true);
  });

  it('when all have left: followers immediately, the leader when it hears none of them any more', () => {
    for (const node of [alpha, beta, gamma]) leave(node);
    fake.heard = [beta];
    expect(mayStop(fake.context)).toBe(false);
    fake.leader = beta;
    expect(mayStop(fake.context)).toBe(true);
    fake.leader = alpha;
    fake.heard = [];
    expect(mayStop(fake.context)).toBe(true);
  });
});
