import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { sightsOf } from '../../api/view/seen-status.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { durationText } from '../../model/text/duration.ts';
import { type Session, type Speaker, speakerIn } from './model/speaker.ts';
import {
  birdResource,
  birdSocket,
  type Family,
  familyOf,
  familyText,
  type PeerConfig,
} from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the cluster has no BGP peer. The sessions of a node are in its attribute `bgp`. */
    readonly bgp?: BgpReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly bgp: BgpProblemCode;
  }
}

export interface BgpReport {
  readonly peers: readonly Peer[];
  /** The resources with `via: bgp`, once for each family of their addresses. */
  readonly addresses: readonly { readonly resource: ResourceId; readonly family: Family }[];
}

type Peer = Pick<PeerConfig, 'name' | 'at' | 'nodes' | 'holdMs'>;

type BgpProblemCode = 'bgp-no-route' | 'bgp-session' | 'bgp-no-bfd' | 'bgp-refused';

export const featureStatus: FeatureStatus<BgpProblemCode> = {
  problems(status) {
    if (status.bgp === undefined) return [];
    const speakers = speakersOf(status);
    return [
      ...routeProblems(status, status.bgp, speakers),
      ...speakers.flatMap(refusalProblems),
      ...status.bgp.peers.flatMap((peer) => peerProblems(peer, sessionsWith(peer, speakers))),
    ];
  },
  meanings: {
    'bgp-no-route': 'an address with via: bgp runs, and no router has its route.',
    'bgp-session': 'a node has no session with a BGP peer.',
    'bgp-no-bfd': 'a BGP peer does not answer BFD, so it notices a dead node late.',
    'bgp-refused': 'BIRD on a node does not follow the configuration.',
  },
  line(status) {
    if (status.bgp === undefined) return undefined;
    const speakers = speakersOf(status);
    const peers = status.bgp.peers.map((peer) => {
      const sessions = sessionsWith(peer, speakers);
      return `${peer.name} ${sessions.filter(({ isUp }) => isUp).length} of ${sessions.length} up`;
    });
    return `BGP sessions: ${peers.join(', ')}`;
  },
  metrics(status) {
    if (status.bgp === undefined) return [];
    const speakers = speakersOf(status);
    return status.bgp.peers.flatMap((peer) =>
      sessionsWith(peer, speakers).map(({ node, isUp }) => ({
        name: 'bgp_session_up',
        help: 'Whether a node that runs BIRD has a session with a peer.',
        labels: { node, peer: peer.name },
        value: Number(isUp),
      })),
    );
  },
};

interface NodeSpeaker extends Speaker {
  readonly node: NodeId;
  readonly runs: boolean;
}

type NodeSession = Session & { readonly node: NodeId };

/** The nodes of which there is news. */
function speakersOf(status: StatusReport): readonly NodeSpeaker[] {
  const sights = sightsOf(status);
  const running = new Set(nodesWith(status, birdResource));
  return status.facts.members
    .filter(({ node }) => sights.get(node) === 'known')
    .map(({ node, attributes }) => ({
      sessions: [],
      withheld: [],
      ...speakerIn(attributes),
      node,
      runs: running.has(node),
    }));
}

function nodesWith(status: StatusReport, resource: string): readonly NodeId[] {
  return viewOf(status)
    .of(resource)
    .filter(({ last }) => last === 'working')
    .map(({ node }) => node);
}

/** A node without BIRD is on standby, or has a resource with its own problem. */
function sessionsWith(
  { name: peer, nodes }: Peer,
  speakers: readonly NodeSpeaker[],
): readonly NodeSession[] {
  return speakers
    .filter(({ node, runs }) => runs && (nodes?.includes(node) ?? true))
    .map(({ node, sessions }) => ({
      node,
      ...(sessions.find((it) => it.peer === peer) ?? { peer, isUp: false }),
    }));
}

function routeProblems(
  status: StatusReport,
  { peers, addresses }: BgpReport,
  speakers: readonly NodeSpeaker[],
): readonly StatusProblem[] {
  return addresses.flatMap(({ resource, family }) => {
    const places = nodesWith(status, resource);
    const holders = speakers.filter(({ node }) => places.includes(node));
    const routers = peers.filter(({ at }) => familyOf(at) === family);
    const whys = holders.flatMap((holder) => whyUnannounced(holder, resource, routers) ?? []);
    const [first] = holders;
    if (first === undefined || whys.length < holders.length) return [];
    const which = addresses.filter((it) => it.resource === resource).length > 1;
    const route = which ? `${familyText(family)} route` : 'route';
    const more = whys.length > 1 ? ` (and on ${whys.length - 1} more)` : '';
    const text = `no BGP peer has the ${route} of ${resource}, so clients do not reach it: ${whys[0]}${more}`;
    const isOfSession = first.runs && !first.withheld.some((it) => it.resource === resource);
    const next = isOfSession ? sessionsCommand(first.node) : 'holdfast status --all';
    return [problem('critical', 'bgp-no-route', resource, text, next)];
  });
}

/** Undefined: a router has the route from this node. */
function whyUnannounced(
  holder: NodeSpeaker,
  resource: ResourceId,
  routers: readonly Peer[],
): string | undefined {
  const { node, runs, withheld } = holder;
  if (!runs) return `BIRD does not run on ${node}`;
  const why = withheld.find((it) => it.resource === resource)?.why;
  if (why !== undefined) return `on ${node}, ${why}`;
  const isUp = routers.some((peer) => sessionsWith(peer, [holder]).some((it) => it.isUp));
  return isUp ? undefined : `${node} has no session`;
}

function refusalProblems({ node, trouble }: NodeSpeaker): readonly StatusProblem[] {
  if (trouble === undefined) return [];
  const text = `BIRD on ${node} does not follow the configuration: ${trouble}`;
  return [problem('warning', 'bgp-refused', node, text, `on ${node}: journalctl -u holdfast -e`)];
}

function peerProblems(
  { name, at, holdMs }: Peer,
  sessions: readonly NodeSession[],
): readonly StatusProblem[] {
  const down = Map.groupBy(
    sessions.filter(({ isUp }) => !isUp),
    ({ cause }) => cause ?? 'it is not established yet',
  );
  const problems = [...down].map(([cause, same]) => {
    const nodes = same.map(({ node }) => node);
    const text = `no BGP session between ${name} (${at}) and ${listText(nodes)}: ${cause}`;
    return problem('warning', 'bgp-session', name, text, sessionsCommand(nodes[0]));
  });
  const slow = sessions.filter(({ lacksBfd }) => lacksBfd).map(({ node }) => node);
  if (slow.length === 0) return problems;
  const text = `the BGP peer ${name} does not answer BFD from ${listText(slow)}, so it sends clients to a dead node for up to ${durationText(holdMs)}: switch BFD on there and allow UDP port 3784 (multihop: 4784, with a TTL below 64, for which FRR needs \`ebgp-multihop 255\`), or set \`bfd: off\``;
  return [...problems, problem('warning', 'bgp-no-bfd', name, text, sessionsCommand(slow[0]))];
}

function sessionsCommand(node: NodeId | undefined): string {
  return `on ${node}: birdc -s ${birdSocket} show protocols all`;
}
