import { sortedBy } from '../base/order.ts';
import { causeKindOf, causeKinds, inCauseOrder } from '../model/cause-order.ts';
import { INFINITY_SCORE, type Rule } from '../model/config.ts';
import {
  mayOverlap,
  mayStillRun,
  needsProof,
  waitsForProof,
} from '../model/fencing/takeover-needs.ts';
import type { InstanceId, NodeId, ResourceId } from '../model/ids.ts';
import { type BarredNode, barredNodes, easiestNode, nextStep } from '../model/next-step.ts';
import type { Assignment, Candidate } from '../model/plan.ts';
import { primaryRoleOf, type Reason } from '../model/reason.ts';
import { reasonText } from '../model/reason-text.ts';
import { chainSettings, chainTo } from '../model/resources/resource-settings.ts';
import { openStarts } from '../model/status.ts';
import type { ExplainInput } from './explain.ts';

/** One thing that keeps an instance from running, with its text. */
export interface Obstacle {
  /** The cause; of a dependency that cannot run: the cause of that. */
  readonly reason: Reason;
  readonly text: string;
  readonly command: string | undefined;
}

/**
 * All that keeps an instance from running, in the fixed order of causes. The scheduler names the cause that decided;
 * what would bar it as well is read from the configuration, the facts and the scores of the nodes.
 */
export function obstaclesOf(
  input: ExplainInput,
  assignment: Assignment,
  held: readonly Reason[] = [],
): readonly Obstacle[] {
  return obstaclesBeside(input, assignment, held, new Set([assignment.resource]));
}

function obstaclesBeside(
  input: ExplainInput,
  assignment: Assignment,
  held: readonly Reason[],
  explained: ReadonlySet<ResourceId>,
): readonly Obstacle[] {
  const { resource } = assignment;
  const own = ownCauses(input, assignment, held);
  // An instance that is only held back on its way to a node has a possible node.
  const { shared, barred } = sharedCauses(
    input,
    held.length > 0 ? [] : nodeCauses(input, assignment),
  );
  const whole = inCauseOrder(distinct([...own, ...shared]));
  const texts = new Set(whole.map(reasonText));
  const obstacles = whole.map((reason) => ({
    kind: causeKindOf(reason),
    obstacle: obstacleOf(input, reason, resource, explained, texts),
  }));
  if (barred.length > 0) {
    const refusals = barred.flatMap(({ node, causes }) =>
      causes.map((because) => ({ node, because })),
    );
    const first = easiestNode(refusals, resource)?.causes[0];
    const unit = assignment.reason.rule === 'no-node' ? assignment.reason.resource : resource;
    const reason: Reason = { rule: 'no-node', resource: unit, refusals };
    const command = nextStep(reason, resource)?.command;
    const kind = first === undefined ? 'none' : causeKindOf(first);
    obstacles.push({ kind, obstacle: { reason, text: reasonText(reason), command } });
  }
  return causeKinds.flatMap((kind) =>
    obstacles.filter((item) => item.kind === kind).map((item) => item.obstacle),
  );
}

/** Causes that hold on whichever node. */
function ownCauses(
  input: ExplainInput,
  assignment: Assignment,
  held: readonly Reason[],
): readonly Reason[] {
  const { instance, resource, node, reason } = assignment;
  const isCause = node === undefined && reason.rule !== 'no-node' && causeKindOf(reason) !== 'none';
  return [
    ...held,
    ...lostOwners(input, instance, resource),
    ...failedStops(input, instance),
    ...modesOf(input, resource),
    ...missingFirsts(input, resource),
    ...(isCause ? [reason] : []),
  ];
}

