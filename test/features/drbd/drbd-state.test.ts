import { describe, expect, test } from 'vitest';
import { drbdStateIn } from '../../../src/features/drbd/cli/drbd-state.ts';
import { nodeId } from '../../../src/model/ids.ts';

const nodes = ['alpha', 'bravo', 'charlie'].map(nodeId);

function device(disk: string, volume = 0): string {
  return `exists device name:r0 volume:${volume} minor:${volume} disk:${disk}`;
}

function peer(host: string, disk: string, volume = 0): string {
  return `exists peer-device name:r0 peer-node-id:1 conn-name:${host} volume:${volume} replication:Established peer-disk:${disk}`;
}

const good = device('UpToDate');

describe('the state of a resource by drbdsetup events2', () => {
  test.each([
    ['all peers are current', [good, peer('bravo', 'UpToDate')], true, undefined],
    ['the same in 8.4', [good, peer('peer', 'UpToDate')], true, undefined],
    ['the peer is lost', [good, peer('bravo', 'DUnknown')], true, []],
    ['it is being synchronized', [good, peer('bravo', 'Inconsistent')], true, []],
    ['no peer is configured', [good], true, []],
    [
      'one of two peers is lost',
      [good, peer('bravo', 'Outdated'), peer('Charlie.example.org', 'UpToDate')],
      true,
      ['charlie'],
    ],
    [
      'one of two volumes is behind',
      [good, device('UpToDate', 1), peer('bravo', 'UpToDate'), peer('bravo', 'Diskless', 1)],
      true,
      [],
    ],
    [
      'a tiebreaker has no disk on purpose',
      [good, peer('bravo', 'DUnknown'), peer('charlie', 'Diskless peer-client:yes')],
      true,
      ['charlie'],
    ],
    ['this disk may be old', [device('Consistent'), peer('bravo', 'DUnknown')], false, []],
    [
      'a client without data',
      [device('Diskless client:yes'), peer('bravo', 'DUnknown')],
      false,
      [],
    ],
    ['another resource', [good.replace('r0', 'r00')], false, []],
    ['nothing', [], false, []],
  ])('%s', (_, lines, isCurrent, peers) => {
    const output = [...lines, 'exists -', ''].join('\n');
    expect(drbdStateIn(output, 'r0', nodes)).toEqual({ isCurrent, peers });
  });
});
