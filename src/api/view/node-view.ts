import { sortedBy, sortedTexts } from '../../base/order.ts';
import { primitiveOf } from '../../model/ids.ts';
import { loadIn, type NodeLoad } from '../../model/nodes/load.ts';
import { AGE_LIMIT_MS } from '../../model/nodes/progress.ts';
import type { MemberStatus } from '../../model/status.ts';
import { spanText } from '../../model/text/duration.ts';
import { abstainingNodes } from '../quorum.ts';
import type { StatusReport } from '../requests.ts';
import { isUnwatched } from '../unwatched-nodes.ts';
import { viewOf } from './cluster-view.ts';
import { type InstanceView, isThere } from './instance-view.ts';
import { agesOf, isSilent, type Sight, seenStatus } from './seen-status.ts';

/** How a node is, in one word of the glossary. */
export type NodeState =
  | 'online'
  | 'standby'
  | 'maintenance'
  | 'leaving'
  | 'silent'
  | 'lost'
  | 'down'
  | 'left'
  | 'absent';

export interface NodeView {
  readonly node: string;
  readonly self: boolean;
  readonly state: NodeState;
  readonly vote: 'leader' | 'voter' | 'learner' | 'witness' | '-';
  readonly runs: readonly string[];
  /** It may also run these resources, which it has yet to probe. */
  readonly unprobed?: readonly string[];
  /** It may run more than `runs`: the asked node has no news of it, or it has not been probed since its join. */
  readonly runsUnknown?: true;
  /** `runs` was complete this long ago, in ms. Undefined: this is the asked node, no member, or one that has not stated that. */
  readonly ageMs?: number | undefined;
  /** When its state began; wall clock, ms since 1970. 0: unknown. */
  readonly sinceMs: number;
  /** Links to it that are up, of all; undefined for this node itself, and if the two exchange no heartbeats. */
  readonly links: { readonly up: number; readonly all: number } | undefined;
  /** The load in percent; without what the node has not reported yet. */
  readonly load: Partial<NodeLoad>;
  readonly version: string;
  readonly addresses: readonly string[];
}

/** The nodes of a cluster with their state, by name. */
export function nodeViews(report: StatusReport): readonly NodeView[] {
  const status = seenStatus(report);
  const { instances, sights } = viewOf(status);
  const ages = agesOf(status);
  const links = Map.groupBy(status.links, ({ peer }) => peer);
  const byNode = Map.groupBy(instances, ({ node }) => node);
  return sortedBy(status.facts.members, ({ node }) => node).map((member) =>
    nodeView(
      status,
      member,
      sights.get(member.node),
      ages.get(member.node),
      links.get(member.node),
      byNode.get(member.node),
    ),
  );
}

function nodeView(
  status: StatusReport,
  member: MemberStatus,
  sight: Sight | undefined,
  ageMs: number | undefined,
  links: StatusReport['links'] = [],
  instances: readonly InstanceView[] = [],
): NodeView {
  const { node } = member;
  const here = sight === 'known';
  const state = stateOf(status, member, sight);
  const unprobed = instances.filter(
    ({ cause }) => here && cause !== undefined && cause !== 'no-quorum',
  );
  return {
    node,
    self: node === status.self,
    state,
    vote: voteOf(status, member),
    runs: here ? sortedTexts(new Set(instances.filter(isThere).map(runningName))) : [],
    ...(unprobed.length > 0 && {
      unprobed: sortedTexts(new Set(unprobed.map((it) => primitiveOf(it.instance)))),
    }),
    ...(sight === 'unknown' || status.unprobed?.includes(node) ? { runsUnknown: true } : {}),
    ...(sight === 'gone' || ageMs === undefined ? {} : { ageMs }),
    sinceMs: state === 'silent' ? silentSinceMs(status, node) : member.sinceMs,
    links:
      node === status.self || isUnwatched(status, node)
        ? undefined
        : { up: links.filter(({ up }) => up).length, all: links.length },
    load: here ? loadIn(member.attributes) : {},
    version: member.version,
    addresses: member.addresses.map(({ link, host, port }) => `${link}=${host}:${port}`),
  };
}

/** The resources of a node as a screen shows them: with their age, unless they are as fresh as usual. */
export function runsText(
  { runs, unprobed, runsUnknown, ageMs = 0, vote }: NodeView,
  separator: string,
  none: string,
): string {
  const age = ageMs > AGE_LIMIT_MS ? spanText(ageMs) : undefined;
  if (runsUnknown) return age === undefined ? 'unknown' : `unknown for ${age}`;
  const known = runs.join(separator);
  const text = unprobed === undefined ? known || none : `${known} (not all probed)`.trim();
  return age === undefined || vote === 'witness' ? text : `${text} (${age} ago)`;
}

/** Unknown if the own heart stalls. */
function silentSinceMs({ peers, wallMs }: StatusReport, node: string): number {
  const peer = peers.find((item) => item.node === node);
  return peer === undefined || peer.heard ? 0 : wallMs - peer.forMs;
}

function runningName({ instance, isPromoted }: InstanceView): string {
  return isPromoted ? `${primitiveOf(instance)} (promoted)` : primitiveOf(instance);
}

function stateOf(
  status: StatusReport,
  { node, presence }: MemberStatus,
  sight: Sight | undefined,
): NodeState {
  if (presence !== 'joined') return presence;
  const peer = status.peers.find((item) => item.node === node);
  if (peer !== undefined && isSilent(status, peer)) return 'silent';
  if (sight === 'unknown' && peer === undefined && node !== status.self) return 'silent';
  const config = Object.hasOwn(status.nodes, node) ? status.nodes[node] : undefined;
  if (status.leaving?.includes(node)) return 'leaving';
  if (config?.maintenance || status.options.maintenance) return 'maintenance';
  return config?.standby ? 'standby' : 'online';
}

function voteOf(status: StatusReport, { node }: MemberStatus): NodeView['vote'] {
  const { raft, nodes } = status;
  if (abstainingNodes(status).includes(node)) return '-';
  if (raft.leader === node) return 'leader';
  if (raft.voters.includes(node)) {
    return Object.hasOwn(nodes, node) && nodes[node]?.role === 'witness' ? 'witness' : 'voter';
  }
  return raft.learners.includes(node) ? 'learner' : '-';
}
