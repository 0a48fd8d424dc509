import type { RequestOf } from '../../../api/declared/declaration.ts';
import type { featureRequests } from '../../../api/declared/declared.ts';
import type { ApiRequest, ApiResponse, SectionChange } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { completed } from '../../../model/feature-model.ts';
import { isDoubted } from '../../../model/fencing/awaiting-proof.ts';
import { levelsFor, noFencing } from '../../../model/fencing/fencing.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import {
  AGREED_CLOCK_LEVEL,
  DISRUPTION_LEVEL,
  KEPT_LEVEL,
  SHARED_WITNESS_LEVEL,
  UPDATE_LEVEL,
} from '../../../model/levels.ts';
import { whyNotMoved } from '../../../model/local-data/data-refusals.ts';
import { linkAddressText, sameAddress } from '../../../model/network/member-links.ts';
import { markText } from '../../../model/nodes/behind.ts';
import { raiseEffects } from '../../../model/raise-effects.ts';
import { heldDependent } from '../../../model/resources/by-hand.ts';
import { movedWhole } from '../../../model/resources/resource-settings.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { switchoverNodes } from '../../../model/resources/switchover.ts';
import { placedMembers } from '../../../model/resources/warm-standby.ts';
import { movesWith, moveTarget } from '../../../model/rules/move-target.ts';
import type { MemberAddress, MemberStatus } from '../../../model/status.ts';
import { authority, generationIn } from '../../../sections/authority/authority.ts';
import { tokens, tokenTrouble } from '../../../sections/tokens/tokens.ts';
import { explainPlacement } from '../../scheduler/explain-placement.ts';
import { moveRefusal } from '../../scheduler/move-refusal.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { isHeard, type NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { planNow, planWith, snapshotNow } from '../leader/planning.ts';
import { append, errorResponse, type Next, objected, refuse, unchanged } from '../next-command.ts';
import { dataCommand } from './data-command.ts';
import { removeCommand } from './remove-command.ts';

/*
 * How the leader handles a request that changes the cluster. The result (`Next`) is one command for the log, or an
 * immediate response: a refusal, or the plan of a dry run.
 *
 * - `plannedCommand` only reads the state. Nothing changes before the command is committed and applied.
 * - The checks here give early and clear errors. Other entries may be committed before this one, so the store checks
 *   again whatever must hold (version of the configuration, tokens), with the same result on every node.
 * - A transfer of leadership is not in the log: `transferred` asks Raft for it directly.
 */

/** Largest configuration: a log entry must fit into one message of 8 MiB, together with the text of the file. */
const CONFIG_MAX = 4_000_000;

type Of<K extends ApiRequest['kind']> = Extract<ApiRequest, { readonly kind: K }>;

/** Transfers leadership to a voter: the requested one, or the one with the newest log. */
export function transferred(wanted: NodeId | undefined, context: NodeContext): ApiResponse {
  const { peers, configuration } = context.raft.status(context.now);
  const markOf = (node: NodeId) => context.state.member(node)?.behind?.cause;
  const others = peers.filter(({ peer }) => configuration.voters.includes(peer));
  const heard = others.filter(({ peer }) => isHeard(context, peer) && markOf(peer) === undefined);
  const to = wanted ?? heard.toSorted((a, b) => b.match - a.match)[0]?.peer;
  const unchanged = { kind: 'done', changed: false, index: context.state.index } as const;
  if (to === context.self) return { ...unchanged, plan: undefined };
  if (to === undefined) return errorResponse('unsafe', 'no other voter is in reach');
  if (!others.some(({ peer }) => peer === to)) {
    return errorResponse('not-found', `${to} is no other voter`, 'see "holdfast quorum status"');
  }
  if (!isHeard(context, to)) return errorResponse('unsafe', `this node does not hear ${to}`);
  const cause = markOf(to);
  if (cause !== undefined)
    return errorResponse('unsafe', markText(to, cause), `see "holdfast status ${to}"`);
  context.raftStep({ kind: 'transfer', to });
  return { ...unchanged, changed: true, plan: undefined };
}

