import type { FencingReport } from '../../../src/api/fencing-report.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import type { FenceRequest } from '../../../src/model/fencing/fencing.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { calm, member, wallMs } from './status-fixture.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');

const check = { device: 'pdu', atMs: wallMs - 5000, asked: 0, report: 1 } as const;

/** One device for alpha and bravo, none for charlie; it works from alpha alone. */
export function fencingOf(requests: readonly FenceRequest[] = []): FencingReport {
  return {
    devices: [
      {
        id: 'pdu',
        agent: '/opt/site/fence_pdu',
        nodes: [alpha, bravo],
        runners: [alpha, bravo],
        checkEveryMs: 3_600_000,
      },
    ],
    action: 'reboot',
    unfenceable: [nodeId('charlie')],
    status: {
      requests,
      checks: [
        { ...check, runner: alpha, succeeded: true, reason: 'ok', provenAtMs: wallMs - 5000 },
        {
          ...check,
          runner: bravo,
          succeeded: false,
          reason: 'wrong password',
          provenAtMs: wallMs - 7_200_000,
        },
      ],
      checkAsked: 0,
    },
    held: [],
  };
}

/** bravo is lost, and the first try has failed. */
export const fenceRequest: FenceRequest = {
  id: 3,
  node: bravo,
  incarnation: 12,
  action: 'reboot',
  cause: { kind: 'lost' },
  by: 'cluster',
  atMs: wallMs - 9000,
  phase: 'open',
  sinceMs: wallMs - 9000,
  rounds: 0,
  level: 0,
  levelFailed: true,
  off: [],
  on: [],
  tries: [
    {
      number: 1,
      device: 'pdu',
      action: 'off',
      runner: alpha,
      runnerIncarnation: 11,
      atMs: wallMs - 8000,
      end: { succeeded: false, reason: 'no answer', atMs: wallMs - 4000 },
    },
  ],
};

/** bravo, which runs the site, is lost and is being fenced. */
export function fenced(over: Partial<FenceRequest> = {}): StatusReport {
  const { options, facts } = calm();
  const members = facts.members.map((item) =>
    item.node === bravo ? member('bravo', { presence: 'lost' }) : item,
  );
  return calm({
    options: { ...options, takeover: 'fencing' },
    facts: { ...facts, members },
    fencing: fencingOf([{ ...fenceRequest, ...over }]),
  });
}