/** What may still run on a lost node must not start elsewhere. */
function lostOwners(
  input: ExplainInput,
  instance: InstanceId,
  resource: ResourceId,
): readonly Reason[] {
  const { facts } = input;
  const settings = chainSettings(input, chainTo(input.resources, resource));
  if (mayOverlap(settings, facts.level)) return [];
  const isProofNeeded = proofNeeded(input, resource);
  const assigned = facts.instances.filter(({ assignment }) => assignment !== undefined);
  const given = [...assigned, ...openStarts(facts)].filter((item) => item.instance === instance);
  return facts.members
    .filter((member) => mayStillRun(member, resource, isProofNeeded(member.node)))
    .filter(({ node }) => given.some((item) => item.node === node))
    .map(
      ({ node }): Reason => ({
        rule: 'waits-for-lost-node',
        resource,
        node,
        ...(isProofNeeded(node) ? { needsProof: true } : {}),
      }),
    );
}

/** Whether a resource waits for the proof that a lost node is off, by the rule of the scheduler. */
function proofNeeded(input: ExplainInput, resource: ResourceId): (node: NodeId) => boolean {
  const chain = chainTo(input.resources, resource);
  const [primitive] = chain;
  const settings = chainSettings(input, chain);
  const options = { takeover: input.options?.takeover ?? 'lease' } as const;
  if (primitive?.kind !== 'primitive') return () => needsProof(settings.needs, options);
  return (node) =>
    waitsForProof(
      { primitive, settings },
      options,
      input.canBeFenced?.(node) === true,
      input.facts,
    );
}

/** A failed stop: the instance may still be running. */
function failedStops({ facts }: ExplainInput, instance: InstanceId): readonly Reason[] {
  const joined = facts.members.filter(({ presence }) => presence === 'joined');
  return facts.instances.flatMap((item): readonly Reason[] => {
    const isThere = joined.some(({ node }) => node === item.node);
    if (item.instance !== instance || item.blocked === undefined || !isThere) return [];
    return [{ rule: 'blocked', instance, node: item.node, text: item.blocked.reason }];
  });
}

/** Resources that must start before it or run with it, and will not run. */
function missingFirsts(input: ExplainInput, resource: ResourceId): readonly Reason[] {
  return (input.rules ?? []).flatMap((rule): readonly Reason[] => {
    const needed = neededByRule(rule);
    if (needed === undefined || !isPartOf(input, resource, needed.by)) return [];
    return isNowhere(input, needed.what) ? [needed.reason] : [];
  });
}

interface Need {
  readonly by: ResourceId;
  readonly what: ResourceId;
  readonly reason: Reason;
}

function neededByRule(rule: Rule): Need | undefined {
  if (rule.kind === 'order' && rule.strength === 'mandatory') {
    const { id, first, then } = rule;
    return { by: then, what: first, reason: { rule: 'order', id, first, then } };
  }
  if (rule.kind === 'colocation' && rule.score >= INFINITY_SCORE) {
    const { id, dependent, primary, score, by: attribute } = rule;
    const role = primaryRoleOf(rule.primaryRole);
    const reason = { rule: 'colocation', id, dependent, primary, ...role, score } as const;
    const whole = attribute === undefined ? reason : { ...reason, attribute };
    return { by: dependent, what: primary, reason: whole };
  }
  return undefined;
}

/** Whether no part of it is to run anywhere. */
function isNowhere(input: ExplainInput, resource: ResourceId): boolean {
  const parts = input.assignments.filter((item) => isPartOf(input, item.resource, resource));
  return parts.length > 0 && parts.every((item) => item.node === undefined);
}

/** Whether copies of a promotable clone are to run, and none of them is to be promoted. */
function isUnpromoted(input: ExplainInput, resource: ResourceId): boolean {
  const clone = input.resources.find(({ id }) => id === resource);
  if (clone?.kind !== 'clone' || clone.promotable === undefined) return false;
  const copies = input.assignments.filter((item) => isPartOf(input, item.resource, resource));
  return !isNowhere(input, resource) && copies.every(({ role }) => role !== 'promoted');
}

/**
 * What keeps an instance as it is on the node where it runs or has failed: the cluster, the node or the resource
 * is not to be touched.
 */
