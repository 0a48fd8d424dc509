import { describe, expect, it } from 'vitest';
import { addMs, instant } from '../../../src/base/instant.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { Command } from '../../../src/model/command.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { beta } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const now = instant(0);
const { context } = new FakeContext();
const command: Command = { kind: 'leave', node: nodeId('alpha'), incarnation: 1, atMs: 0 };

describe('what a node wants in the log', () => {
  it('is said immediately, and again each second until the log shows it', () => {
    const proposals = new PendingProposals();
    let isThere = false;
    proposals.add('leave', command, () => isThere, now);
    expect(proposals.due(now)).toEqual([command]);
    expect(proposals.due(now)).toEqual([]);
    expect(proposals.deadline(context)).toBe(1000);
    expect(proposals.due(addMs(now, 1000))).toEqual([command]);
    proposals.settle(new ClusterState());
    expect(proposals.has('leave')).toBe(true);
    isThere = true;
    proposals.settle(new ClusterState());
    expect(proposals.deadline(context)).toBeUndefined();
  });

  it('is not repeated while the leader works off what was sent before it', () => {
    const proposals = new PendingProposals();
    proposals.add('first', command, () => true, now);
    proposals.add('second', command, () => false, now);
    proposals.due(now);
    proposals.settle(new ClusterState(), addMs(now, 900));
    expect(proposals.due(addMs(now, 1800))).toEqual([]);
    expect(proposals.due(addMs(now, 1900))).toEqual([command]);
  });

  it('is said again immediately to a new leader', () => {
    const proposals = new PendingProposals();
    proposals.add('leave', command, () => false, now);
    proposals.due(now);
    proposals.roleChanged({ leader: beta }, { now: addMs(now, 10) });
    expect(proposals.due(addMs(now, 10))).toEqual([command]);
  });

  it('is sent again immediately once the broken stream to the leader is back', () => {
    const proposals = new PendingProposals();
    proposals.add('leave', command, () => false, now);
    proposals.due(now);
    proposals.repeat(addMs(now, 10));
    expect(proposals.due(addMs(now, 10))).toEqual([command]);
  });

  it('stays as it was first said', () => {
    const proposals = new PendingProposals();
    proposals.add('leave', command, () => false, now);
    proposals.add('leave', { ...command, incarnation: 2 }, () => true, now);
    proposals.settle(new ClusterState());
    expect(proposals.due(now)).toEqual([command]);
    proposals.drop('leave');
    expect(proposals.has('leave')).toBe(false);
  });
});
