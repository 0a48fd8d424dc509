import { primitiveOf } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import { pauseOf } from '../failures.ts';
import { endsWith, type NodeView } from '../nodes.ts';
import { isSecondCopy } from '../places.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import { startReason, stopReason } from './action-reasons.ts';
import { isProbeDeferred } from './behind-nodes.ts';
import type { Draft } from './draft.ts';
import { type ActionInput, DraftBook, isHere } from './draft-book.ts';
import type { OwnStep } from './judge.ts';
import { formerOwners, waitForLost } from './lost-owners.ts';
import type { Verdict } from './verdict.ts';

/** The first pass of `plan-actions.ts`: which actions there are. */
export function collectActions(input: ActionInput): DraftBook {
  const book = new DraftBook(input.situation);
  new Collector(input, book).run();
  return book;
}

class Collector {
  readonly #input: ActionInput;
  readonly #book: DraftBook;

  constructor(input: ActionInput, book: DraftBook) {
    this.#input = input;
    this.#book = book;
  }

  run(): void {
    const { situation, steps } = this.#input;
    this.#addKnown();
    for (const list of steps.values()) for (const own of list) this.#addStep(own);
    for (const instance of situation.instances) this.#addStops(instance);
  }

  /** Adds orders in progress, and probes of unknown states. */
  #addKnown(): void {
    const { situation, verdicts } = this.#input;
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
        // A start needs the probe on its own node in any case.
        const isComing = local.state === 'unknown' && verdicts[instance.index]?.node === node.index;
        if (!isComing && isProbeDeferred(situation, instance, node)) continue;
        if (local.order !== undefined) {
          this.#book.add(instance, this.#book.pad.inFlight(local.order, node));
        } else if ((local.state === 'unknown' && node.worker) || local.lookAgain) {
          unknown.push(node);
        }
      }
      const resource = primitiveOf(id);
      const why = ({ index, id: node }: NodeView): Reason =>
        localAt(locals, index).state !== 'unknown'
          ? { rule: 'probe-again', resource, node }
          : (isNew[index] ?? { rule: 'not-probed', resource, node });
      for (const draft of this.#book.pad.probes(id, unknown, why)) this.#book.add(instance, draft);
    }
  }

  #addStep(own: OwnStep): void {
    const { situation, verdicts } = this.#input;
    const { instance, step } = own;
    const { action } = step;
    const node = nodeAt(situation, own.node);
    const verdict = verdicts[instance.index];
    if (verdict === undefined || action === 'probe' || action === 'fence') return;
    if (action === 'shutdown' || node.presence !== 'joined') return;
    const known = this.#book.find(instance, action, node);
    if (known !== undefined) {
      this.#book.byStep.set(step.id, known);
      return;
    }
    if (verdict.frozen !== undefined || node.handsOff !== undefined) return;
    const local = localAt(instance.locals, own.node);
    if (action === 'start') {
      if (verdict.node !== own.node) return;
      this.#book.byStep.set(step.id, this.#book.add(instance, this.#start(own, verdict, node)));
      return;
    }
    if (action === 'stop' && local.order?.action === 'probe') return;
    // The demotion of a copy that must end has the same cause as its stop.
    const isEnding = action === 'stop' || (action === 'demote' && verdict.node === undefined);
    const reason = isEnding ? stopReason(situation, verdict, instance, node, local) : own.reason();
    const part = partOf(situation, instance);
    const draft = this.#book.pad.write(action, instance.id, node, reason, {
      ...(step.peer === undefined ? {} : { peer: step.peer as never }),
      blockedBy:
        action === 'migrate-to'
          ? (waitForLost(situation, part, formerOwners(situation, instance, [])) ?? step.blockedBy)
          : step.blockedBy,
    });
    this.#book.byStep.set(step.id, this.#book.add(instance, draft));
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
      if (isFrozen ? !endsWith(node, primitiveOf(instance.id)) : node.handsOff !== undefined)
        continue;
      const isTarget = this.#book.find(instance, 'migrate-from', node) !== undefined;
      const stays = verdict.node === index && !isSecondCopy(instance, index);
      if (!isFrozen && stays && !arrives && !isTarget) continue;
      const action = local.order?.action;
      if (action === 'stop' || action === 'probe' || local.migratedTo !== undefined) continue;
      if (this.#book.find(instance, 'stop', node) !== undefined) continue;
      if (this.#isMovingLive(instance, node)) continue;
      const reason: Reason = isFrozen
        ? { rule: 'node-leaving', node: node.id }
        : stopReason(situation, verdict, instance, node, local);
      this.#book.add(instance, this.#book.pad.write('stop', instance.id, node, reason));
    }
  }

  /**
   * Whether a live migration from or to this node is planned. The stop of the source comes after it. A second copy on the
   * target is not part of it.
   */
  #isMovingLive(instance: Instance, node: NodeView): boolean {
    if (this.#book.find(instance, 'migrate-to', node) !== undefined) return true;
    const isTarget = this.#book.find(instance, 'migrate-from', node) !== undefined;
    return isTarget && !isActive(localAt(instance.locals, node.index));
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
    return this.#book.pad.write('start', instance.id, node, reason, {
      blockedBy: blocked ?? waitsForNode ?? verdict.waitsFor ?? pause ?? step.blockedBy,
      takeover: takenFrom !== undefined,
    });
  }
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