/** Turns a request into a command for the log, or answers it immediately. */
export function plannedCommand(
  request: Exclude<ApiRequest, SectionChange>,
  context: NodeContext,
): Next {
  const { state } = context;
  if (state.config === undefined) return refuse('unavailable', 'the cluster is not set up yet');
  switch (request.kind) {
    case 'configure':
      return configureCommand(request, context);
    case 'move':
      return moveCommand(request, context);
    case 'restart': {
      const held = heldDependent(state.config, state.facts(), request.resource);
      if (held !== undefined) {
        const text = `a restart of ${request.resource} would start ${held.instance}, which was stopped by hand on ${held.node}`;
        return refuse('unsafe', text, held.command);
      }
      return append({
        kind: 'wish',
        wish: { kind: 'restart', resource: request.resource },
        ...(request.together === true && state.level >= UPDATE_LEVEL && { isTogether: true }),
        by: request.by,
      });
    }
    case 'cleanup':
    case 'refresh':
      if (request.resource !== undefined && !isKnown(state, request.resource)) {
        return refuse('not-found', `there is no resource ${request.resource}`);
      }
      return append({
        kind: request.kind,
        resource: request.resource,
        node: request.node,
        by: request.by,
      });
    case 'leave':
      return refuse('bad-request', 'a node leaves by its own agent only');
    case 'raise-level': {
      const level = Math.min(...state.members().map((member) => member.level ?? 1));
      // The command that runs an upgrade is that of the previous release, so it cannot know these.
      const effects = state.config ? raiseEffects(state.config, state.facts(), level) : [];
      if (effects.length === 0 || request.listed)
        return append({ kind: 'raise-level', level, by: request.by });
      return refuse(
        'unsafe',
        `the feature level stays ${state.level} until you accept these changes: ${effects.map(({ subject, text }) => `${subject}: ${text}`).join('; ')}`,
        'holdfast cluster upgrade --finish',
      );
    }
    case 'lower-level': {
      const { kind, level, dryRun, ifVersion = state.configVersion } = request;
      const isIdle = dryRun || level >= state.level;
      const next = isIdle ? unchanged(state.index) : append({ kind, level, ifVersion });
      return objected(state, request) ?? next;
    }
    case 'halt':
      return append({ kind: 'halt', on: request.on, until: request.until, by: request.by });
    case 'disruption': {
      const { kind, id, what, by } = request;
      if (state.level >= DISRUPTION_LEVEL) return append({ kind, id, what, by });
      return refuse(
        'unavailable',
        `the guard needs feature level ${DISRUPTION_LEVEL}`,
        'holdfast cluster upgrade --finish',
      );
    }
    case 'admit': {
      const token = state.sections.of(tokens).get(request.tokenId);
      // A member that is behind the log may still sign with a former CA.
      const isPresent = (request.generation ?? 0) >= generationIn(state.sections.of(authority));
      const isRight = isPresent && token?.secretHash === request.secretHash;
      const trouble = tokenTrouble(isRight ? token : undefined, context.wallMs);
      // The first use of a valid secret with an expired or used token goes through the log, which refuses it and
      // records that.
      const isRecorded = !isRight || token.isRefused === true;
      if (trouble !== undefined && isRecorded) return refuse('bad-token', trouble);
      const { voters, learners } = context.raft.configurationStatus().configuration;
      const isBeingRemoved = trouble === undefined && state.member(request.node) === undefined;
      if (isBeingRemoved && [...voters, ...learners].includes(request.node)) {
        const text = `the former node ${request.node} is still being removed`;
        return refuse('unavailable', text, 'try again in a moment');
      }
      const isWitness = request.isSharedWitness === true && state.level >= SHARED_WITNESS_LEVEL;
      return append({
        kind: 'add-node',
        node: request.node,
        addresses: request.addresses,
        fingerprint: request.fingerprint,
        tokenId: request.tokenId,
        ...(isWitness ? { isSharedWitness: true as const } : {}),
      });
    }
    case 'remove-node':
      return removeCommand(request, context);
    case 'fence':
      return fenceCommand(request, context);
    case 'fence-confirm':
      return confirmCommand(request, context);
    case 'fence-check':
      return checkCommand(request, context);
    case 'place-data':
    case 'restore-data':
      return dataCommand(request, context);
    case 'switch':
      return refuse('conflict', 'the cluster has a quorum: change the configuration instead');
    case 'recover':
    case 'ask-host':
    case 'upgrade-node':
    case 'upgrades':
    case 'override':
    case 'transfer-leadership':
    case 'local':
    case 'set-attribute':
    case 'agents':
    case 'agent':
    case 'check-agent':
    case 'check-health':
    case 'debug':
    case 'status':
    case 'config':
    case 'revisions':
    case 'revision':
    case 'decision':
    case 'decisions':
    case 'state':
    case 'events':
    case 'audit':
    case 'links':
    case 'run-command':
    case 'replace-ca':
    case 'read-section':
    case 'save-sections':
    case 'why':
      return refuse('bad-request', `${request.kind} is not for the log`);
    default:
      return featureCommand(request, context);
  }
}

