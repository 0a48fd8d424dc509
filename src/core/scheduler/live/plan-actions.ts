/**
 * Turns decisions into actions. The verdicts say where each instance should be, the steps of the policy say how it gets
 * there. The policy assumes that everything is probed, and its steps leave out orders in progress and lost nodes. They
 * are added here, in two passes:
 *
 * 1. Collect the actions: orders in progress, probes of unknown states, the steps of the policy, stops of instances
 *    that run where they should not, and restarts of what a lost lease has interrupted.
 * 2. Find what each action must wait for (`before`) and what prevents it (`blocked`). `sequence.ts` then sorts the
 *    actions, and blocks those that wait for a blocked one.
 *
 * So an action is in progress (`inFlight`), blocked, waiting, or ready. The leader orders the ready ones
 * (`core/transition`), and each result leads to a new plan.
 *
 * Invariants:
 *  - An order in progress is not planned a second time: the step of the policy becomes the order.
 *  - A start waits for all probes, stops and migrations of its instance, on all nodes.
 *  - A live migration that has arrived is completed first. One that did not finish is stopped on its target only after
 *    the instance has ended on its source.
 *  - While a node that is gone may still run an exclusive instance, its start is blocked (`lost-owners.ts`). The same
 *    is true for a promotion while that node may hold the promoted role.
 *  - Resources and nodes in maintenance get no new actions except probes, with two exceptions: stops on a node that
 *    leaves the cluster, and the restoration of what a lost lease has interrupted.
 */

import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import { pauseOf } from '../failures.ts';
import { firstsOf, type Link, type Links } from '../links.ts';
import type { NodeView } from '../nodes.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import { startReason, stopReason } from './action-reasons.ts';
import { type Draft, type DraftMarks, DraftPad } from './draft.ts';
import type { OwnStep, StepIndex } from './judge.ts';
import { formerOwners, mustWaitFor, waitForLost } from './lost-owners.ts';
import { type Migration, migrationsOf } from './migrations.ts';
import { type OrphanDraft, orphanDrafts } from './orphan-actions.ts';
import { nextRestored } from './restorable.ts';
import type { Verdict } from './verdict.ts';
import { notWarm, serversOn, type WarmUnits, warmUnits } from './warm-addresses.ts';

export interface ActionInput {
  readonly situation: Situation;
  readonly verdicts: readonly Verdict[];
  readonly steps: StepIndex;
  readonly links: Links;
}

export interface Drafts {
  readonly all: readonly Draft[];
  readonly before: ReadonlyMap<Draft, readonly Draft[]>;
  readonly blocked: ReadonlyMap<Draft, Reason>;
  /** An empty set for marks of these actions. */
  readonly marks: DraftMarks;
}

export function planActions(input: ActionInput): Drafts {
  const work = new Work(input);
  return work.run();
}

class Work {
  readonly #input: ActionInput;
  readonly #pad = new DraftPad();
  readonly #orphans: readonly OrphanDraft[];
  readonly #ofInstance: Draft[][];
  readonly #byStep = new Map<string, Draft>();
  readonly #before = new Map<Draft, Draft[]>();
  readonly #blocked = new Map<Draft, Reason>();
  /** Indexes of the parts that have a promotion. */
  readonly #promoting = new Set<number>();

  constructor(input: ActionInput) {
    this.#input = input;
    const { situation } = input;
    this.#orphans = situation.orphans.flatMap((orphan) =>
      orphanDrafts(situation, orphan, this.#pad),
    );
    this.#ofInstance = situation.instances.map(() => []);
  }

