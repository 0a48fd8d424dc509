import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import { firstsOf, type Link } from '../links.ts';
import type { NodeView } from '../nodes.ts';
import { isSecondCopy } from '../places.ts';
import { partOf, type Situation } from '../situation.ts';
import type { Instance, Part, Unit } from '../units.ts';
import type { Draft } from './draft.ts';
import { type ActionInput, type DraftBook, isHere } from './draft-book.ts';
import { mustWaitFor, waitForLost } from './lost-owners.ts';
import { type Migration, migrationsOf } from './migrations.ts';
import { waitForRuns } from './run-waits.ts';
import { notWarm, serversOn, type WarmUnits, warmUnits } from './warm-addresses.ts';

export interface Waits {
  readonly before: ReadonlyMap<Draft, readonly Draft[]>;
  readonly blocked: ReadonlyMap<Draft, Reason>;
}

/**
 * The second pass of `plan-actions.ts`: what each action waits for, and what prevents it. It adds one kind of action to the
 * book: the end of a live migration that has arrived.
 */
export function findWaits(input: ActionInput, book: DraftBook): Waits {
  return new WaitFinder(input, book).run();
}

class WaitFinder {
  readonly #input: ActionInput;
  readonly #book: DraftBook;
  readonly #before = new Map<Draft, Draft[]>();
  readonly #blocked = new Map<Draft, Reason>();

  constructor(input: ActionInput, book: DraftBook) {
    this.#input = input;
    this.#book = book;
  }

