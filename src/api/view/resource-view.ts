import { sortedTexts } from '../../base/order.ts';
import { agentName } from '../../model/agents/agent-spec.ts';
import type { PrimitiveConfig, ResourceConfig } from '../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { isReleasedAndDown } from '../../model/lease/released.ts';
import {
  chainSettings,
  chainTo,
  partsOf as partsOfResource,
} from '../../model/resources/resource-settings.ts';
import { addressesOf, isWarm, type WarmGroup } from '../../model/resources/warm-standby.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { missingPartner } from '../partner-problems.ts';
import { lacksPrimary, lostPrimary } from '../primary-problems.ts';
import type { StatusReport } from '../requests.ts';
import { viewOf } from './cluster-view.ts';
import {
  type InstanceState,
  type InstanceView,
  isWorking,
  type UnknownCause,
} from './instance-view.ts';
import { isRunAlone } from './run-alone.ts';
import { seenStatus } from './seen-status.ts';

/** How a resource is, in one word of the glossary. */
export type ResourceState =
  | 'running'
  | 'starting'
  | 'stopping'
  | 'stopped'
  | 'failed'
  | 'blocked'
  | 'unknown';

/** One line of a resource list. */
export interface ResourceView {
  readonly name: string;
  /** 0 at the top, 1 within a group or clone, 2 within a cloned group. */
  readonly depth: number;
  readonly kind: ResourceConfig['kind'];
  readonly agent: string | undefined;
  readonly state: ResourceState;
  /** Where it runs, or is about to. */
  readonly nodes: readonly string[];
  /** The nodes where it is known to run without a failure; of a group, with all its members. */
  readonly runningOn: readonly string[];
  /** The state on those of `nodes` where it does not simply run; absent: all of them have its `state`. */
  readonly stateOn?: Readonly<Record<string, ResourceState>> | undefined;
  /** With the state `unknown`: the nodes on which it may be running, and why. */
  readonly unknownOn?: Readonly<Record<string, UnknownCause>> | undefined;
  /** The nodes where it is promoted. */
  readonly promoted: readonly string[];
  /** For a promotable clone and its parts: copies run, and the promoted one is missing. */
  readonly lacksPrimary?: true;
  /** With `lacksPrimary`: it may still be promoted on a lost node. */
  readonly isPrimaryLost?: true;
  /** With the state `running`: it has done its work and has ended. For rules and counts it still runs. */
  readonly isFinished?: true | undefined;
  /** It takes part in the pause of the asked node, which has no lease. */
  readonly isPaused?: true | undefined;
  /** With `isPaused`: the pause has only removed floating addresses of it, and has frozen no process. */
  readonly isAddressRemoved?: true | undefined;
  /** With the state `stopped`: a person has stopped it on one of `nodes`, which stays its owner. */
  readonly isStoppedByHand?: true | undefined;
  /** With the state `unknown`: it is stopped on the asked node, which continues alone. */
  readonly isStoppedHere?: true | undefined;
  /** Wall clock, ms since 1970; undefined where it has no single answer. */
  readonly sinceMs: number | undefined;
  readonly stoppedByWish: boolean;
  /** Whether the cluster may act on it. */
  readonly managed: boolean;
}

/** The resources of a cluster with their state, in the order of the configuration. */
export function resourceViews(report: StatusReport): readonly ResourceView[] {
  const status = seenStatus(report);
  return status.resources.flatMap((resource) => viewsOf(status, resource, []));
}

/** The same for one of them. */
export function resourceView(report: StatusReport, id: ResourceId): ResourceView | undefined {
  const status = seenStatus(report);
  const [resource, ...holders] = chainTo(status.resources, id);
  return resource && viewsOf(status, resource, holders)[0];
}

/** The effective setting of a resource, its own or inherited. */
interface Held {
  readonly stoppedByWish: boolean;
  readonly managed: boolean;
}