  run(): Drafts {
    const { situation, steps } = this.#input;
    this.#addKnown();
    for (const list of steps.values()) for (const own of list) this.#addStep(own);
    for (const instance of situation.instances) this.#addStops(instance);
    this.#addRestored();
    for (const drafts of this.#ofInstance) this.#waitForOwn(drafts);
    this.#waitForSteps();
    for (const instance of situation.instances) {
      for (const migration of migrationsOf(situation, instance)) this.#finish(instance, migration);
    }
    this.#waitForOrphans();
    this.#waitForPromotions();
    for (const link of this.#input.links.all) {
      for (const first of link.first.instances) this.#guardStop(link, first);
      for (const then of link.then.instances) this.#guardRestart(link, then);
    }
    for (const units of warmUnits(situation)) this.#orderWarm(units);
    this.#dropImplied();
    const all = [this.#orphans.map((orphan) => orphan.draft), ...this.#ofInstance].flat();
    return { all, before: this.#before, blocked: this.#blocked, marks: this.#pad.marks() };
  }

  /** Adds orders in progress, and probes of unknown states. */
  #addKnown(): void {
    const { situation } = this.#input;
    const empty = findEmptyNodes(situation);
    const joined = situation.nodes.filter((node) => node.presence === 'joined');
    const isNew = situation.nodes.map(({ index, id: node }): Reason | undefined =>
      empty.has(index) ? { rule: 'new-member', node } : undefined,
    );
    for (const instance of situation.instances) {
      const { id, locals } = instance;
      const unknown: NodeView[] = [];
      for (const node of joined) {
        if (!isHere(instance, node)) continue;
        const local = localAt(locals, node.index);
        if (local.order !== undefined) {
          this.#add(instance, this.#pad.inFlight(local.order, node));
        } else if ((local.state === 'unknown' && node.worker) || local.lookAgain) {
          unknown.push(node);
        }
      }
      const resource = primitiveOf(id);
      const why = ({ index, id: node }: NodeView): Reason =>
        localAt(locals, index).lookAgain
          ? { rule: 'probe-again', resource, node }
          : (isNew[index] ?? { rule: 'not-probed', resource, node });
      for (const draft of this.#pad.probes(id, unknown, why)) this.#add(instance, draft);
    }
  }

  #add(instance: Instance, draft: Draft): Draft {
    this.#ofInstance[instance.index]?.push(draft);
    if (draft.action === 'promote') this.#promoting.add(instance.part);
    return draft;
  }

  #find(instance: Instance, action: Draft['action'], node: NodeView): Draft | undefined {
    return this.#ofInstance[instance.index]?.find(
      (draft) => draft.action === action && draft.node === node.id,
    );
  }