function configureCommand(
  request: Extract<ApiRequest, { kind: 'configure' }>,
  context: NodeContext,
): Next {
  const { state } = context;
  if (request.ifVersion !== state.configVersion) {
    return refuse(
      'conflict',
      `the configuration is at version ${state.configVersion}, not ${request.ifVersion}`,
      'read it again and repeat the change',
    );
  }
  const size = JSON.stringify(request.config).length;
  if (size > CONFIG_MAX) {
    const message = `the configuration has ${Math.ceil(size / 1_000_000)} MB with all templates written out: at most ${CONFIG_MAX / 1_000_000} MB fit into the log`;
    return refuse('bad-request', message, 'long texts belong into files on the nodes');
  }
  const trouble = linkTrouble(request.config, context) ?? objected(state, request);
  if (trouble !== undefined) return trouble;
  const failed = state.againstFailedDefinition(request.config);
  if (failed !== undefined) return refuse('unsafe', failed.text, failed.hint);
  const config = completed(request.config, state.facts());
  if (request.dryRun) {
    const plan = planWith(context, config)?.actions;
    const response: ApiResponse = { kind: 'done', changed: false, index: state.index, plan };
    return { kind: 'answer', response };
  }
  return append({
    kind: 'configure',
    config,
    ifVersion: request.ifVersion,
    source: request.source,
    by: request.by,
    what: request.what,
    ...(request.kept === undefined || state.level < KEPT_LEVEL ? {} : { kept: request.kept }),
    ...(request.isTimed === true && state.level >= AGREED_CLOCK_LEVEL ? { isTimed: true } : {}),
  });
}

/** This includes a resource that is no longer configured but still on a node, because it could not be stopped. */
function isKnown(state: ClusterState, resource: ResourceId): boolean {
  const { config } = state;
  if (config !== undefined && resourceById(config, resource) !== undefined) return true;
  return state.facts().instances.some(({ instance }) => primitiveOf(instance) === resource);
}

function moveCommand(request: Extract<ApiRequest, { kind: 'move' }>, context: NodeContext): Next {
  const { state } = context;
  if (state.config === undefined || resourceById(state.config, request.resource) === undefined) {
    return refuse('not-found', `there is no resource ${request.resource}`);
  }
  const tied = whyNotMoved(state.config, state.facts(), request.resource, request.to);
  if (tied !== undefined) return refuse('unsafe', tied.text, tied.hint);
  const input = snapshotNow(context);
  const refusalOf = (node: NodeId) => input && moveRefusal(input, request.resource, node);
  const copies = switchoverNodes(state.config, state.facts(), request.resource)?.others;
  const to =
    request.to ??
    copies?.find((node) => refusalOf(node) === undefined) ??
    copies?.[0] ??
    otherNode(request.resource, context);
  const clone = resourceById(state.config, request.resource);
  const switchover =
    clone?.kind === 'clone' && clone.promotable && copies === undefined
      ? 'to promote another copy, empty the node of the promoted one: holdfast node standby NODE'
      : undefined;
  if (to === undefined)
    return refuse('unsafe', `no other node can run ${request.resource} now`, switchover);
  if (state.member(to) === undefined) return refuse('not-found', `there is no node ${to}`);
  if (state.member(to)?.presence !== 'joined') {
    return refuse('unsafe', `node ${to} is no working member now`, 'see "holdfast node list"');
  }
  const refusal = refusalOf(to);
  if (refusal !== undefined) {
    return refuse(
      'unsafe',
      refusal,
      switchover ?? `see "holdfast why ${request.resource} --all-nodes"`,
    );
  }
  return append({
    kind: 'wish',
    wish: { kind: 'move', resource: request.resource, to },
    by: request.by,
  });
}

/** The best node for a resource, other than the one where it runs. */
function otherNode(
  resource: ResourceId,
  context: NodeContext,
  asked: readonly ResourceId[] = [],
): NodeId | undefined {
  const { config } = context.state;
  const found = config && movedWhole(config.resources, resource);
  const members =
    found?.kind === 'group' ? placedMembers(found) : found?.kind === 'primitive' ? [found] : [];
  const all = planNow(context)?.plan.assignments ?? [];
  const own = members.flatMap(({ id }) => all.find((item) => item.instance === String(id)) ?? []);
  // The first member may be an independent one that is stopped.
  const assignment = own.find(({ node }) => node !== undefined) ?? own[0];
  const input = snapshotNow(context);
  if (assignment === undefined || input === undefined) return undefined;
  const placement = explainPlacement(input, assignment.resource).find(
    (item) => item.instance === assignment.instance,
  );
  if (placement === undefined || asked.includes(resource)) return undefined;
  const primary = movesWith(placement);
  return moveTarget(placement) ?? (primary && otherNode(primary, context, [...asked, resource]));
}