function heldBy(status: StatusReport, chain: readonly ResourceConfig[]): Held {
  const { targetRole, managed, maintenance } = chainSettings(status, chain, status.wallMs);
  const isLeftAlone = maintenance || status.options.maintenance;
  return { stoppedByWish: targetRole === 'stopped', managed: managed && !isLeftAlone };
}

/** `holders`: its groups and clones, innermost first. */
function viewsOf(
  status: StatusReport,
  resource: ResourceConfig,
  holders: readonly ResourceConfig[],
): readonly ResourceView[] {
  const chain = [resource, ...holders];
  const held = heldBy(status, chain);
  if (resource.kind === 'primitive') {
    return [whileAlone(status, resource, primitiveView(status, resource, holders.length, held))];
  }
  const parts = partsOfResource(resource).flatMap((part) => viewsOf(status, part, chain));
  const whole = holderView(resource, holders.length, parts, held);
  const views = [isWarm(resource) ? warmView(resource, whole, parts) : whole, ...parts];
  if (!lacksPrimary(status, resource)) return views;
  const doubt = lostPrimary(status, resource) === undefined ? {} : { isPrimaryLost: true as const };
  return views.map((view) => ({ ...view, lacksPrimary: true, ...doubt }));
}

function primitiveView(
  status: StatusReport,
  { id, agent }: PrimitiveConfig,
  depth: number,
  held: Held,
): ResourceView {
  const all = viewOf(status).of(id);
  const state = stateOf(all);
  const started = all.filter((it) => isShownAsStarted(it, state));
  const having = (wanted: InstanceState): readonly InstanceView[] =>
    all.filter((it) => it.state === wanted);
  // Other copies run on while one starts.
  const at = state === 'starting' ? [...having('starting'), ...started] : started;
  const troubled = all.filter((it) => (it.blocked ?? it.failed) !== undefined);
  const nodes = nodesOf(at.length === 0 && state !== 'stopped' ? troubled : at);
  const stateAt = (node: string): ResourceState => stateOf(all.filter((it) => it.node === node));
  const isPaused = state !== 'running' && having('paused').length > 0;
  const byHandMs = started.flatMap(({ degraded }) =>
    degraded?.isStoppedByHand ? degraded.sinceMs : [],
  );
  // Instances that a node took down with it stopped then, and not when they were started.
  const stoppedMs = ({ state, last, node, sinceMs }: InstanceView): number =>
    state === 'stopped' && last !== 'stopped'
      ? (status.facts.members.find((it) => it.node === node)?.sinceMs ?? sinceMs)
      : sinceMs;
  const unknown = having('unknown').flatMap(({ node, cause }) => (cause ? [[node, cause]] : []));
  return {
    name: id,
    depth,
    kind: 'primitive',
    agent: agentName(agent),
    state,
    nodes,
    ...differences(state, nodes, stateAt),
    ...(state === 'unknown' && { unknownOn: Object.fromEntries(unknown) }),
    runningOn: nodesOf(all.filter(isWorking)),
    promoted: nodesOf(started.filter(({ isPromoted }) => isPromoted)),
    ...(state === 'running' && started.every(({ finishedMs }) => finishedMs !== undefined)
      ? { isFinished: true }
      : {}),
    ...(isPaused && { isPaused }),
    ...(isPaused && kindOf(agent).setsAddresses && { isAddressRemoved: true }),
    ...(state === 'stopped' && byHandMs.length > 0 && { isStoppedByHand: true }),
    sinceMs: newestOf(
      state === 'stopped'
        ? byHandMs.length > 0
          ? byHandMs
          : all.map(stoppedMs)
        : started.map(({ finishedMs, sinceMs }) => finishedMs ?? sinceMs),
    ),
    ...held,
  };
}

/** A resource that runs lists only the nodes on which it is known to run. Another one also lists where it was last. */
function isShownAsStarted({ state, last }: InstanceView, whole: ResourceState): boolean {
  return whole === 'running' ? state === 'running' : last !== 'stopped' && state !== 'stopped';
}

function nodesOf(instances: readonly InstanceView[]): readonly string[] {
  return sortedTexts(new Set(instances.map(({ node }) => node)));
}