  #addStep(own: OwnStep): void {
    const { situation, verdicts } = this.#input;
    const { instance, step } = own;
    const { action } = step;
    const node = nodeAt(situation, own.node);
    const verdict = verdicts[instance.index];
    if (verdict === undefined || action === 'probe' || action === 'fence') return;
    if (action === 'shutdown' || node.presence !== 'joined') return;
    const known = this.#find(instance, action, node);
    if (known !== undefined) {
      this.#byStep.set(step.id, known);
      return;
    }
    if (verdict.frozen !== undefined || node.handsOff !== undefined) return;
    const local = localAt(instance.locals, own.node);
    if (action === 'start') {
      if (verdict.node !== own.node) return;
      this.#byStep.set(step.id, this.#add(instance, this.#start(own, verdict, node)));
      return;
    }
    if (action === 'stop' && local.order?.action === 'probe') return;
    // The demotion of a copy that must end has the same cause as its stop.
    const isEnding = action === 'stop' || (action === 'demote' && verdict.node === undefined);
    const reason = isEnding ? stopReason(situation, verdict, instance, node, local) : own.reason();
    const part = partOf(situation, instance);
    const draft = this.#pad.write(action, instance.id, node, reason, {
      ...(step.peer === undefined ? {} : { peer: step.peer as never }),
      blockedBy:
        action === 'migrate-to'
          ? (waitForLost(situation, part, formerOwners(situation, instance, [])) ?? step.blockedBy)
          : step.blockedBy,
    });
    this.#byStep.set(step.id, this.#add(instance, draft));
  }

  /** Adds stops wherever an instance runs and should not, also if the policy has none. They wait for a start there. */
  #addStops(instance: Instance): void {
    const { situation, verdicts } = this.#input;
    const verdict = verdicts[instance.index];
    if (verdict === undefined) return;
    const isFrozen = verdict.frozen !== undefined;
    for (const index of instance.notable) {
      const node = nodeAt(situation, index);
      const local = localAt(instance.locals, index);
      const arrives = local.arrivingFrom !== undefined;
      if (!isActive(local) && local.order?.action !== 'start' && !arrives) continue;
      // On a node that leaves, everything ends in any case: an ordinary stop is better than a kill.
      if (isFrozen ? !node.leaving : node.handsOff !== undefined) continue;
      const isTarget = this.#find(instance, 'migrate-from', node) !== undefined;
      if (!isFrozen && verdict.node === index && !arrives && !isTarget) continue;
      const action = local.order?.action;
      if (action === 'stop' || action === 'probe' || local.migratedTo !== undefined) continue;
      if (this.#find(instance, 'stop', node) !== undefined) continue;
      if (this.#isMovingLive(instance, node)) continue;
      const reason: Reason = isFrozen
        ? { rule: 'node-leaving', node: node.id }
        : stopReason(situation, verdict, instance, node, local);
      this.#add(instance, this.#pad.write('stop', instance.id, node, reason));
    }
  }

  /**
   * Restores resources in maintenance that were stopped because their node lost its lease. Failed ones are stopped
   * properly first, in reverse order; then all are started again as they were, one after the other.
   */
  #addRestored(): void {
    const { situation } = this.#input;
    const next = nextRestored(situation);
    if (next === undefined) return;
    const { action, instance, node } = next;
    const reason: Reason = {
      rule: 'should-run',
      resource: partOf(situation, instance).primitive.id,
    };
    this.#add(instance, this.#pad.write(action, instance.id, node, reason));
  }

  /**
   * Whether a live migration from or to this node is planned. The stop of the source comes after it. A second copy on the
   * target is not part of it.
   */
  #isMovingLive(instance: Instance, node: NodeView): boolean {
    if (this.#find(instance, 'migrate-to', node) !== undefined) return true;
    const isTarget = this.#find(instance, 'migrate-from', node) !== undefined;
    return isTarget && !isActive(localAt(instance.locals, node.index));
  }

  /** What else the instance needs comes after a migration that has begun, also if the policy has changed its mind. */
  #finish(instance: Instance, { phase, source, target }: Migration): void {
    const { situation, verdicts } = this.#input;
    const drafts = this.#ofInstance[instance.index] ?? [];
    if (phase === 'unfinished') {
      const stop = this.#find(instance, 'stop', target);
      if (stop === undefined || stop.inFlight || target.leaving) return;
      const isEnding = ({ action }: Draft): boolean => action === 'stop' || action === 'probe';
      this.#wait(stop, ...drafts.filter((draft) => draft.node === source.id && isEnding(draft)));
      const reason = waitForLost(situation, partOf(situation, instance), [source]);
      if (reason !== undefined) this.#blocked.set(stop, reason);
      return;
    }
    let first =
      phase === 'arrived'
        ? this.#find(instance, 'migrate-from', target)
        : this.#find(instance, phase === 'sending' ? 'migrate-to' : 'stop', source);
    if (first === undefined && phase === 'arrived') {
      const verdict = verdicts[instance.index];
      if (verdict?.node === undefined || verdict.frozen !== undefined) return;
      if (target.presence !== 'joined' || target.handsOff !== undefined) return;
      if (localAt(instance.locals, target.index).order !== undefined) return;
      const resource = primitiveOf(instance.id);
      const reason: Reason = { rule: 'migrates', resource, from: source.id, to: target.id };
      const draft = this.#pad.write('migrate-from', instance.id, target, reason, {
        peer: source.id,
      });
      first = this.#add(instance, draft);
    }
    if (first === undefined) return;
    // Nothing runs there any more. The policy would put this stop after a migration back to that node.
    if (phase === 'taken') this.#before.set(first, ownWaits(drafts, first));
    for (const later of drafts) {
      if (!later.inFlight && later.action !== 'probe') this.#wait(later, first);
    }
  }

  #start({ instance, step }: OwnStep, verdict: Verdict, node: NodeView): Draft {
    const { situation } = this.#input;
    const orphans = situation.orphans.filter(
      (orphan) => orphan.primitive === partOf(situation, instance).primitive.id,
    );
    const former = formerOwners(situation, instance, orphans);
    const part = partOf(situation, instance);
    const isAlive = instance.notable.some((other) => isActive(localAt(instance.locals, other)));
    const takenFrom = isAlive ? undefined : former[0];
    const waitsForNode = waitForLost(situation, part, former);
    const pause = pauseOf(situation, partOf(situation, instance), node.index);
    const blockedOrphan = orphans.find(
      ({ node: at, local }) => at.presence === 'joined' && local.state === 'blocked',
    );
    const blocked: Reason | undefined = blockedOrphan && {
      rule: 'blocked',
      instance: blockedOrphan.instance,
      node: blockedOrphan.node.id,
      text: blockedOrphan.local.failure?.reason ?? '',
    };
    const reason = startReason(situation, instance, verdict, takenFrom);
    return this.#pad.write('start', instance.id, node, reason, {
      blockedBy: blocked ?? waitsForNode ?? verdict.waitsFor ?? pause ?? step.blockedBy,
      takeover: takenFrom !== undefined,
    });
  }

  #waitForOwn(drafts: readonly Draft[]): void {
    if (drafts.length < 2) return;
    for (const later of drafts) {
      // Probes wait for nothing here. A new cluster has very many of them.
      if (later.action === 'probe') continue;
      const earlier = ownWaits(drafts, later);
      if (earlier.length > 0) this.#before.set(later, earlier);
    }
  }

  #wait(later: Draft, ...earlier: readonly Draft[]): void {
    const list = this.#before.get(later) ?? [];
    for (const draft of earlier) if (draft !== later && !list.includes(draft)) list.push(draft);
    if (list.length > 0) this.#before.set(later, list);
  }

  /** Takes over the order of the steps from the policy. */
  #waitForSteps(): void {
    for (const list of this.#input.steps.values()) {
      for (const { step } of list) {
        const later = this.#byStep.get(step.id);
        if (later === undefined || later.inFlight) continue;
        const earlier = step.after.flatMap((id) => this.#byStep.get(id) ?? []);
        this.#wait(
          later,
          ...earlier.filter(
            (draft) =>
              !isOtherCopy(this.#input.situation, draft, later) &&
              !this.#isDoubtfulStart(draft, later),
          ),
        );
      }
    }
  }

  /**
   * A promotion waits for the starts of other copies, so that all promotion scores are known. It does not wait for a
   * start that must wait for a stop or has failed before on that node: that may take long, or never succeed.
   */
  #isDoubtfulStart(earlier: Draft, later: Draft): boolean {
    if (earlier.action !== 'start' || later.action !== 'promote') return false;
    if (copyOf(earlier.instance) === copyOf(later.instance)) return false;
    const { situation } = this.#input;
    const instance = situation.instances.find((item) => item.id === earlier.instance);
    const node = situation.nodeIndex.get(earlier.node);
    if (instance === undefined || node === undefined) return false;
    if (localAt(instance.locals, node).isPromoted) return false;
    const drafts = this.#ofInstance[instance.index] ?? [];
    return (
      drafts.some((draft) => draft.action === 'stop' && draft.node === earlier.node) ||
      situation.failures.some(
        (failure) => failure.instance === earlier.instance && failure.node === earlier.node,
      )
    );
  }

  /** Removes waits that follow from other waits (a transitive reduction). */
  #dropImplied(): void {
    const reduced = new Map<Draft, Draft[]>();
    for (const [later, list] of this.#before) {
      if (list.length < 2 || !list.some((draft) => this.#before.has(draft))) continue;
      const covered = new Set(list.flatMap((draft) => this.#before.get(draft) ?? []));
      const isNeeded = (draft: Draft): boolean =>
        !covered.has(draft) || (draft.instance === later.instance && draft.action === 'stop');
      reduced.set(later, list.filter(isNeeded));
    }
    for (const [later, list] of reduced) this.#before.set(later, list);
  }

  /** An instance with a former name is stopped before the new one is probed and started. */
  #waitForOrphans(): void {
    const { situation } = this.#input;
    for (const { primitive, draft } of this.#orphans) {
      for (const other of this.#orphans) {
        const isSame = other.draft.instance === draft.instance && other.draft.node === draft.node;
        if (isSame && other.draft.inFlight && !draft.inFlight) this.#wait(draft, other.draft);
      }
      const span = situation.spans.get(primitive);
      for (const instance of span?.unit.parts[span.from]?.instances ?? []) {
        for (const later of this.#ofInstance[instance.index] ?? []) {
          if (later.inFlight || later.action === 'stop') continue;
          const isHere = later.node === draft.node;
          const isExclusiveStart = later.action === 'start' && instance.home === undefined;
          if (isHere || isExclusiveStart) this.#wait(later, draft);
        }
      }
    }
  }

  /** No copy is promoted while another promotion or demotion is in progress, or a lost node may hold the role. */
  #waitForPromotions(): void {
    const { situation } = this.#input;
    for (const part of situation.parts) {
      if (!this.#promoting.has(part.index)) continue;
      const drafts = part.instances.flatMap((item) => this.#ofInstance[item.index] ?? []);
      const promotions = drafts.filter((draft) => draft.action === 'promote' && !draft.inFlight);
      if (promotions.length === 0) continue;
      const under = drafts.filter(
        ({ action, inFlight: isOn }) => isOn && (action === 'promote' || action === 'demote'),
      );
      const lost = situation.nodes.find(
        (node) =>
          mustWaitFor(situation, part, node) &&
          (part.instances.some((item) => mayBePromoted(item, node)) ||
            situation.orphans.some(
              (orphan) =>
                orphan.primitive === part.primitive.id &&
                orphan.node === node &&
                (orphan.local.isPromoted || orphan.local.order?.action === 'promote'),
            )),
      );
      const reason = lost && waitForLost(situation, part, [lost]);
      for (const promotion of promotions) {
        this.#wait(promotion, ...under);
        if (reason !== undefined) this.#blocked.set(promotion, reason);
      }
    }
  }

  /** The addresses of a warm standby come to a node after its servers, and leave before them. */
  #orderWarm(units: WarmUnits): void {
    const { situation } = this.#input;
    const draftsOf = ({ index }: Instance): readonly Draft[] => this.#ofInstance[index] ?? [];
    const copies = units.servers.parts.flatMap(({ instances }) => instances.flatMap(draftsOf));
    for (const draft of units.addresses.parts.flatMap(({ instances }) =>
      instances.flatMap(draftsOf),
    )) {
      const stops = copies.filter(
        (it) => it.action === 'stop' && it.node === draft.node && !it.inFlight,
      );
      if (draft.action === 'stop') for (const stop of stops) this.#wait(stop, draft);
      if (draft.action !== 'start' || draft.inFlight) continue;
      const node = situation.nodeIndex.get(draft.node) ?? -1;
      for (const copy of serversOn(units, node)) {
        const own = draftsOf(copy);
        this.#wait(draft, ...own);
        const isComing = own.some(({ action }) => action === 'start' || action === 'probe');
        if (isComing || localAt(copy.locals, node).state === 'started') continue;
        this.#blocked.set(draft, notWarm(situation, units, copy));
      }
    }
  }

  /** `then` is not restarted because of a `first` that is still being probed there: it may be running. */
  #guardRestart(link: Link, then: Instance): void {
    const drafts = this.#ofInstance[then.index] ?? [];
    for (const stop of drafts) {
      if (stop.action !== 'stop' || stop.inFlight) continue;
      const isHere = ({ node }: Draft): boolean => node === stop.node;
      if (!drafts.some((draft) => draft.action === 'start' && isHere(draft))) continue;
      const node = this.#input.situation.nodeIndex.get(stop.node) ?? -1;
      for (const first of firstsOf(link, then, node)) {
        const probes = this.#ofInstance[first.index]?.filter(({ action }) => action === 'probe');
        this.#wait(stop, ...(probes ?? []).filter(isHere));
      }
    }
  }

  /** `first` does not stop while a `then` that needs it may run, and must not be touched or is not probed yet. */
  #guardStop(link: Link, first: Instance): void {
    if (!link.symmetrical) return;
    const stops = this.#ofInstance[first.index]?.filter(
      (draft) => draft.action === 'stop' && !draft.inFlight,
    );
    if (stops === undefined || stops.length === 0) return;
    const { situation } = this.#input;
    for (const then of link.then.instances) {
      if (link.scope === 'copy' && then.copy !== first.copy) continue;
      for (const node of situation.nodes) {
        if (!isHere(then, node) || node.presence !== 'joined') continue;
        if (link.scope === 'node' && first.home !== node.index && hasCopy(link, node)) continue;
        for (const stop of stops) this.#guardOne(stop, then, node);
      }
    }
  }

  #guardOne(stop: Draft, then: Instance, node: NodeView): void {
    const drafts = (this.#ofInstance[then.index] ?? []).filter((item) => item.node === node.id);
    const thenStop = drafts.find((item) => item.action === 'stop');
    if (thenStop !== undefined) {
      this.#wait(stop, thenStop);
      return;
    }
    const probe = drafts.find((item) => item.action === 'probe');
    if (probe !== undefined) {
      this.#wait(stop, probe);
      return;
    }
    const local = localAt(then.locals, node.index);
    const untouchable = this.#input.verdicts[then.index]?.frozen ?? node.handsOff;
    const isLeaving = this.#input.situation.nodes.some(
      (item) => item.leaving && item.id === stop.node,
    );
    if (untouchable === undefined || isLeaving) return;
    if (isActive(local) || local.state === 'blocked') this.#blocked.set(stop, untouchable);
  }
}

