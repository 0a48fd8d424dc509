import { type Instant, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { betterThan, copyOn, prospectOf, sourceFor } from '../model/replicas/candidates.ts';
import { compareTips, type Tip, tipOf } from '../model/replicas/lineage.ts';
import type { Look, Step } from '../model/replicas/protocol.ts';
import type { SetChange } from '../model/replicas/replica-set.ts';
import { wins } from '../model/replicas/rule.ts';
import type { Move } from './move.ts';
import { counts, lineageIn, offerOf, type View } from './view.ts';

/** An order that has not won by then is given back, so that the scheduler can decide again. */
const ORDER_MS = 10_000;
/** After a failure, a candidate that is still applying its records makes way for a sealed copy after this time. */
const REPLAY_MS = 1500;

/** This node's part in elections: it seals its copy, and with an order to promote it claims the next term. */
export class Candidacy {
  #order: { readonly id: number; readonly since: Instant } | undefined;
  #givenBack: number | undefined;
  /** The election in which this node has once made way for a copy with more data. */
  #yieldedIn: number | undefined;
  /** The election in which it has run out of time, until the log says so. */
  #lateIn: number | undefined;
  #isReplaying = false;

  /** An order waits for its term. */
  veto({ order, set }: View): Veto | undefined {
    if (order?.action !== 'promote') return undefined;
    if (this.isGivenBack(order.id))
      return { kind: 'refused', reason: 'this copy is not known to have all commits' };
    return set.primary?.order === order.id ? undefined : { kind: 'wait' };
  }

  /** The store takes such a copy for a replica, even if a late claim has won a term. */
  isGivenBack(order: number): boolean {
    return this.#givenBack === order;
  }

  /** Call it at each change of the view, and regularly during an election. */
  review(view: View, now: Instant): void {
    const { order, set, self } = view;
    if (set.election?.late?.at(-1) === self) this.#lateIn = undefined;
    if (order === undefined || !this.#isCandidate(view) || set.election === undefined) return;
    if (this.#order?.id !== order.id) this.#order = { id: order.id, since: now };
    const { kind, nodes } = prospectOf(set, view);
    const limitMs = this.#isReplaying && hasStandIn(view) ? REPLAY_MS : ORDER_MS;
    const isLate = msBetween(this.#order.since, now) > limitMs;
    if (isLate) this.#lateIn = set.version;
    if (isLate || kind !== 'open' || !nodes.includes(self)) this.#givenBack = order.id;
  }

  move(view: View, look: Look): Move {
    const { set, self, order } = view;
    const { version } = set;
    this.#isReplaying = look.end !== undefined;
    if (this.#lateIn === version)
      return { step: { kind: 'look' }, change: { kind: 'late', version } };
    const isCandidate = order !== undefined && this.#isCandidate(view);
    const lineage = look.strayedAt === undefined ? lineageIn(view, look) : undefined;
    if (lineage === undefined) {
      const founds = isCandidate && (set.origin === undefined || set.forced === self);
      return {
        step: { kind: look.source ? 'seal' : 'look' },
        change: founds ? { kind: 'claim', version, position: 0 } : undefined,
      };
    }
    const { position = 0, isSealed, end } = look;
    const tip = tipOf(lineage, end ?? position);
    const running = set.members.filter((node) => node !== self && copyOn(set, node, view));
    const source = sourceFor(set, tip, running);
    const label = source && { set: set.origin?.id ?? '', lineage: source.lineage };
    const fetch: Step | undefined = label && {
      kind: 'follow',
      source: { node: source.node, key: version },
      label,
    };
    // D2: a replica votes with the records on its disk, so a slow replay holds up no other candidate.
    if (!isSealed && end === undefined) {
      const isFetching =
        isCandidate && fetch?.kind === 'follow' && isSameData(look.source, fetch.source);
      return { step: isFetching ? fetch : { kind: 'seal' } };
    }
    const step: Step = {
      kind: 'seal',
      offer: isAwaited(view, tip) ? offerOf(view, version) : undefined,
    };
    const claim: SetChange = { kind: 'claim', version, lineage, position };
    const isReplica = isCandidate && look.server === 'replica';
    const canLead = isReplica && isSealed;
    if (canLead && set.forced === self) return { step, change: claim };
    if (!counts(view, look)) return { step };
    if (canLead && wins(set, self, tip)) return { step, change: claim };
    if (!isSameData(set.election?.seals[self], tip))
      return { step, change: { kind: 'seal', version, tip } };
    if (!isReplica || betterThan(set, tip, running).length === 0) return { step };
    // The scheduler has chosen this copy again although it knows of a better one, so a rule or a person prefers it.
    if (this.#yieldedIn === version) return { step: fetch ?? step };
    [this.#yieldedIn, this.#givenBack] = [version, order.id];
    return { step };
  }

  /** An order that waits for others may still become void. */
  #isCandidate({ order, status }: View): boolean {
    if (order?.action !== 'promote' || this.isGivenBack(order.id)) return false;
    return !status.orders.some(({ id }) => order.after?.includes(id));
  }
}

/** Whether the last primary has failed, and another member is sealed and has not run out of time. */
function hasStandIn(view: View): boolean {
  const { election, members, primary } = view.set;
  const isRunning = (node: NodeId): boolean => copyOn(view.set, node, view) !== undefined;
  if (primary !== undefined && isRunning(primary.node)) return false;
  return members.some(
    (it) =>
      it !== view.self && isRunning(it) && election?.seals[it] && !election.late?.includes(it),
  );
}

/** Whether a candidate lacks records that this copy has. */
function isAwaited({ set, status, self }: View, tip: Tip): boolean {
  return status.orders.some(({ action, instance, node }) => {
    const seal = set.election?.seals[node];
    const isOther = action === 'promote' && node !== self && primitiveOf(instance) === set.resource;
    return isOther && seal !== undefined && compareTips(seal, tip) < 0;
  });
}
