import type { Reason } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import { firstsOf, type Link, type Links } from '../links.ts';
import { endsWith } from '../nodes.ts';
import { allPlaces, placesOf } from '../places.ts';
import type { Step } from '../policy/decision.ts';
import { nodeAt, type Situation } from '../situation.ts';
import { afterNeeds } from '../topology.ts';
import type { Instance, Part, Unit } from '../units.ts';
import type { Answer } from './ask-policy.ts';
import { restartWish } from './status-part.ts';
import { lazyVerdict, nothing, type Verdict } from './verdict.ts';
import { WhyPlaced } from './why-placed.ts';

export interface JudgeInput {
  readonly situation: Situation;
  readonly links: Links;
  readonly answer: Answer;
  readonly steps: StepIndex;
}

/** The steps of the policy by instance, with the cluster's own names. */
export type StepIndex = ReadonlyMap<Instance, readonly OwnStep[]>;

export interface OwnStep {
  readonly instance: Instance;
  readonly node: number;
  readonly step: Step;
  /** The reason of the step, with the cluster's own names. It is computed when it is read. */
  reason(): Reason;
}

/** A reason to leave an instance as it is. */
interface Hold {
  /** The node where it stays; undefined: it does not run, and must not be started. */
  readonly node: number | undefined;
  readonly reason: Reason;
  /** Set if the cluster must not touch it on any node; otherwise only on its own node. */
  readonly frozen: Reason | undefined;
}

export function indexSteps(situation: Situation, answer: Answer): StepIndex {
  const index = new Map<Instance, OwnStep[]>();
  for (const step of answer.decision.steps) {
    const instance = answer.names.ofStep(step);
    const node = situation.nodeIndex.get(step.node as never);
    if (instance === undefined || node === undefined) continue;
    const list = index.get(instance);
    const own = { instance, node, step, reason: () => answer.names.inReason(step.reason) };
    if (list === undefined) index.set(instance, [own]);
    else list.push(own);
  }
  return index;
}

/** The verdict about each instance, by its index. */
export function reachVerdicts(input: JudgeInput): readonly Verdict[] {
  const { situation } = input;
  const verdicts: Verdict[] = [];
  const why = new WhyPlaced(situation, input.answer);
  for (const unit of situation.units) {
    for (const part of unit.parts) {
      for (const instance of part.instances) {
        verdicts[instance.index] = firstVerdict(input, why, unit, part, instance);
      }
    }
  }
  for (const index of hearingOrder(input)) {
    const instance = situation.instances[index];
    const verdict = verdicts[index];
    if (instance === undefined || verdict === undefined) continue;
    verdicts[index] = withOthers(input, verdicts, instance, verdict);
  }
  return verdicts;
}

function firstVerdict(
  input: JudgeInput,
  why: WhyPlaced,
  unit: Unit,
  part: Part,
  instance: Instance,
): Verdict {
  const { situation } = input;
  const hold = holdOf(situation, part, instance);
  if (hold !== undefined) {
    const { node, reason, frozen } = hold;
    // It would not start here even if it were managed again.
    return node === undefined && frozen !== undefined
      ? lazyVerdict(held(hold), () => why.missingTicket(instance) ?? reason)
      : held(hold);
  }
  if (part.intended !== undefined) return { ...nothing, reason: part.intended };
  const placement = input.answer.placements[instance.index];
  const node =
    placement?.role === 'stopped' ? undefined : situation.nodeIndex.get(placement?.node as never);
  if (node === undefined) return lazyVerdict(nothing, () => why.nowhere(unit, instance));
  const restart = ownRestart(situation, part, instance, node);
  const role = placement?.role === 'promoted' ? 'promoted' : undefined;
  const { names } = input.answer;
  const notPromoted = placement?.notPromotedFor && names.inReason(placement.notPromotedFor);
  const placed = { ...nothing, node, role, notPromoted, restart } as const;
  return lazyVerdict(placed, () => names.inReason(why.here(unit, instance, node)));
}

function held({ node, reason, frozen }: Hold): Verdict {
  return { ...nothing, node, reason, frozen };
}

/** Why the instance itself needs a restart: it failed, a user requested it, its definition changed, or its start was overtaken. */
function ownRestart(
  situation: Situation,
  part: Part,
  instance: Instance,
  node: number,
): Reason | undefined {
  const local = localAt(instance.locals, node);
  if (!isActive(local)) return undefined;
  if (local.failure !== undefined) {
    const { node: at, action, reason: text } = local.failure;
    return { rule: 'failed', instance: instance.id, node: at, action, text };
  }
  const asked = restartWish(situation, part, local);
  if (asked !== undefined) return asked;
  if (!situation.changed.has(instance.id)) return situation.overtaken.get(instance.id);
  const { id } = nodeAt(situation, node);
  const due = situation.revisions.find((it) => it.instance === instance.id && it.node === id)?.due;
  return due ?? { rule: 'config-changed', resource: part.primitive.id };
}