/** In the policy, all stops of a clone come before its starts. Here, copies do not wait for each other. */
function isOtherCopy({ spans }: Situation, earlier: Draft, later: Draft): boolean {
  if (earlier.action !== 'stop' || later.action !== 'start') return false;
  const unit = spans.get(primitiveOf(earlier.instance))?.unit;
  if (unit?.clone === undefined || unit !== spans.get(primitiveOf(later.instance))?.unit) {
    return false;
  }
  return copyOf(earlier.instance) !== copyOf(later.instance);
}

function copyOf(instance: InstanceId): string {
  return instance.slice(instance.indexOf(':'));
}

/** A start waits for the other actions of its instance; any other action for an order in progress on its node. */
function ownWaits(drafts: readonly Draft[], later: Draft): Draft[] {
  if (later.inFlight || later.action === 'probe') return [];
  if (later.action === 'start') {
    return drafts.filter(
      (other) => other !== later && other.action !== 'promote' && other.action !== 'demote',
    );
  }
  if (later.action === 'migrate-to') {
    // A second copy, or what an earlier migration has left.
    const isLeftOver = ({ action, node }: Draft): boolean =>
      action === 'stop' && node !== later.node;
    return drafts.filter((other) => other.action === 'probe' || isLeftOver(other));
  }
  return drafts.filter((other) => other.inFlight && other.node === later.node);
}

function isHere(instance: Instance, node: NodeView): boolean {
  return instance.home === undefined || instance.home === node.index;
}

/** Nodes on which no instance has been probed yet, because they have just joined. */
function findEmptyNodes(situation: Situation): ReadonlySet<number> {
  const empty = new Set(situation.nodes.map((node) => node.index));
  for (const instance of situation.instances) {
    if (empty.size === 0) break;
    for (const node of empty) {
      if (localAt(instance.locals, node).state !== 'unknown') empty.delete(node);
    }
  }
  return empty;
}

function hasCopy(link: Link, node: NodeView): boolean {
  return link.first.instances.some(
    (copy) => copy.home === node.index && isActive(localAt(copy.locals, node.index)),
  );
}

function mayBePromoted(instance: Instance, node: NodeView): boolean {
  if (!isHere(instance, node)) return false;
  const local = localAt(instance.locals, node.index);
  return local.isPromoted || local.order?.action === 'promote';
}
