import type {
  ClusterConfig,
  ClusterOptions,
  DefaultsConfig,
  ResourceConfig,
} from '../model/config.ts';
import type { ClusterEvent } from '../model/event.ts';
import { isSilent, workingCopies } from '../model/health/health-status.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { nextStep } from '../model/next-step.ts';
import { nextTryText } from '../model/next-try.ts';
import type { Assignment, Placement, PlannedAction } from '../model/plan.ts';
import type { Reason } from '../model/reason.ts';
import { listText, reasonText, refusalsText } from '../model/reason-text.ts';
import { type HeldStop, heldStops } from '../model/resources/by-hand.ts';
import { unfitCopies } from '../model/resources/fitness.ts';
import { primitivesOf, resourceById } from '../model/resources/resources.ts';
import { isWarm, unboundServers } from '../model/resources/warm-standby.ts';
import { type ClusterStatus, type InstanceStatus, works } from '../model/status.ts';
import { type Arrival, lastArrival, type StayRole } from './arrival.ts';
import { arrivalCause, sinceText } from './arrival-text.ts';
import { barsOf, holdsOf, type Obstacle, obstaclesOf } from './obstacles.ts';

/** The input for explanations. The status report of the control API contains all of it except the scores. */
export interface ExplainInput {
  readonly resources: readonly ResourceConfig[];
  readonly options?: Pick<ClusterOptions, 'maintenance' | 'stopAll'> &
    Partial<Pick<ClusterOptions, 'takeover'>>;
  readonly defaults?: DefaultsConfig;
  readonly assignments: readonly Assignment[];
  readonly actions: readonly PlannedAction[];
  readonly facts: ClusterStatus;
  /** Whether the asked node knows of a leader that a majority follows. */
  readonly quorate: boolean;
  readonly rules?: ClusterConfig['rules'];
  /** Whether a fence device can switch a node off; without it no device is known. */
  readonly canBeFenced?: (node: NodeId) => boolean;
  /** What was weighed for the instances of a primitive; without it only what decided is known. */
  readonly placementsOf?: (primitive: ResourceId) => readonly Placement[];
  /** With it, the explanation of a resource that runs says since when, and what has brought it there. */
  readonly history?: { readonly events: readonly ClusterEvent[]; readonly nowMs: number };
}

/** Why a resource runs where it runs, or why it does not. */
export interface Explanation {
  /** What is so, and why: the sentence without its command. */
  readonly statement: string;
  /** One sentence: the cause first, the next command last. */
  readonly sentence: string;
  readonly state: 'running' | 'changing' | 'waiting' | 'stopped' | 'unknown';
  /** The first cause. */
  readonly reason: Reason | undefined;
  /** Everything that keeps it from running, in the order of the report; empty where it runs. */
  readonly causes: readonly Reason[];
  /** The command at the end of the sentence. */
  readonly command: string | undefined;
}

/** Undefined where the configuration has no such resource and nothing of that name runs. */
export function explain(input: ExplainInput, resource: ResourceId): Explanation | undefined {
  const found = explainPlace(input, resource);
  const config = resourceById(input, resource);
  if (found === undefined || config === undefined) return found;
  const primitives = primitivesOf(config).map(({ id }) => id);
  const held = heldStops(input, input.facts).filter((it) =>
    primitives.includes(primitiveOf(it.instance)),
  );
  if (held.length > 0 && found.state === 'running') return explainManualStops(input, held);
  const unfit = unfitCopies(input.facts)
    .filter(({ instance }) => primitives.includes(primitiveOf(instance)))
    .map(({ text }) => text);
  const [unbound] = unboundServers(input, input.facts).filter((item) =>
    primitives.includes(item.resource),
  );
  if (unfit.length === 0 && unbound === undefined) return found;
  const { state, reason, causes } = found;
  const command = unbound === undefined ? found.command : `on ${unbound.node}: ${unbound.command}`;
  const text = [found.statement, ...unfit, ...(unbound ? [unbound.text] : [])].join('. ');
  return { ...explained(state, reason, text, command), causes };
}

/** The plan counts an instance that was stopped by hand as running. */
function explainManualStops({ facts }: ExplainInput, held: readonly HeldStop[]): Explanation {
  const causes = held.map(
    ({ instance, node }): Reason => ({ rule: 'stopped-by-hand', instance, node }),
  );
  const others = held.map(({ instance }) => workingCopies(primitiveOf(instance), facts));
  const text = held.map((it) => it.text).join('. ');
  if (others.some((copies) => copies.length === 0))
    return { ...explained('stopped', causes[0], text, held[0]?.command), causes };
  const nodes = listText([...new Set(others.flat().map(({ node }) => node))]);
  return explained(
    'running',
    causes[0],
    `${text}. The service continues on ${nodes}`,
    held[0]?.command,
  );
}