export function holdsOf(input: ExplainInput, assignment: Assignment): readonly Reason[] {
  const { resource, instance, node, reason } = assignment;
  const placement = input.placementsOf?.(resource).find((item) => item.instance === instance);
  const here = placement?.candidates.find((candidate) => candidate.node === node);
  const resting = (here?.reasons ?? []).filter((item) => item.rule === 'node-maintenance');
  return inCauseOrder(distinct([...modesOf(input, resource), ...resting, reason]));
}

/** What people have asked for: maintenance, hands off, stopped. */
function modesOf(input: ExplainInput, resource: ResourceId): readonly Reason[] {
  const chain = chainTo(input.resources, resource);
  const { maintenance, managed, targetRole } = chainSettings(input, chain);
  // Named after the resource or group that sets it; after the resource itself for a default.
  const sayer = (key: 'maintenance' | 'managed' | 'targetRole'): ResourceId =>
    chain.find((item) => item.meta[key] !== undefined)?.id ?? resource;
  const modes: (Reason | false | undefined)[] = [
    input.options?.maintenance && { rule: 'cluster-maintenance' },
    input.options?.stopAll && { rule: 'stop-all' },
    maintenance && { rule: 'resource-maintenance', resource: sayer('maintenance') },
    !managed && { rule: 'unmanaged', resource: sayer('managed') },
    targetRole === 'stopped' && { rule: 'intended-stop', resource: sayer('targetRole') },
  ];
  return modes.filter((mode) => mode !== undefined && mode !== false);
}

/** The reason for each node, if the resource can run on none. Witnesses are omitted: they never run resources. */
function nodeCauses(input: ExplainInput, assignment: Assignment): readonly BarredNode[] {
  const { instance, reason, resource } = assignment;
  const placement = input.placementsOf?.(resource).find((item) => item.instance === instance);
  const candidates = placement?.candidates ?? [];
  const explained = reason.rule === 'no-node' ? reason.refusals : [];
  const weighed = candidates.map((candidate) => ({
    node: candidate.node,
    bars: barsOf(candidate).filter((bar) => isBarThere(input, resource, bar, candidate)),
  }));
  const refusals = [
    ...explained,
    ...weighed.flatMap(({ node, bars }) => bars.map((because) => ({ node, because }))),
  ];
  // Its present node comes first: of nodes that are equally hard to free, that one is named.
  const sits = (node: NodeId): string => (isSitting(input, instance, node) ? '' : node);
  const barred = barredNodes(sortedBy(refusals, (refusal) => sits(refusal.node)))
    .map((item) => ({ ...item, causes: distinct(item.causes) }))
    .filter(({ causes }) => causes.every((cause) => cause.rule !== 'witness'));
  // A copy with a single possible node: the obstacle there is reported directly.
  const [only] = barred;
  const isRepeated = only?.causes.every((cause) => reasonText(cause) === reasonText(reason));
  if (barred.length === 1 && isRepeated) return [];
  const isFree = weighed.some(({ bars }) => bars.length === 0);
  return isFree && explained.length === 0 ? [] : barred;
}

function isSitting({ facts }: ExplainInput, instance: InstanceId, node: NodeId): boolean {
  return facts.instances.some(
    (item) =>
      item.instance === instance &&
      item.node === node &&
      (item.blocked !== undefined || item.role !== 'stopped'),
  );
}

/** What bars a node: absolute refusals, or else whatever pushes it below zero. */
export function barsOf({ score, reasons, terms }: Candidate): readonly Reason[] {
  if (score >= 0) return [];
  const refusals =
    terms === undefined
      ? reasons.filter((reason) => isRefusal(reason))
      : terms.filter((term) => term.score <= -INFINITY_SCORE).map((term) => term.reason);
  if (refusals.length > 0) return refusals;
  return terms === undefined
    ? reasons.filter((reason) => 'score' in reason && Number(reason.score) < 0)
    : terms.filter((term) => term.score < 0).map((term) => term.reason);
}

/**
 * Obstacles that dependents pass on do not count. A colocation excludes only nodes without the other resource, or with
 * it if they must be apart.
 */
