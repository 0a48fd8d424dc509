import { describe, expect, test } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import type { MemberStatus } from '../../../src/model/status.ts';
import { faultText } from '../../../src/provision/remote/fault.ts';
import { memberFaults, unknownNodeFaults } from '../../../src/provision/remote/member-faults.ts';
import { calm, member } from '../../cli/support/status-fixture.ts';
import { soundFacts } from './facts.ts';

function withBravo(
  state: Partial<MemberStatus>,
  takeover: StatusReport['options']['takeover'],
): StatusReport {
  const { facts, options } = calm();
  const members = [member('alpha'), member('bravo', state), member('charlie')];
  return calm({ facts: { ...facts, members }, options: { ...options, takeover } });
}

function replacing(status: StatusReport): readonly string[] {
  const host = { host: 'spare', node: 'bravo', facts: soundFacts(4) };
  return memberFaults(host, status, 'bravo').map(faultText);
}

describe('a new host takes the place of a node', () => {
  test('not while that node is running or lost', () => {
    expect(replacing(withBravo({}, 'lease'))).toEqual([expect.stringContaining('is running')]);
    expect(replacing(withBravo({ presence: 'lost' }, 'lease'))).toEqual([
      expect.stringContaining('lost and not yet confirmed down'),
    ]);
  });

  test('after the end of its lease, if nothing waits for a fencing', () => {
    expect(replacing(withBravo({ presence: 'down', proof: 'lease' }, 'lease'))).toEqual([]);
  });

  test('with takeover: fencing only when it is confirmed to be off', () => {
    expect(replacing(withBravo({ presence: 'down', proof: 'lease' }, 'fencing'))).toEqual([
      'spare: cannot replace bravo, which is not confirmed to be off; fix: once it is off: holdfast fence confirm bravo',
    ]);
    expect(replacing(withBravo({ presence: 'down', proof: 'confirmed' }, 'fencing'))).toEqual([]);
  });
});

describe('a name to replace that no node has', () => {
  const host = { host: 'spare', node: 'nope', facts: soundFacts(4) };
  const { facts, peers } = calm();
  const pair = calm({
    facts: { ...facts, members: [member('alpha'), member('bravo')] },
    peers: peers.filter(({ node }) => node === 'bravo').map((it) => ({ ...it, heard: false })),
  });

  test('is refused beside a silent partner', () => {
    expect(unknownNodeFaults(host, pair, 'nope')).toMatchObject([
      {
        severity: 'fault',
        text: 'nope is not a node of the cluster, which has alpha and bravo',
        fix: expect.stringContaining('holdfast node replace bravo spare'),
      },
    ]);
    expect(unknownNodeFaults(host, pair, 'bravo')).toEqual([]);
  });

  test('is only a warning where an earlier run may have removed it', () => {
    const alone = calm({ facts: { ...facts, members: [member('alpha')] }, peers: [] });
    expect(unknownNodeFaults(host, alone, 'nope')).toMatchObject([{ severity: 'warning' }]);
    const renamed = { ...host, node: 'bravo' };
    expect(unknownNodeFaults(renamed, pair, 'nope')).toMatchObject([{ severity: 'warning' }]);
  });
});