function explainPlace(input: ExplainInput, resource: ResourceId): Explanation | undefined {
  const config = resourceById(input, resource);
  const primitives =
    config === undefined ? [resource] : primitivesOf(config).map((primitive) => primitive.id);
  const own = input.assignments.filter((item) => primitives.includes(item.resource));
  if (own.length === 0) return explainRemoved(input, resource);
  if (!input.quorate) {
    const text = `no quorum: no majority of the voters confirms the writes of this node, so no decision about ${resource} is possible`;
    const reason: Reason = { rule: 'no-quorum', policy: 'stop' };
    return { ...explained('unknown', reason, text, 'holdfast quorum status'), causes: [reason] };
  }
  const { halt } = input.facts;
  const isActive = input.facts.instances.some(
    (item) => primitives.includes(primitiveOf(item.instance)) && isRunning(input, item),
  );
  if (halt !== undefined && !isActive) {
    const text = `the cluster was stopped by ${halt.by}, so ${resource} does not run`;
    return explained('stopped', undefined, text, 'holdfast cluster start');
  }
  if (isWarm(config)) return explainWarm(input, resource, own);
  const isClone = own.some((item) => item.instance.includes(':'));
  const cases = own.map((item) => explainInstance(input, item));
  const worst = mostUrgent(isClone ? cases.filter((item) => !isSpare(item)) : cases);
  if (worst !== undefined && worst.state !== 'running') return worst;
  const isSingle = own.length === 1 && promotionCause(input, own) === undefined;
  if (isSingle && worst !== undefined) return worst;
  return explainAll(input, resource, own, cases);
}

/** A group with a warm standby is where its addresses are. Its servers on other nodes are only named. */
function explainWarm(
  input: ExplainInput,
  group: ResourceId,
  own: readonly Assignment[],
): Explanation {
  const addresses = own.filter(({ instance }) => isExclusive(instance));
  const copies = own.filter(({ instance }) => !isExclusive(instance));
  const servers = [...new Set(copies.map(({ resource }) => resource))];
  const working = input.facts.instances.filter((item) => works(item) && isJoined(input, item.node));
  const ready = input.facts.members
    .map(({ node }) => node)
    .filter((node) =>
      servers.every((id) =>
        working.some((it) => it.node === node && primitiveOf(it.instance) === id),
      ),
    );
  const place = addresses[0]?.node;
  const cases = addresses.map((item) => explainInstance(input, item));
  // The servers are the cause only where those that the addresses need do not work.
  const needed = place === undefined || ready.includes(place) ? [] : copies;
  const ofServers = needed
    .filter(({ node }) => node === place || node === undefined)
    .map((item) => explainInstance(input, item))
    .filter((item) => !isSpare(item) || isCausedBy(place, item));
  const worst = mostUrgent([...ofServers, ...cases]);
  if (worst !== undefined && worst.state !== 'running') return worst;
  const found = explainAll(input, group, addresses, cases);
  const candidates = addresses
    .flatMap(({ resource }) => input.placementsOf?.(resource) ?? [])
    .flatMap(({ candidates }) => candidates);
  const isForbidden = (node: NodeId): boolean =>
    candidates.some((item) => item.node === node && barsOf(item).length > 0);
  const answers = (node: NodeId): boolean => !servers.some((id) => isSilent(id, node, input.facts));
  const others = ready.filter((node) => node !== place && !isForbidden(node) && answers(node));
  const next = ready.some((node) => node !== place)
    ? `holdfast why ${addresses[0]?.resource} --all-nodes`
    : `holdfast why ${servers[0]}`;
  const standby =
    others.length === 0
      ? 'No other node is ready as its warm standby'
      : `Its warm standby is ready on ${listText(others)}`;
  const command = others.length === 0 ? next : undefined;
  return explained(
    found.state,
    found.reason,
    `${found.statement}. ${standby}`,
    found.command ?? command,
  );
}

/** A copy that the clone does not need is no trouble. */
function isSpare(item: Explanation): boolean {
  const rule = item.reason?.rule;
  return item.state === 'stopped' && (rule === 'clone-limit' || rule?.startsWith('node-') === true);
}