  run(): Waits {
    const { situation } = this.#input;
    for (const drafts of this.#book.ofInstance) this.#waitForOwn(drafts);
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
    waitForRuns(situation, this.#book, {
      before: this.#before,
      blocked: this.#blocked,
      wait: (later, earlier) => this.#wait(later, earlier),
    });
    for (const unit of situation.units) this.#guardMove(unit);
    this.#dropImplied();
    return { before: this.#before, blocked: this.#blocked };
  }

  /** What else the instance needs comes after a migration that has begun, also if the policy has changed its mind. */
  #finish(instance: Instance, { phase, source, target }: Migration): void {
    const { situation, verdicts } = this.#input;
    const drafts = this.#book.ofInstance[instance.index] ?? [];
    if (phase === 'unfinished') {
      const stop = this.#book.find(instance, 'stop', target);
      if (stop === undefined || stop.inFlight || target.leaving) return;
      const isEnding = ({ action }: Draft): boolean => action === 'stop' || action === 'probe';
      this.#wait(stop, ...drafts.filter((draft) => draft.node === source.id && isEnding(draft)));
      const reason = waitForLost(situation, partOf(situation, instance), [source]);
      if (reason !== undefined) this.#blocked.set(stop, reason);
      return;
    }
    let first =
      phase === 'arrived'
        ? this.#book.find(instance, 'migrate-from', target)
        : this.#book.find(instance, phase === 'sending' ? 'migrate-to' : 'stop', source);
    if (first === undefined && phase === 'arrived') {
      const verdict = verdicts[instance.index];
      if (verdict?.node === undefined || verdict.frozen !== undefined) return;
      if (target.presence !== 'joined' || target.handsOff !== undefined) return;
      if (localAt(instance.locals, target.index).order !== undefined) return;
      const resource = primitiveOf(instance.id);
      const reason: Reason = { rule: 'migrates', resource, from: source.id, to: target.id };
      const draft = this.#book.pad.write('migrate-from', instance.id, target, reason, {
        peer: source.id,
      });
      first = this.#book.add(instance, draft);
    }
    if (first === undefined) return;
    // Nothing runs there any more. The policy would put this stop after a migration back to that node.
    if (phase === 'taken') this.#before.set(first, ownWaits(drafts, first));
    for (const later of drafts) {
      if (!later.inFlight && later.action !== 'probe') this.#wait(later, first);
    }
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
        const later = this.#book.byStep.get(step.id);
        if (later === undefined || later.inFlight) continue;
        const earlier = step.after.flatMap((id) => this.#book.byStep.get(id) ?? []);
        this.#wait(
          later,
          ...earlier.filter(
            (draft) =>
              !isOtherCopy(this.#input.situation, draft, later) &&
              !this.#isDoubtfulStart(draft, later) &&
              !this.#isBusyReplica(draft, later),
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
    const drafts = this.#book.ofInstance[instance.index] ?? [];
    return (
      drafts.some((draft) => draft.action === 'stop' && draft.node === earlier.node) ||
      situation.failures.some(
        (failure) => failure.instance === earlier.instance && failure.node === earlier.node,
      )
    );
  }

  /** A kind that compares its copies itself needs no scores from them, and a replica that hangs must not keep it from a primary. */
  #isBusyReplica(earlier: Draft, later: Draft): boolean {
    if (later.action !== 'promote' || !earlier.inFlight || earlier.node === later.node)
      return false;
    if (earlier.action === 'probe' || primitiveOf(earlier.instance) !== primitiveOf(later.instance))
      return false;
    const { situation } = this.#input;
    const instance = situation.instances.find((item) => item.id === earlier.instance);
    const node = situation.nodes.find(({ id }) => id === earlier.node);
    if (instance === undefined || node === undefined || mayBePromoted(instance, node)) return false;
    return kindOf(partOf(situation, instance).primitive.agent).watchesCopies === true;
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
    for (const { primitive, draft } of this.#book.orphans) {
      for (const other of this.#book.orphans) {
        const isSame = other.draft.instance === draft.instance && other.draft.node === draft.node;
        const isEarlier = other.draft.inFlight || other.draft.action === 'demote';
        if (isSame && isEarlier && !draft.inFlight) this.#wait(draft, other.draft);
      }
      const span = situation.spans.get(primitive);
      for (const instance of span?.unit.parts[span.from]?.instances ?? []) {
        for (const later of this.#book.ofInstance[instance.index] ?? []) {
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
      if (!this.#book.promoting.has(part.index)) continue;
      const drafts = part.instances.flatMap((item) => this.#book.ofInstance[item.index] ?? []);
      const promotions = drafts.filter((draft) => draft.action === 'promote' && !draft.inFlight);
      if (promotions.length === 0) continue;
      const under = drafts.filter(
        ({ action, inFlight: isOn }) => isOn && (action === 'promote' || action === 'demote'),
      );
      // Usually a promotion waits for probes through the starts of the other copies. A node that is behind gets no start.
      const behind = situation.nodes.filter((node) => node.behind).map(({ id }) => id);
      const probes = drafts.filter(
        ({ action, node }) => action === 'probe' && behind.includes(node),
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
        this.#wait(promotion, ...under, ...probes);
        if (reason !== undefined) this.#blocked.set(promotion, reason);
      }
    }
  }

  /** The addresses of a warm standby come to a node after its servers, and leave before them. */
  #orderWarm(units: WarmUnits): void {
    const { situation } = this.#input;
    const draftsOf = ({ index }: Instance): readonly Draft[] => this.#book.ofInstance[index] ?? [];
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

  /**
   * A working resource does not stop for a move while its start would still have to wait: for a probe of its group, or for the
   * stop that follows a failed one. On a host that hangs, either can take minutes.
   */
  #guardMove({ clone, parts }: Unit): void {
    if (clone !== undefined) return;
    const { nodes, nodeIndex } = this.#input.situation;
    const instances = parts.flatMap((part) => part.instances);
    const draftsOf = ({ index }: Instance): readonly Draft[] => this.#book.ofInstance[index] ?? [];
    const indexOf = ({ node }: Draft): number => nodeIndex.get(node) ?? -1;
    const moves = instances.flatMap((instance) =>
      draftsOf(instance).filter(
        (stop) =>
          stop.action === 'stop' &&
          !stop.inFlight &&
          !nodes[indexOf(stop)]?.leaving &&
          localAt(instance.locals, indexOf(stop)).state === 'started' &&
          draftsOf(instance).some(({ action, node }) => action === 'start' && node !== stop.node),
      ),
    );
    if (moves.length === 0) return;
    const doubts = instances.flatMap((instance) =>
      draftsOf(instance).filter(
        (it) =>
          it.action === 'probe' || (it.action === 'stop' && isSecondCopy(instance, indexOf(it))),
      ),
    );
    // An action that waits for others could be waiting for the move.
    const first = doubts.filter((it) => !this.#before.has(it) && !this.#blocked.has(it));
    for (const stop of moves) this.#wait(stop, ...first);
  }

  /** `then` is not restarted because of a `first` that is still being probed there: it may be running. */
  #guardRestart(link: Link, then: Instance): void {
    const drafts = this.#book.ofInstance[then.index] ?? [];
    for (const stop of drafts) {
      if (stop.action !== 'stop' || stop.inFlight) continue;
      const isHere = ({ node }: Draft): boolean => node === stop.node;
      if (!drafts.some((draft) => draft.action === 'start' && isHere(draft))) continue;
      const node = this.#input.situation.nodeIndex.get(stop.node) ?? -1;
      for (const first of firstsOf(link, then, node)) {
        const probes = this.#book.ofInstance[first.index]?.filter(
          ({ action }) => action === 'probe',
        );
        this.#wait(stop, ...(probes ?? []).filter(isHere));
      }
    }
  }

  /**
   * `first` does not stop while a `then` that needs it may run, and must not be touched, is not probed yet, or is starting. A
   * recovery does not wait for such a start, which may be waiting for `first`.
   */
  #guardStop(link: Link, first: Instance): void {
    if (!link.symmetrical) return;
    const stops = this.#book.ofInstance[first.index]?.filter(
      (draft) => draft.action === 'stop' && !draft.inFlight,
    );
    if (stops === undefined || stops.length === 0) return;
    const { situation } = this.#input;
    // What runs on other nodes relies on the owner's copy.
    const isRelied = ({ node }: Draft): boolean =>
      !isSecondCopy(first, situation.nodeIndex.get(node) ?? -1);
    for (const then of link.then.instances) {
      if (link.scope === 'copy' && then.copy !== first.copy) continue;
      for (const node of situation.nodes) {
        if (!isHere(then, node) || node.presence !== 'joined') continue;
        if (link.scope === 'node' && first.home !== node.index && hasCopy(link, node)) continue;
        for (const stop of stops.filter((it) => it.node === node.id || isRelied(it)))
          this.#guardOne(stop, then, node);
        const start = this.#book.find(then, 'start', node);
        if (start?.inFlight && this.#isSound(link.first))
          for (const stop of stops) this.#wait(stop, start);
      }
    }
  }

  /** Whether a part and all that it needs run on working nodes, without a failure. */
  #isSound(part: Part): boolean {
    const { situation, links } = this.#input;
    const nodes = situation.nodes.filter(({ presence }) => presence === 'joined');
    const needed = new Set([part]);
    for (const { index, instances } of needed) {
      const states = instances.flatMap(({ locals }) =>
        nodes.map((node) => localAt(locals, node.index).state),
      );
      if (states.includes('failed') || !states.includes('started')) return false;
      for (const { first } of links.ofThen.get(index) ?? []) needed.add(first);
    }
    return true;
  }

  #guardOne(stop: Draft, then: Instance, node: NodeView): void {
    const drafts = (this.#book.ofInstance[then.index] ?? []).filter(
      (item) => item.node === node.id,
    );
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
