import { writesSharedData } from '../agents/shared-data.ts';
import type { ClusterConfig, ResourceConfig } from '../config.ts';
import { unprovenFencing } from '../config-file/checks/unproven-fencing.ts';
import { mayOverlap } from '../fencing/takeover-needs.ts';
import { nodeId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import { listText } from '../reason-text.ts';
import { internalParts } from '../resources/internal-parts.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { attributeOfCheck } from '../rules/check-attribute.ts';
import { FEATURE_LEVEL } from '../version.ts';
import { twoNodeLack } from './two-node.ts';

/** More voters make writes slower and do not protect better. */
export const VOTERS_MAX = 7;
/** Failures of nodes never reduce the number of voters below this. */
export const VOTERS_MIN = 3;

/** Number of voters that the cluster chooses of this number of nodes while all of them work. */
export function usualVoters(nodes: number): number {
  return Math.min(nodes % 2 === 1 ? nodes : Math.max(1, nodes - 1), VOTERS_MAX);
}

/** What the failure of a node means for the services of the cluster. */
export interface Survival {
  /** Nodes whose failure stops services until they are back; empty: any one node may fail. */
  readonly pointsOfFailure: readonly string[];
  /** One sentence, without a full stop. */
  readonly text: string;
  /** Ways to survive that failure, or to accept it; empty if it is accepted already. */
  readonly remedies: readonly Remedy[];
  /** The configuration has `accept-outage: true`. */
  readonly isAccepted: boolean;
}

/** A way out of a problem, with its command. */
export interface Remedy {
  readonly text: string;
  readonly command: string;
}

export interface SurvivalFacts {
  /** Nodes that are there, or will be. */
  readonly nodes: readonly string[];
  /** Those of them that vote; undefined: the cluster will choose one of them. */
  readonly voters: readonly string[] | undefined;
  /** Number of voters that may be lost while the others have a quorum. */
  readonly spareVotes: number;
  /** Either of two nodes continues alone when a fence device has confirmed that the other one is off. */
  readonly isTwoNode: boolean;
  /** Each of two nodes has a device with which the other one can switch it off. */
  readonly canFence: boolean;
  readonly config: Pick<ClusterConfig, 'options' | 'nodes' | 'resources' | 'defaults'>;
  /** The resources that commands cannot change. */
  readonly internalParts?: readonly string[] | undefined;
  /** The feature level of the cluster. */
  readonly level: number;
}

/** What the cluster survives: the sentence that every command prints. `namedMax`: the resources in one remedy. */
export function survivalOf(facts: SurvivalFacts, namedMax: number = 1): Survival {
  const isAccepted = facts.config.options.acceptOutage === true;
  const { pointsOfFailure, text, remedies } = outcomeOf(facts, namedMax);
  const isOpen = pointsOfFailure.length > 0 && !isAccepted;
  return { pointsOfFailure, text, remedies: isOpen ? [...remedies, acceptOutage] : [], isAccepted };
}

function outcomeOf(facts: SurvivalFacts, namedMax: number): Omit<Survival, 'isAccepted'> {
  const { nodes, voters, spareVotes, isTwoNode, config } = facts;
  const runners = nodes.filter((node) => config.nodes[node]?.role !== 'witness');
  const [only] = runners;
  if (only !== undefined && runners.length === 1) {
    const text = `if ${only} fails, all services stop until it is back: no other node can run them`;
    return { pointsOfFailure: [only], text, remedies: [secondNode] };
  }
  const safe = { pointsOfFailure: [], remedies: [] };
  if (isTwoNode) {
    const text =
      'either node may fail: the other one runs all services once a fence device has confirmed that it is off';
    return { ...safe, text };
  }
  if (spareVotes > 0) {
    const many = spareVotes === 1 ? 'any one node' : `any ${spareVotes} nodes`;
    return { ...safe, text: `${many} may fail: the others continue` };
  }
  const isPair = runners.length === 2 && nodes.length === 2;
  const lasting = config.resources
    .filter((resource) => isCopied(resource) || (isPair && isOverlapping(resource, facts)))
    .map(({ id }) => id);
  if (lasting.length > 0 && lasting.length === config.resources.length) {
    const others = isPair
      ? 'either node may fail: the other one continues'
      : 'any node may fail: the others continue';
    return { ...safe, text: `${others} with all services` };
  }
  return {
    pointsOfFailure: voters ?? runners,
    text: outageText(facts, lasting),
    remedies: isPair ? twoNodeRemedies(facts, namedMax) : [moreVoters],
  };
}

/**
 * The facts of a configuration that is not in effect yet. `voters`: those of the present cluster, or the first node of a
 * new one; they count if their number is the one that the cluster will choose.
 */
export function plannedFacts(
  config: ClusterConfig,
  nodes: readonly string[],
  voters: readonly string[] = [],
): SurvivalFacts {
  const isPossible = twoNodeLack(config, nodes.map(nodeId)) === undefined;
  const isTwoNode = config.options.twoNode && isPossible;
  const canFence = isPossible && unprovenFencing(config).length === 0;
  const able = nodes.filter((node) => config.nodes[node]?.role !== 'learner');
  const count = isTwoNode ? 2 : usualVoters(able.length);
  const isKnown = voters.length === count && voters.every((node) => able.includes(node));
  return {
    nodes,
    voters: isKnown ? voters : able.length === count ? able : undefined,
    spareVotes: Math.floor((count - 1) / 2),
    isTwoNode,
    canFence,
    config,
    internalParts: internalParts(config),
    level: FEATURE_LEVEL,
  };
}

/** `lasting`: resources that continue on the other nodes without a quorum. */
function outageText({ voters, config }: SurvivalFacts, lasting: readonly string[]): string {
  const who = voters === undefined ? 'the node that votes' : voters.join(' or ');
  // The other nodes keep their resources without a lease; but nothing starts.
  if (config.options.onLeaseLost === 'keep') {
    return `if ${who} fails, its services stop until it is back`;
  }
  const kept = config.resources
    .filter(({ id }) => settingsOf(config, id).onLeaseLost === 'keep')
    .map(({ id }) => id);
  const ending = config.resources.filter(({ id }) => !lasting.includes(id));
  // The balancers of a farm continue, which does not help its clients without its address.
  const losesAddress = ending.some(isOnlyAddresses);
  const serving = config.resources
    .filter((resource) => !ending.includes(resource) && !(losesAddress && isCopied(resource)))
    .map(({ id }) => id);
  const except = serving.length === 0 ? '' : ` except ${listText(serving)}`;
  const areAddresses = lasting.length > 0 && ending.every(isOnlyAddresses);
  const which = areAddresses
    ? 'the floating addresses that may not overlap'
    : `all services${except}`;
  const verb = kept.length === 1 ? 'continues' : 'continue';
  const also = kept.length === 0 ? '' : `; ${listText(kept)} ${verb} where another node runs it`;
  return `if ${who} fails, ${which} stop until it is back${also}`;
}

function isOnlyAddresses(resource: ResourceConfig): boolean {
  return primitivesOf(resource).every(({ agent }) => kindOf(agent).setsAddresses);
}

/** Copies that run on every node do not need the lease. */
export function isCopied(resource: ResourceConfig): boolean {
  return resource.kind === 'clone' && resource.promotable === undefined && resource.unique !== true;
}

/** The resource writes no shared data, by its configuration: two nodes may run it for a moment. */
export function isStateless(
  resource: ResourceConfig,
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
): boolean {
  return primitivesOf(resource).every(
    (part) =>
      settingsOf(config, part.id).overlap === 'allowed' || attributeOfCheck(part) !== undefined,
  );
}

/** A cluster without resources may get any, so it does not count. */
export function isAllStateless(config: Pick<ClusterConfig, 'resources' | 'defaults'>): boolean {
  const { resources } = config;
  return resources.length > 0 && resources.every((resource) => isStateless(resource, config));
}

/** One of two nodes continues with it, or starts it, also without a quorum. */
function isOverlapping(resource: ResourceConfig, { config, level }: SurvivalFacts): boolean {
  return primitivesOf(resource).every(({ id }) => mayOverlap(settingsOf(config, id), level));
}

export const acceptOutage: Remedy = {
  text: 'accept this risk',
  command: 'holdfast set accept-outage=true',
};
const secondNode: Remedy = { text: 'add another node', command: 'holdfast node add root@HOST' };
const moreVoters: Remedy = { text: 'let more nodes vote', command: 'holdfast node role NODE auto' };
const witness: Remedy = {
  text: 'add a witness',
  command: 'holdfast node add root@HOST, then holdfast node role HOST witness',
};
const devices: Remedy = {
  text: 'add a fence device for each node',
  command: 'holdfast fence create --help',
};
const twoNodeMode: Remedy = {
  text: 'use your fence devices',
  command: 'holdfast set two-node=true takeover=fencing on-lease-lost=keep',
};

function twoNodeRemedies(facts: SurvivalFacts, namedMax: number): readonly Remedy[] {
  const { config, canFence } = facts;
  const ids = config.resources
    .filter((it) => couldOverlap(it, config) && !facts.internalParts?.includes(it.id))
    .slice(0, namedMax)
    .map(({ id }) => id);
  const stateless = {
    text: `if ${listText(ids)} ${ids.length === 1 ? 'writes' : 'write'} no shared data`,
    command: ids.map((id) => `holdfast resource set ${id} overlap=allowed`).join(' && '),
  };
  return [witness, canFence ? twoNodeMode : devices, ...(ids.length > 0 ? [stateless] : [])];
}

/** Whether `overlap: allowed` would be accepted for a resource that does not have it. */
function couldOverlap(
  resource: ResourceConfig,
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
): boolean {
  if (resource.kind === 'clone' && resource.promotable !== undefined) return false;
  return primitivesOf(resource).every((part) => {
    const { overlap, needs } = settingsOf(config, part.id);
    const waits = needs === 'fencing' || needs === 'unfencing';
    return overlap !== 'allowed' && !waits && !writesSharedData(part);
  });
}