function isBarThere(
  input: ExplainInput,
  resource: ResourceId,
  reason: Reason,
  { node, terms }: Candidate,
): boolean {
  if (reason.rule === 'group') return isPartOf(input, resource, reason.member);
  // The policy also takes a resource that stays stopped after a failure for one that is set to stopped.
  if (reason.rule === 'intended-stop') {
    return modesOf(input, reason.resource).some(({ rule }) => rule === 'intended-stop');
  }
  if (reason.rule !== 'colocation') return true;
  if (!isPartOf(input, resource, reason.dependent)) return false;
  if (terms !== undefined) return true;
  const isThere = input.assignments.some(
    (item) => item.node === node && isPartOf(input, item.resource, reason.primary),
  );
  return reason.score > 0 ? !isThere : isThere;
}

function isRefusal(reason: Reason): boolean {
  if (reason.rule === 'colocation') return Math.abs(reason.score) >= INFINITY_SCORE;
  if ('score' in reason) return (reason.score ?? 0) <= -INFINITY_SCORE;
  return causeKindOf(reason) !== 'none';
}

/**
 * Some causes are no matter of nodes, though they bar each: what people ask for, tickets, and "must be with" while the
 * other one runs nowhere. Without them the nodes on which nothing else is in the way are free.
 */
function sharedCauses(
  input: ExplainInput,
  barred: readonly BarredNode[],
): {
  readonly shared: readonly Reason[];
  readonly barred: readonly BarredNode[];
} {
  const isShared = (reason: Reason): boolean =>
    reason.rule === 'colocation'
      ? reason.score > 0 &&
        (isNowhere(input, reason.primary) || isUnpromoted(input, reason.primary))
      : !('node' in reason);
  const shared = distinct(barred.flatMap(({ causes }) => causes.filter(isShared)));
  if (shared.length === 0) return { shared, barred };
  const rest = barred.map(({ node, causes }) => ({
    node,
    causes: causes.filter((cause) => !isShared(cause)),
  }));
  return { shared, barred: rest.every(({ causes }) => causes.length > 0) ? rest : [] };
}

function obstacleOf(
  input: ExplainInput,
  reason: Reason,
  resource: ResourceId,
  explained: ReadonlySet<ResourceId>,
  texts: Set<string>,
): Obstacle {
  const needed = neededBy(reason);
  const plain = {
    reason,
    text: reasonText(reason),
    command: nextStep(reason, resource)?.command,
  };
  if (needed === undefined || explained.has(needed)) return plain;
  if (isUnpromoted(input, needed)) {
    const text = `no copy of ${needed} is promoted`;
    return { reason, text, command: `holdfast why ${needed}` };
  }
  const beyond = input.assignments.filter((item) => isPartOf(input, item.resource, needed));
  const path = new Set([...explained, needed]);
  for (const item of beyond) {
    if (item.node !== undefined) continue;
    const [first] = obstaclesBeside(input, item, [], path);
    if (first === undefined) continue;
    if (texts.has(first.text)) return { ...plain, command: first.command ?? plain.command };
    texts.add(first.text);
    const text = `${first.text}, and ${plain.text}`;
    return { reason: first.reason, text, command: first.command ?? plain.command };
  }
  return plain;
}

function isPartOf(input: ExplainInput, resource: ResourceId, whole: ResourceId): boolean {
  return chainTo(input.resources, resource).some((item) => item.id === whole);
}

/** The other resource without which this one does not run. */
export function neededBy(reason: Reason): ResourceId | undefined {
  switch (reason.rule) {
    case 'order':
    case 'waits-for':
      return reason.first;
    case 'group':
      return reason.waitsFor;
    case 'warm-standby':
      return reason.member;
    case 'colocation':
      return reason.score > 0 ? reason.primary : undefined;
    default:
      return undefined;
  }
}

function distinct(reasons: readonly Reason[]): readonly Reason[] {
  const byText = new Map(reasons.map((reason) => [reasonText(reason), reason]));
  return [...byText.values()];
}
