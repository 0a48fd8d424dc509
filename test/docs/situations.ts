import type { StatusReport } from '../../src/api/requests.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import type { Failure, InstanceStatus, MemberStatus } from '../../src/model/status.ts';
import { fenced } from '../cli/support/fencing-fixture.ts';
import {
  calm,
  failedResource,
  failure,
  noQuorum,
  oneNodeLost,
  running,
  wallMs,
} from '../cli/support/status-fixture.ts';

/** What the documents show the screens of, by the names that they use. */
export const situations: Readonly<Record<string, () => StatusReport>> = {
  calm,
  /** Alpha votes. */
  'two-nodes': twoNodes,
  /** A failed start, and a failed stop. */
  trouble: failedResource,
  lost: oneNodeLost,
  /** Alpha was lost a minute ago, and the site has moved to charlie. */
  'after-failover': afterFailover,
  'no-quorum': () => paused(noQuorum()),
  /** Somebody has started the web server by hand, on a second node. */
  'two-owners': () => withInstance('web', 'charlie', { exitCode: 0 }),
  'stop-failed': stopFailed,
  'no-carrier': () =>
    changed('ip', (ip) => {
      const reason = 'net0 has no carrier: 10.77.0.100 is unreachable';
      return { ...ip, degraded: { reason, sinceMs: wallMs - 60_000 } };
    }),
  flapping,
  'disk-full': () => withMember('charlie', { diskTrouble: 'no space is left' }),
  unsteady: () => {
    const lossesMs = [3_000_000, 2_000_000, 1_000_000].map((agoMs) => wallMs - agoMs);
    const status = withMember('alpha', { lossesMs });
    const instances = status.facts.instances.filter(({ node }) => node !== 'alpha');
    return { ...status, facts: { ...status.facts, instances } };
  },
  'not-fenced': () =>
    withMember('bravo', { sinceMs: wallMs - 90_000 }, fenced({ phase: 'failed' })),
  stopped: () => {
    const base = calm();
    const halt = { by: 'root@alpha', sinceMs: wallMs - 7_200_000, until: 'boot' } as const;
    const members = base.facts.members.map((item) => ({ ...item, presence: 'left' as const }));
    return { ...base, facts: { ...base.facts, members, instances: [], halt }, assignments: [] };
  },
};

function twoNodes(): StatusReport {
  const base = calm();
  const isThere = ({ node }: { readonly node: string }): boolean => node !== 'charlie';
  return {
    ...base,
    raft: {
      ...base.raft,
      leader: nodeId('alpha'),
      voters: [nodeId('alpha')],
      learners: [nodeId('bravo')],
    },
    peers: base.peers.filter(isThere),
    links: base.links.filter(({ peer }) => peer !== 'charlie'),
    facts: {
      ...base.facts,
      members: base.facts.members.filter(isThere),
      instances: base.facts.instances
        .map((item) => (item.node === 'charlie' ? { ...item, node: nodeId('alpha') } : item))
        .filter(({ instance }) => instance !== 'haproxy:2'),
    },
  };
}

function afterFailover(): StatusReport {
  const base = calm();
  const instances = base.facts.instances.map((item) =>
    ['ip', 'web'].includes(item.instance) ? { ...item, node: nodeId('charlie') } : item,
  );
  return { ...base, facts: { ...base.facts, instances } };
}

function withMember(name: string, over: Partial<MemberStatus>, base = calm()): StatusReport {
  const members = base.facts.members.map((item) =>
    item.node === name ? { ...item, ...over } : item,
  );
  return { ...base, facts: { ...base.facts, members } };
}

/** The site runs on the node that answers, and has been paused for eight seconds. */
function paused(base: StatusReport): StatusReport {
  const instances = base.facts.instances.map((item) =>
    item.role === 'started' && ['ip', 'web'].includes(item.instance)
      ? {
          ...item,
          node: base.self,
          role: 'stopped' as const,
          isPaused: true as const,
          sinceMs: wallMs - 8000,
        }
      : item,
  );
  return { ...base, facts: { ...base.facts, instances } };
}

function changed(name: string, change: (item: InstanceStatus) => InstanceStatus): StatusReport {
  const base = calm();
  const instances = base.facts.instances.map((item) =>
    item.instance === name ? change(item) : item,
  );
  return { ...base, facts: { ...base.facts, instances } };
}

function withInstance(name: string, node: string, over: Partial<Failure>): StatusReport {
  const base = calm();
  const found = { ...running(name, node, 5000), assignment: undefined };
  const instances = [...base.facts.instances, { ...found, failed: failure(name, node, over) }];
  return { ...base, facts: { ...base.facts, instances } };
}

function stopFailed(): StatusReport {
  const reason = 'timed out after 60 s';
  return changed('backup', (item) => ({
    ...item,
    blocked: failure('backup', 'charlie', { action: 'stop', reason }),
  }));
}

/** It runs on bravo, after it had failed on alpha once too often. */
function flapping(): StatusReport {
  return calm({
    bans: [
      {
        rule: 'too-many-failures',
        resource: resourceId('web'),
        node: nodeId('alpha'),
        failures: 4,
        windowMs: 600_000,
        untilMs: wallMs + 540_000,
        last: { action: 'monitor', text: 'HTTP status 500' },
      },
    ],
  });
}
