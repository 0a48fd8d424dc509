import { beforeEach, describe, expect, it } from 'vitest';
import type { AttributeChange } from '../../src/client/stored-attribute.ts';
import { PendingProposals } from '../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../src/core/node/work/attributes.ts';
import { nodeId } from '../../src/model/ids.ts';
import { setConfirmed } from '../../src/stand-in/confirmed-attribute.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha, beta } from '../core/store/store-world.ts';

const failed: AttributeChange = { node: undefined, name: 'srHook', value: 'SFAIL', scope: 'kept' };

let fake: FakeContext;
let proposals: PendingProposals;
let attributes: Attributes;

function startAgent(): void {
  proposals = new PendingProposals();
  attributes = new Attributes(proposals);
}

function commit(): void {
  for (const command of proposals.due(fake.now)) fake.world.apply(command);
  proposals.settle(fake.world.state);
}

function idle(): void {}

beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha, beta);
  startAgent();
});

/** One event happens in each pause, and the time is up after the last. Resolves with the number of pauses. */
async function set(change: AttributeChange, ...events: readonly (() => void)[]): Promise<number> {
  let pauses = 0;
  const pause = (): Promise<boolean> => {
    events[pauses]?.();
    pauses += 1;
    return Promise.resolve(pauses <= events.length);
  };
  const setAttribute = async ({ node, ...what }: AttributeChange): Promise<unknown> => {
    const common = { kind: 'set-attribute', by: 'hook', ...what } as const;
    const id = node === undefined ? undefined : nodeId(node);
    return attributes.set({ ...common, node: id }, fake.context);
  };
  const local = () => Promise.resolve(attributes.report(fake.context));
  await setConfirmed(change, { local, setAttribute }, { pause });
  return pauses;
}

describe('an attribute that a program outside the cluster sets', () => {
  it.each<AttributeChange>([
    failed,
    { ...failed, node: 'beta' },
    { ...failed, node: 'beta', scope: 'incarnation' },
  ])('is confirmed only when the log has it: %j', async (change) => {
    expect(await set(change, idle, commit, idle)).toBe(2);
    expect(await set({ ...change, value: undefined }, idle, commit, idle)).toBe(2);
  });

  it('is an error if the log does not take it in time', async () => {
    await expect(set(failed, idle, idle)).rejects.toMatchObject({ code: 124 });
  });

  it('is not confirmed by the old state of a node without quorum', async () => {
    await set(failed, commit);
    fake.leader = undefined;
    await expect(set(failed, idle)).rejects.toMatchObject({ code: 124 });
  });

  it('is set again after a restart of the agent', async () => {
    await set(failed, startAgent, commit);
    expect(fake.world.state.kept(undefined)).toEqual({ srHook: 'SFAIL' });
  });

  it.each([
    ['beta', 'standby', 'holdfast node standby beta'],
    ['beta', 'terminate', 'holdfast fence beta'],
    [undefined, 'maintenance-mode', 'holdfast maintenance on'],
  ])('is refused if it is an order in Pacemaker: %s %s', async (node, name, advice) => {
    await expect(set({ ...failed, node, name }, commit)).rejects.toThrow(advice);
    expect(proposals.due(fake.now)).toEqual([]);
  });
});
