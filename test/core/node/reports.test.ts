import { describe, expect, it } from 'vitest';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { Reports } from '../../../src/core/node/work/reports.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const web = instanceId('web');

/** Alpha reports that something else has started `web` there. */
function afterAppearance(
  prepare: (fake: FakeContext) => void,
  level: number = 4,
): readonly unknown[] {
  const fake = new FakeContext();
  fake.world.join(alpha, beta);
  for (const node of [alpha, beta])
    fake.world.apply({ kind: 'program', node, version: '1', level });
  fake.world.apply({ kind: 'raise-level', level, by: 'a test' });
  prepare(fake);
  const proposals = new PendingProposals();
  const incarnation = fake.world.incarnation(alpha);
  new Reports(proposals).appeared(resourceId('web'), incarnation, fake.context);
  return proposals.due(fake.now);
}

describe('a resource that somebody else starts on a node', () => {
  it('is reported, so that the cluster probes it', () => {
    const commands = afterAppearance(({ world }) => {
      world.start(web, beta);
      world.answer(world.order('probe', web, alpha), 7);
    });
    expect(commands).toMatchObject([{ kind: 'found', node: alpha, instance: web }]);
  });

  it('is no news where the cluster has started it, or knows that it runs', () => {
    expect(afterAppearance(({ world }) => world.start(web, alpha))).toEqual([]);
    const isKnown = ({ world }: FakeContext): unknown =>
      world.answer(world.order('probe', web, alpha), 0);
    expect(afterAppearance(isKnown)).toEqual([]);
  });

  it('is not reported while older programs could not read that', () => {
    const isAbsent = ({ world }: FakeContext): unknown =>
      world.answer(world.order('probe', web, alpha), 7);
    expect(afterAppearance(isAbsent, 3)).toEqual([]);
  });
});
