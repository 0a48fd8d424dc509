import { sortedTexts } from '../base/order.ts';
import { primitiveOf } from '../model/ids.ts';
import { pauseMaxMsOf } from '../model/lease/lease-lost.ts';
import { mustRunOnce } from '../model/lease/outlasting.ts';
import { listText } from '../model/reason-text.ts';
import type { InstanceStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import { namedCause } from './behind-problems.ts';
import { silentVoter } from './partner-problems.ts';
import { quorumState } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';
import { type InstanceView, wasThere } from './view/instance-view.ts';
import { ownPause } from './view/own-pause.ts';

/** A node that joins has its first lease long before this, or something is wrong. */
const FIRST_LEASE_MS = 5000;

const UNHEARD = 'too few voters receive its heartbeats';

/** Problems of the asked node itself. `status`: with its own knowledge (`seenStatus`). */
export function ownProblems(status: StatusReport): readonly StatusProblem[] {
  return [...troubleProblems(status), ...leaseProblems(status), ...outdatedProblems(status)];
}

/** What the agent reports about its disk and its ports. */
export function troubleProblems({ trouble, self }: StatusReport): readonly StatusProblem[] {
  return trouble.map((text) =>
    problem('critical', 'own-trouble', self, `${self}: ${text}`, 'journalctl -u holdfast -e'),
  );
}

function leaseProblems(status: StatusReport): readonly StatusProblem[] {
  const { lease, self, options, facts, raft, wallMs, interim } = status;
  const member = facts.members.find(({ node }) => node === self);
  if (lease.standing || member?.presence !== 'joined') return [];
  if (status.pair !== undefined && silentVoter(status) !== undefined) return [];
  if (raft.quorate && Math.abs(wallMs - member.sinceMs) < FIRST_LEASE_MS) {
    const text = `${self} has just joined and has no lease yet: it can start resources as soon as the voters have answered its heartbeats`;
    return [problem('note', 'lease-awaited', self, text)];
  }
  const isDisarmed =
    facts.disarmed?.unarmed.includes(self) && !facts.disarmed.holding.includes(self);
  const { instances } = viewOf(status);
  const isBound = (it: InstanceView): boolean =>
    it.node === self && (it.assignment ?? it.outside?.isPending) !== undefined;
  if (isDisarmed || (options.maintenance && facts.released && !instances.some(isBound))) {
    if (silentVoter(status) !== undefined) return []; // Nothing stops, and the cause is a problem itself.
    const text = `${lossText(self, UNHEARD)}. It keeps its resources, because the cluster is ${isDisarmed ? 'disarmed' : 'in maintenance'}`;
    return [problem('critical', 'lease-lost', self, text, 'holdfast link status')];
  }
  const own = instances.filter(
    ({ instance, node }) => node === self && mustRunOnce(status, primitiveOf(instance)),
  );
  const stopped = own.filter(
    ({ last, assignment }) => last === 'stopped' && assignment !== undefined,
  );
  const paused = instances.filter(({ state }) => state === 'paused');
  if (paused[0] !== undefined) {
    const leftMs = Math.max(0, paused[0].sinceMs + pauseMaxMsOf(status) - wallMs);
    const { frozen, removed } = ownPause(status);
    const addresses = `floating ${removed.length === 1 ? 'address' : 'addresses'}`;
    const effects = [
      ...(frozen.length > 0 ? [`has paused ${listText(frozen)}`] : []),
      ...(removed.length > 0 ? [`has removed the ${addresses} ${listText(removed)}`] : []),
    ];
    const sequel =
      frozen.length > 0 ? 'the same processes continue' : `it sets the ${addresses} again`;
    const text =
      `${lossText(self, UNHEARD)}. It ${effects.join(', and ')}. ` +
      `If contact returns within ${spanText(leftMs)} and no other node has taken over, ${sequel}`;
    return [problem('critical', 'lease-lost', self, text, 'holdfast link status')];
  }
  if (interim !== undefined) {
    if (stopped.length === 0) return [];
    const text = `${self} has stopped ${namesOf(stopped)}: while it is alone, it runs only resources that may run on both nodes (overlap: allowed)`;
    return [problem('critical', 'lease-lost', self, text)];
  }
  const starting = facts.orders.filter(
    ({ instance, node, action }) =>
      node === self && action === 'start' && mustRunOnce(status, primitiveOf(instance)),
  );
  const left = [...own.filter((it) => wasThere(it) || it.state === 'unknown'), ...starting];
  const except = left.length === 0 ? '' : ` except ${namesOf(left)}`;
  const what = {
    keep: 'starts nothing, and does not stop what already runs on it',
    demote: `has demoted its promoted copies and stopped the resources that run on only one node${except}`,
    stop: `has stopped the resources that run on only one node${except}`,
  }[options.onLeaseLost === 'pause' ? 'stop' : options.onLeaseLost];
  const [cause, advice] = isOnlyBehind(status)
    ? ['it is behind', 'holdfast doctor']
    : [UNHEARD, 'holdfast link status'];
  const text = `${lossText(self, cause)}. It ${what}`;
  return [problem('critical', 'lease-lost', self, text, advice)];
}

function lossText(node: string, cause: string): string {
  return `${node} has lost its lease (the right to run resources), because ${cause}`;
}

/** The node has a working link to each peer, so the voters have refused its lease on purpose. */
function isOnlyBehind(status: StatusReport): boolean {
  const { peers, links, self } = status;
  const isLinked = peers.every(({ node }) => links.some(({ peer, up }) => up && peer === node));
  return isLinked && namedCause(status, self) !== undefined;
}

/** Without a leader or a quorum, the problem about that says it. */
function outdatedProblems(status: StatusReport): readonly StatusProblem[] {
  const { raft, self } = status;
  if (raft.outdated !== true || quorumState(status) !== 'quorate') return [];
  const text = `${self} has not received the latest changes of the cluster, so it does not know what runs on other nodes now. Is a disk or the network slow?`;
  return [problem('warning', 'outdated', self, text, 'holdfast doctor')];
}

function namesOf(instances: readonly Pick<InstanceStatus, 'instance'>[]): string {
  return listText(sortedTexts(new Set(instances.map(({ instance }) => primitiveOf(instance)))));
}
