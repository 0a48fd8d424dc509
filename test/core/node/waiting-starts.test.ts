import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { WaitingStarts } from '../../../src/core/node/observe/waiting-starts.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { alpha } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

test.each([
  { shutMs: 400, copies: 1 },
  { shutMs: 480, copies: 0 },
  { shutMs: 600, copies: 0 },
])(
  'a start from 450 to 500 ms has $copies local events if the lease has ended briefly at $shutMs ms',
  ({ shutMs, copies }) => {
    const fake = new FakeContext();
    fake.world.join(alpha);
    const web = instanceId('web');
    fake.world.order('probe', web, alpha);
    fake.world.answer(fake.state.nextOrder - 1, 7);
    fake.world.order('start', web, alpha);
    const own = { node: alpha, incarnation: fake.world.incarnation(alpha), atMs: 500 };
    const answer = { status: 'done', exitCode: 0, reason: '', durationMs: 50 } as const;
    const proposals = new PendingProposals();
    const order = fake.state.nextOrder - 1;
    proposals.add('start', { kind: 'result', order, ...own, ...answer }, () => false, instant(500));
    const starts = new WaitingStarts(proposals);
    starts.gateShut(instant(shutMs));
    fake.now = instant(1500);
    expect(starts.newCopies(false, fake.context)).toHaveLength(copies);
  },
);