/** A user or a program asks to fence a node now. */
function fenceCommand({ node, action, by }: Of<'fence'>, context: NodeContext): Next {
  const { state } = context;
  const fencing = state.config?.fencing ?? noFencing;
  const member = state.member(node);
  if (member === undefined) return refuse('not-found', `there is no node ${node}`);
  if (levelsFor(fencing, node).length === 0) {
    const hint = `name a device for it under "fencing:"; once it is off: holdfast fence confirm ${node}`;
    return refuse('unsafe', `no fence device can fence ${node}`, hint);
  }
  const isPresent = member.presence === 'joined' || member.presence === 'lost';
  const incarnation = isPresent ? member.incarnation : 0;
  const cause = { kind: 'asked' } as const;
  const wanted = action ?? fencing.action;
  return append({ kind: 'fence', node, incarnation, action: wanted, cause, by });
}

/** An operator confirms that a lost node is off. For other nodes that is refused. */
function confirmCommand({ node, by }: Of<'fence-confirm'>, { state }: NodeContext): Next {
  const member = state.member(node);
  if (member === undefined) return refuse('not-found', `there is no node ${node}`);
  const { presence, incarnation } = member;
  if (presence === 'joined') {
    const hint = `holdfast fence ${node} switches it off`;
    return refuse('unsafe', `${node} is a working member: it is not off`, hint);
  }
  if (!isDoubted(member, state.facts())) return unchanged(state.index);
  return append({ kind: 'down', node, incarnation, proof: 'confirmed', by });
}

function featureCommand(request: RequestOf<typeof featureRequests>, context: NodeContext): Next {
  const [next] = featureNodes.flatMap((feature) => feature.planned?.(request, context) ?? []);
  return next ?? refuse('bad-request', `${request.kind} is not for the log`);
}

function checkCommand({ by }: Of<'fence-check'>, { state }: NodeContext): Next {
  if ((state.config?.fencing?.devices.length ?? 0) === 0) {
    return refuse('not-found', 'no fence device is configured', 'see "holdfast help protection"');
  }
  return append({ kind: 'fence-check', by });
}

/**
 * Why the nodes cannot use the addresses of a new configuration; undefined if they can. A new path may be wrong (a
 * typing error, a missing route), so each node must keep one that works now.
 */
export function linkTrouble(config: ClusterConfig, context: NodeContext): Next | undefined {
  const members = context.state.members();
  const changed = members.filter(({ node }) => isChanged(node, config, context));
  if (changed.length === 0) return undefined;
  const taken = takenAddress(config, members);
  if (taken !== undefined) return refuse('exists', taken);
  const own = members.find(({ node }) => node === context.self);
  if (own === undefined) return undefined;
  const ownKept = keptLinks(own, config);
  for (const member of members) {
    const peer = context.view?.peers.find(({ node }) => node === member.node);
    // A node that is unreachable cannot lose its connection.
    if (member.presence !== 'joined' || peer?.heard !== true) continue;
    const kept = keptLinks(member, config).filter((link) => ownKept.includes(link));
    if (peer.links.some(({ link, up }) => up && kept.includes(link))) continue;
    const who = changed.some(({ node }) => node === member.node) ? member.node : context.self;
    return refuse(
      'unsafe',
      `${who} would keep no path that works now`,
      'one path after the other: set the new one, look at "holdfast link status", then take the old one away',
    );
  }
  return undefined;
}

function isChanged(node: NodeId, config: ClusterConfig, { state }: NodeContext): boolean {
  const links = config.nodes[node]?.links;
  const before = state.config?.nodes[node]?.links ?? [];
  if (links === undefined) return false;
  const isSame = (link: MemberAddress, at: number): boolean => {
    const other = before[at];
    return other !== undefined && sameAddress(link, other);
  };
  return links.length !== before.length || !links.every(isSame);
}

/** The paths of a member whose address does not change. */
function keptLinks({ node, addresses }: MemberStatus, config: ClusterConfig): readonly string[] {
  const links = config.nodes[node]?.links ?? addresses;
  return addresses
    .filter((address) => links.some((link) => sameAddress(link, address)))
    .map(({ link }) => link);
}

function takenAddress(config: ClusterConfig, members: readonly MemberStatus[]): string | undefined {
  const owners = new Map<string, NodeId>();
  for (const { node, addresses } of members) {
    for (const { host, port } of config.nodes[node]?.links ?? addresses) {
      const text = linkAddressText({ host, port });
      const owner = owners.get(text);
      if (owner !== undefined) return `${text} is the address of ${owner} and of ${node}`;
      owners.set(text, node);
    }
  }
  return undefined;
}