/** Instances in the order of their dependencies: those that others need come first. */
function hearingOrder({ situation, links }: JudgeInput): readonly number[] {
  const parts = afterNeeds(
    situation.parts.map((part) => part.index),
    (part) => (links.ofThen.get(part) ?? []).map((link) => link.first.index),
  );
  return parts.flatMap((part) =>
    (situation.parts[part]?.instances ?? []).map((instance) => instance.index),
  );
}

/** Applies the dependencies: whether it can run, and whether another resource forces a restart. */
function withOthers(
  input: JudgeInput,
  verdicts: readonly Verdict[],
  instance: Instance,
  verdict: Verdict,
): Verdict {
  const { node, frozen } = verdict;
  if (node === undefined || frozen !== undefined) return verdict;
  const hindered = withoutOthers(input, verdicts, instance, verdict, node);
  if (hindered !== undefined) return hindered;
  const own = input.steps.get(instance) ?? [];
  const start = own.find((item) => item.step.action === 'start' && item.node === node);
  const stuck = start?.step.blockedBy;
  if (stuck !== undefined) {
    return { ...verdict, node: undefined, reason: stuck, restart: undefined };
  }
  const stop = own.find((item) => item.step.action === 'stop' && item.node === node);
  if (stop === undefined || verdict.restart !== undefined) return verdict;
  return { ...verdict, restart: stop.reason() };
}

/** The verdict if something that it needs does not run, or may not run; undefined: its dependencies are satisfied. */
function withoutOthers(
  input: JudgeInput,
  verdicts: readonly Verdict[],
  instance: Instance,
  verdict: Verdict,
  node: number,
): Verdict | undefined {
  const isRunning = isActive(localAt(instance.locals, node));
  for (const link of linksOf(input, instance)) {
    const firsts = relevantFirsts(verdicts, link, instance, node);
    if (firsts.length === 0) continue;
    if (firsts.some((first) => canBeReliedOn(verdicts[first.index]))) continue;
    const stuck = firsts.flatMap((first) => verdicts[first.index]?.frozen ?? [])[0];
    if (isRunning && (stuck !== undefined || !link.symmetrical)) continue;
    if (stuck !== undefined) return { ...verdict, waitsFor: stuck };
    const waitsFor = firsts.flatMap((first) => verdicts[first.index]?.waitsFor ?? [])[0];
    if (waitsFor !== undefined) return { ...verdict, waitsFor };
    return { ...verdict, node: undefined, reason: link.reason, restart: undefined };
  }
  return undefined;
}

function canBeReliedOn(verdict: Verdict | undefined): boolean {
  return (
    verdict?.node !== undefined &&
    verdict.waitsFor === undefined &&
    verdict.frozen?.rule !== 'blocked'
  );
}

function linksOf({ links }: JudgeInput, instance: Instance): readonly Link[] {
  return links.ofThen.get(instance.part) ?? [];
}

function relevantFirsts(
  verdicts: readonly Verdict[],
  link: Link,
  instance: Instance,
  node: number,
): readonly Instance[] {
  const near = firstsOf(link, instance, node);
  const isNear = near.some((first) => verdicts[first.index]?.node !== undefined);
  return isNear || link.scope !== 'node' ? near : link.first.instances;
}

function holdOf(
  situation: Situation,
  part: Part,
  instance: Instance | undefined,
): Hold | undefined {
  if (instance === undefined) return undefined;
  for (const index of instance.notable) {
    const local = instance.locals[index];
    if (local?.state !== 'blocked') continue;
    const node = nodeAt(situation, index);
    const text = local.failure?.reason ?? '';
    const reason: Reason = { rule: 'blocked', instance: instance.id, node: node.id, text };
    return { node: index, reason, frozen: reason };
  }
  if (part.frozen !== undefined) {
    const nodes = allPlaces(instance).map((place) => nodeAt(situation, place));
    const [leaver] = nodes;
    // It ends with its node, so the resources that need it must stop before.
    if (leaver !== undefined && nodes.every((node) => endsWith(node, part.primitive.id))) {
      const reason: Reason = { rule: 'node-leaving', node: leaver.id };
      return { node: undefined, reason, frozen: undefined };
    }
  }
  const places = placesOf(instance);
  if (part.frozen !== undefined) {
    return { node: places[0], reason: part.frozen, frozen: part.frozen };
  }
  for (const place of places) {
    const { handsOff } = nodeAt(situation, place);
    if (handsOff !== undefined) return { node: place, reason: handsOff, frozen: undefined };
  }
  return undefined;
}