function isCausedBy(node: NodeId | undefined, { reason }: Explanation): boolean {
  return reason !== undefined && 'node' in reason && reason.node === node;
}

function mostUrgent(cases: readonly Explanation[]): Explanation | undefined {
  for (const state of ['waiting', 'stopped', 'changing', 'unknown', 'running'] as const) {
    const found = cases.find((item) => item.state === state);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Every part runs as it should. */
function explainAll(
  input: ExplainInput,
  resource: ResourceId,
  own: readonly Assignment[],
  cases: readonly Explanation[],
): Explanation {
  const nodes = [...new Set(own.flatMap((item) => item.node ?? []))];
  const first = cases.find((item) => item.state === 'running') ?? cases[0];
  const promotion = promotionCause(input, own);
  if (promotion !== undefined) {
    const text = `${resource} runs on ${listText(nodes)}, and is promoted on ${promotion}`;
    return explained('running', first?.reason, text, undefined);
  }
  const isPlain = nodes.length === 1 && notPromotedText(own) === undefined;
  if (isPlain && first?.reason !== undefined) {
    return running(input, resource, nodes[0], first.reason, own);
  }
  if (nodes.length === 0) return explainNoCopy(resource, own);
  if (nodes.length > 1 && own.every(({ instance }) => isExclusive(instance))) {
    const places = own.flatMap(({ instance, node }) => (node ? `${instance} on ${node}` : []));
    const text = `the members of ${resource} are apart: ${listText(places)}`;
    return explained('running', first?.reason, text, undefined);
  }
  const text = `no rule excludes these nodes, so ${resource} runs on ${listText(nodes)}`;
  return explained(
    'running',
    first?.reason,
    `${text}${promotionText(own, input.actions)}`,
    undefined,
  );
}

/** `charlie since 06:40:57 UTC, because bravo lost contact`, if one copy is promoted, and has replaced another one. */
function promotionCause(input: ExplainInput, own: readonly Assignment[]): string | undefined {
  const promoted = own.filter(({ role }) => role === 'promoted');
  const isSettled = !input.actions.some(({ instance }) =>
    own.some((item) => item.instance === instance),
  );
  if (!isSettled || new Set(promoted.map(({ node }) => node)).size !== 1) return undefined;
  const found = arrivalAt(input, promoted, 'promoted');
  if (found?.arrival.end === undefined) return undefined;
  return `${found.arrival.node}${found.since}, because ${arrivalCause(found.arrival)}`;
}

/** Of the members of a group the one that came last, which may have been restarted alone. */
function arrivalAt(
  { history }: ExplainInput,
  assignments: readonly Assignment[],
  role: StayRole,
): { readonly arrival: Arrival; readonly since: string } | undefined {
  if (history === undefined) return undefined;
  const arrival = assignments
    .flatMap(({ resource, node }) => {
      const found = lastArrival(history.events, resource, role);
      return found !== undefined && found.node === node ? [found] : [];
    })
    .toSorted((a, b) => a.atMs - b.atMs)
    .at(-1);
  return arrival && { arrival, since: sinceText(arrival, history.nowMs) };
}

/** Where a promotable clone is promoted, or why nowhere; empty for other resources. */
function promotionText(own: readonly Assignment[], actions: readonly PlannedAction[]): string {
  const coming = actions.find(
    ({ action, instance }) =>
      action === 'promote' && own.some((item) => item.instance === instance),
  );
  if (coming !== undefined) {
    const wait = coming.blockedBy === undefined ? '' : `, but ${reasonText(coming.blockedBy)}`;
    return ` and will be promoted on ${coming.node}${wait}`;
  }
  const promoted = own.filter(({ role }) => role === 'promoted').flatMap(({ node }) => node ?? []);
  if (promoted.length > 0) return ` and is promoted on ${listText([...new Set(promoted)])}`;
  const cause = notPromotedText(own);
  return cause === undefined ? '' : `, but no copy is promoted: ${cause}`;
}

/** Why no copy of a promotable clone is promoted; undefined: one will be promoted, or none is needed. */
export function notPromotedText(own: readonly Assignment[]): string | undefined {
  if (own.some(({ role }) => role === 'promoted')) return undefined;
  const refusals = own.flatMap(({ node, notPromoted }) =>
    node === undefined || notPromoted === undefined ? [] : [{ node, because: notPromoted }],
  );
  return refusals.length === 0 ? undefined : refusalsText(refusals);
}

/** No copy of a clone runs: each has its own node, and its own cause. */
function explainNoCopy(resource: ResourceId, own: readonly Assignment[]): Explanation {
  const refusals = own.flatMap(({ reason }) =>
    'node' in reason ? [{ node: reason.node, because: reason }] : [],
  );
  const reason: Reason = { rule: 'no-node', resource, refusals };
  const text = `${reasonText(reason)}, so ${resource} does not run${nextTryText(reason)}`;
  const command = nextStep(reason, resource)?.command;
  return { ...explained('stopped', reason, text, command), causes: [reason] };
}

/** The same for one instance. */
export function explainInstance(input: ExplainInput, assignment: Assignment): Explanation {
  const { instance, resource, node, reason } = assignment;
  const mine = input.actions.filter((action) => action.instance === instance);
  const active = input.facts.instances.filter(
    (item) => item.instance === instance && isRunning(input, item),
  );
  const held = mine.find((action) => action.blockedBy !== undefined && action.action !== 'probe');
  if (held?.blockedBy !== undefined) return explainHeld(input, assignment, held, held.blockedBy);
  const start = mine.find((action) => action.action === 'start');
  if (start !== undefined) return explainStart(input, start, resource);
  const stop = mine.find((action) => action.action === 'stop');
  const places = active.map((item) => item.node).join(' and ');
  if (stop !== undefined) {
    const text = `${reasonText(stop.reason)}, so ${instance} is being stopped on ${stop.node}`;
    return explained('changing', stop.reason, text, nextStep(stop.reason, resource)?.command);
  }
  const isBlocked = input.facts.instances.some(
    (item) =>
      item.instance === instance && item.blocked !== undefined && isJoined(input, item.node),
  );
  if (isBlocked) return explainAbsence(input, assignment);
  const failure = active.find((item) => item.failed !== undefined)?.failed;
  if (failure !== undefined && active.length > 0) {
    const obstacles = holdsOf(input, assignment).map((cause) => ({
      reason: cause,
      text: reasonText(cause),
      command: nextStep(cause, resource)?.command,
    }));
    const end = `${instance} is not recovered, although it failed on ${failure.node}`;
    return hindered('waiting', obstacles, end);
  }
  if (node !== undefined && active.some((item) => item.node === node)) {
    return running(input, instance, node, reason, [assignment]);
  }
  if (active.length > 0) {
    const text = `${reasonText(reason)}, so ${instance} stays on ${places} unchanged`;
    return explained('running', reason, text, nextStep(reason, resource)?.command);
  }
  const former = isExclusive(instance) ? formerCopy(input, resource) : undefined;
  if (former === undefined) return explainAbsence(input, assignment);
  const text = `${reasonText(reason)}, so ${former.instance} stays on ${former.node} unchanged`;
  return explained('running', reason, text, nextStep(reason, resource)?.command);
}

/** A copy from the time when the resource was a clone, which the cluster does not stop. */
function formerCopy(input: ExplainInput, resource: ResourceId): InstanceStatus | undefined {
  return workingCopies(resource, input.facts).find(
    ({ instance }) =>
      !isExclusive(instance) &&
      !input.actions.some((it) => it.instance === instance && it.action === 'stop'),
  );
}

const mayStillRunBy: readonly Reason['rule'][] = ['blocked', 'waits-for-lost-node'];

/** It does not run, and nothing is being done about it. */
function explainAbsence(input: ExplainInput, assignment: Assignment): Explanation {
  const { instance, reason } = assignment;
  const obstacles = obstaclesOf(input, assignment);
  const isBlocked = obstacles.some(({ reason: { rule } }) => mayStillRunBy.includes(rule));
  const end = isBlocked ? 'it is not started on another node' : `${instance} does not run`;
  const state = isBlocked ? 'waiting' : 'stopped';
  if (obstacles.length > 0) return hindered(state, obstacles, end);
  return explained(state, reason, `${reasonText(reason)}, so ${end}`, undefined);
}

function hindered(
  state: Explanation['state'],
  obstacles: readonly Obstacle[],
  end: string,
): Explanation {
  const causes = obstacles.map((obstacle) => obstacle.reason);
  const texts = obstacles.map((obstacle) => obstacle.text).join(', and ');
  const command = obstacles.find((obstacle) => obstacle.command !== undefined)?.command;
  const text = `${texts}, so ${end}${nextTryText(causes[0])}`;
  return { ...explained(state, causes[0], text, command), causes };
}

/** Instances on a node that has left count as not running. */
function isRunning(input: ExplainInput, item: InstanceStatus): boolean {
  return item.role !== 'stopped' && isJoined(input, item.node);
}

function isJoined(input: ExplainInput, node: NodeId): boolean {
  return input.facts.members.some((item) => item.node === node && item.presence === 'joined');
}

function explainHeld(
  input: ExplainInput,
  assignment: Assignment,
  action: PlannedAction,
  cause: Reason,
): Explanation {
  const isStop = action.action === 'stop';
  const end = `${action.instance} cannot be ${isStop ? 'stopped' : 'started'} on ${action.node} yet`;
  if (!isStop) return hindered('waiting', obstaclesOf(input, assignment, [cause]), end);
  const text = `${reasonText(cause)}, so ${end}${nextTryText(cause)}`;
  return explained('waiting', cause, text, nextStep(cause, assignment.resource)?.command);
}

function explainStart(
  input: ExplainInput,
  start: PlannedAction,
  resource: ResourceId,
): Explanation {
  const { instance, node, reason } = start;
  if (start.inFlight) {
    const text = `${reasonText(reason)}, so ${instance} is being started on ${node}`;
    return explained('changing', reason, text, undefined);
  }
  const before = input.actions.filter((action) => start.after.includes(action.id));
  const probes = before.filter((action) => action.action === 'probe');
  if (probes.length > 0) {
    const nodes = probes.map((action) => action.node);
    const cause: Reason = { rule: 'waits-for-probe', resource, nodes };
    const text = `${reasonText(cause)}, so ${instance} is not started on ${node} yet`;
    return explained('changing', cause, text, undefined);
  }
  const own = before.find((action) => action.instance === instance);
  if (own !== undefined) {
    const what =
      own.node === node ? `is restarted on ${node}` : `moves from ${own.node} to ${node}`;
    return explained(
      'changing',
      reason,
      `${reasonText(reason)}, so ${instance} ${what}`,
      undefined,
    );
  }
  const first = before[0];
  const then = first === undefined ? '' : ` after "${first.id}"`;
  const text = `${reasonText(reason)}, so ${instance} will start on ${node}${then}`;
  // A resource that has left the configuration has no assignment, and `why` does not know it.
  const awaited = input.assignments.find((item) => item.instance === first?.instance);
  return explained('changing', reason, text, awaited && `holdfast why ${awaited.resource}`);
}

/** It runs on its assigned node; a cause with another node explains why it is not there. */
function running(
  input: ExplainInput,
  name: string,
  node: NodeId | undefined,
  reason: Reason,
  own: readonly Assignment[],
): Explanation {
  const [assignment] = own;
  const single = own.filter(({ instance }) => isExclusive(instance));
  const found = arrivalAt(input, single, 'started');
  const hasFinished = input.facts.instances.some(
    (item) => item.instance === name && item.node === node && item.finishedMs !== undefined,
  );
  if (hasFinished) {
    const text = `${name} has finished on ${node}, and runs again after a move, a change or a restart`;
    return explained('running', reason, text, undefined);
  }
  const fact = `${name} runs on ${node}${found?.since ?? ''}`;
  if (reason.rule === 'stickiness') {
    const cause = found && arrivalCause(found.arrival);
    const why = cause === undefined ? '; no other node is preferred' : `, because ${cause}`;
    return explained('running', reason, `${fact}${why}`, undefined);
  }
  // A rule says where a resource follows, and not what has moved both.
  const isLoss = reason.rule === 'colocation' && found?.arrival.end?.kind === 'node-lost';
  const text = `${reasonText(reason)}, so ${fact}${isLoss ? `, after ${arrivalCause(found.arrival)}` : ''}`;
  const command = assignment && nextStep(reason, assignment.resource)?.command;
  return explained('running', reason, text, command);
}

function explainRemoved(input: ExplainInput, resource: ResourceId): Explanation | undefined {
  const action = input.actions.find(({ instance }) => primitiveOf(instance) === resource);
  if (action === undefined) return undefined;
  const text = `${reasonText(action.reason)}, so it is being stopped on ${action.node}`;
  return explained('changing', action.reason, text, 'holdfast config show');
}

export function explained(
  state: Explanation['state'],
  reason: Reason | undefined,
  text: string,
  command: string | undefined,
): Explanation {
  const sentence = command === undefined ? text : `${text}; next: ${command}`;
  return { statement: text, sentence, state, reason, causes: [], command };
}