/** A node that continues alone, or after `run-here`, shows its own state of a resource, although a node that is only cut off may run it. */
function whileAlone(
  status: StatusReport,
  { id }: PrimitiveConfig,
  view: ResourceView,
): ResourceView {
  if (view.isStoppedByHand || (view.state !== 'unknown' && view.state !== 'stopped')) return view;
  const isAlone = status.interim?.assumed
    ? isRunAlone(status, id)
    : missingPartner(status) !== undefined;
  if (!isAlone && !status.emergencyRuns?.some(({ resource }) => resource === id)) return view;
  const { self, facts, bans = [], actions } = status;
  const isOwn = ({ instance, node }: Pick<InstanceStatus, 'instance' | 'node'>): boolean =>
    node === self && primitiveOf(instance) === id;
  const failure = facts.failures.findLast(isOwn);
  const waits =
    bans.some(({ resource, node }) => resource === id && node === self) ||
    actions.some((action) => isOwn(action) && action.blockedBy?.rule === 'backs-off');
  if (failure !== undefined && waits && !view.stoppedByWish)
    return { ...view, state: 'failed', nodes: [self], sinceMs: failure.atMs };
  if (view.state === 'stopped') return view;
  return { ...view, nodes: [], sinceMs: undefined, isStoppedHere: true };
}

/** Says which nodes the state is about, if that is not all of them. */
function differences(
  state: ResourceState,
  nodes: readonly string[],
  stateAt: (node: string) => ResourceState,
): Pick<ResourceView, 'stateOn'> {
  if (state === 'running' || nodes.length < 2) return {};
  const states = nodes.map((node) => [node, stateAt(node)] as const);
  if (states.every(([, own]) => own === state)) return {};
  return { stateOn: Object.fromEntries(states.filter(([, own]) => own !== 'running')) };
}

function newestOf(times: readonly number[]): number | undefined {
  return times.length === 0 ? undefined : Math.max(...times);
}

/** The first of these that any instance has is the state of its primitive. */
const deciding = ['blocked', 'starting', 'stopping', 'failed', 'running'] as const;

function stateOf(instances: readonly InstanceView[]): ResourceState {
  const has = (wanted: InstanceState): boolean => instances.some(({ state }) => state === wanted);
  const state = deciding.find(has);
  if (state !== undefined) return state;
  if (has('held')) return 'stopped';
  if (has('unknown')) return 'unknown';
  return instances.some((it) => it.failed && !isReleasedAndDown(it)) ? 'failed' : 'stopped';
}

/** The states from worst to best: a group or clone is as bad as its worst part. */
const worst: readonly ResourceState[] = [
  'blocked',
  'failed',
  'unknown',
  'stopping',
  'starting',
  'stopped',
  'running',
];

function holderView(
  resource: ResourceConfig,
  depth: number,
  parts: readonly ResourceView[],
  held: Held,
): ResourceView {
  const worstOf = (states: readonly ResourceState[]): ResourceState =>
    worst.find((state) => states.includes(state)) ?? 'stopped';
  const state = worstOf(parts.map((part) => part.state));
  const nodes = sortedTexts(new Set(parts.flatMap((part) => part.nodes)));
  const stateAt = (node: string): ResourceState =>
    worstOf(parts.map((part) => stateOfPartOn(part, node)));
  const paused = state === 'running' ? [] : parts.filter(({ isPaused }) => isPaused);
  return {
    name: resource.id,
    depth,
    kind: resource.kind,
    agent: undefined,
    state,
    nodes,
    ...(resource.kind === 'clone' ? differences(state, nodes, stateAt) : {}),
    runningOn: (parts[0]?.runningOn ?? []).filter((node) =>
      parts.every(({ runningOn }) => runningOn.includes(node)),
    ),
    promoted: sortedTexts(new Set(parts.flatMap(({ promoted }) => promoted))),
    ...(state === 'running' && parts.every(({ isFinished }) => isFinished)
      ? { isFinished: true }
      : {}),
    ...(paused.length > 0 && { isPaused: true }),
    ...(paused.length > 0 &&
      paused.every((it) => it.isAddressRemoved) && { isAddressRemoved: true }),
    ...(state === 'stopped' && parts.some((it) => it.isStoppedByHand) && { isStoppedByHand: true }),
    ...(state === 'unknown' && parts.some((it) => it.isStoppedHere) && { isStoppedHere: true }),
    ...(state === 'unknown' && {
      unknownOn: Object.assign({}, ...parts.map((it) => it.unknownOn)),
    }),
    sinceMs: undefined,
    ...held,
  };
}

