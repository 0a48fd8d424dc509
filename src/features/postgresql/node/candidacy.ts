import { type Instant, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { betterThan, copyOn, prospectOf, sourceFor } from '../model/replicas/candidates.ts';
import { compareTips, type Tip, tipOf } from '../model/replicas/lineage.ts';
import type { Look, Step } from '../model/replicas/protocol.ts';
import type { SetChange } from '../model/replicas/replica-set.ts';
import { wins } from '../model/replicas/rule.ts';
import { counts, lineageIn, offerOf, type View } from './view.ts';

/** An order that has not won by then is given back, so that the scheduler can decide again. */
const ORDER_MS = 10_000;

export interface Move {
  readonly step: Step;
  readonly change?: SetChange | undefined;
}

/** This node's part in elections: it seals its copy, and with an order to promote it claims the next term. */
export class Candidacy {
  #order: { readonly id: number; readonly since: Instant } | undefined;
  #givenBack: number | undefined;
  /** The election in which this node has once made way for a copy with more data. */
  #yieldedIn: number | undefined;
  /** The election in which it has run out of time, until the log says so. */
  #lateIn: number | undefined;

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
    const isLate = msBetween(this.#order.since, now) > ORDER_MS;
    if (isLate) this.#lateIn = set.version;
    if (isLate || kind !== 'open' || !nodes.includes(self)) this.#givenBack = order.id;
  }

  move(view: View, look: Look): Move {
    const { set, self, order } = view;
    const { version } = set;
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
    const { position = 0, isSealed } = look;
    const tip = tipOf(lineage, position);
    const running = set.members.filter((node) => node !== self && copyOn(set, node, view));
    const source = sourceFor(set, tip, running);
    const label = source && { set: set.origin?.id ?? '', lineage: source.lineage };
    const fetch: Step | undefined = label && {
      kind: 'follow',
      source: { node: source.node, key: version },
      label,
    };
    if (!isSealed) {
      const isFetching =
        isCandidate && fetch?.kind === 'follow' && isSameData(look.source, fetch.source);
      return { step: isFetching ? fetch : { kind: 'seal' } };
    }
    const step: Step = {
      kind: 'seal',
      offer: isAwaited(view, tip) ? offerOf(view, version) : undefined,
    };
    const claim: SetChange = { kind: 'claim', version, lineage, position };
    const canLead = isCandidate && look.server === 'replica';
    if (canLead && set.forced === self) return { step, change: claim };
    if (!counts(view, look)) return { step };
    if (canLead && wins(set, self, tip)) return { step, change: claim };
    if (!isSameData(set.election?.seals[self], tip))
      return { step, change: { kind: 'seal', version, tip } };
    if (!canLead || betterThan(set, tip, running).length === 0) return { step };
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

/** Whether a candidate lacks records that this copy has. */
function isAwaited({ set, status, self }: View, tip: Tip): boolean {
  return status.orders.some(({ action, instance, node }) => {
    const seal = set.election?.seals[node];
    const isOther = action === 'promote' && node !== self && primitiveOf(instance) === set.resource;
    return isOther && seal !== undefined && compareTips(seal, tip) < 0;
  });
}