function stateOfPartOn({ state, nodes, stateOn }: ResourceView, node: string): ResourceState {
  if (!nodes.includes(node)) return 'stopped';
  if (stateOn === undefined) return state;
  return (Object.hasOwn(stateOn, node) ? stateOn[node] : undefined) ?? 'running';
}

/** A group with a warm standby is where its addresses are, and as well as its members are there. */
function warmView(
  group: WarmGroup,
  whole: ResourceView,
  parts: readonly ResourceView[],
): ResourceView {
  const names: readonly string[] = addressesOf(group).map(({ id }) => id);
  const addresses = parts.filter(({ name }) => names.includes(name));
  const { stoppedByWish, managed } = whole;
  const { state, nodes } = holderView(group, whole.depth, addresses, { stoppedByWish, managed });
  if (addresses.some(({ isStoppedHere }) => isStoppedHere)) return { ...whole, nodes };
  if (state !== 'running' || whole.runningOn.length > 0) {
    return { ...whole, state: state === 'stopped' ? whole.state : state, nodes };
  }
  // Servers may run on other nodes only.
  return { ...whole, state: whole.state === 'running' ? 'stopped' : whole.state, nodes };
}

/** The state of a resource for people. */
export function stateText(view: ResourceView): string {
  const { state, stoppedByWish, lacksPrimary, isPrimaryLost } = view;
  if (state === 'running' && lacksPrimary) return isPrimaryLost ? 'primary lost' : 'no primary';
  if (view.isFinished) return 'finished';
  if (view.isAddressRemoved && view.agent !== undefined) return 'removed here';
  if (view.isPaused && !view.isAddressRemoved) return 'paused here';
  if (view.isStoppedByHand && state === 'stopped') return 'stopped by hand';
  if (view.isStoppedHere) return stoppedByWish ? 'stopped here (on request)' : 'stopped here';
  return state === 'stopped' && stoppedByWish ? 'stopped (on request)' : state;
}

/** The nodes of a resource as text, promoted ones first: `gamma (promoted), alpha, beta (starting)`. */
export function placesText(
  { nodes, promoted, stateOn = {}, unknownOn, isPaused }: ResourceView,
  separator: string,
): string {
  // Beside `paused here`, nothing else says that these are only the last reports.
  if (isPaused && unknownOn !== undefined && nodes.length > 0)
    return nodes.map((node) => `${node} (unknown)`).join(separator);
  const others = nodes.filter((node) => !promoted.includes(node));
  const all = [...promoted, ...others].map((node) => {
    const marks = [
      promoted.includes(node) ? 'promoted' : '',
      Object.hasOwn(stateOn, node) ? stateOn[node] : '',
    ].filter(Boolean);
    return [node, ...marks.map((mark) => `(${mark})`)].join(' ');
  });
  return all.length === 0 ? '-' : all.join(separator);
}

/** The names of a resource and of everything that it consists of. */
export function partsOf(status: StatusReport, resource: string): readonly string[] {
  const views = resourceViews(status);
  const at = views.findIndex(({ name }) => name === resource);
  const top = views[at];
  if (top === undefined) return [];
  const rest = views.slice(at + 1);
  const end = rest.findIndex(({ depth }) => depth <= top.depth);
  return [top, ...(end < 0 ? rest : rest.slice(0, end))].map(({ name }) => name);
}
