import { addMs, type Instant } from '../../../base/instant.ts';
import type { Machine } from '../../../base/machine.ts';
import { Streak } from '../../../model/health/streak.ts';
import type { BackEnd, BackEndState } from '../model/farm-status.ts';
import { isCheckedBySilence } from '../model.ts';
import { tableText } from './nft-table.ts';
import type { UdpPlan, UdpServer } from './udp-plan.ts';

export type UdpInput =
  | { readonly kind: 'plan'; readonly plan: UdpPlan }
  /** Each `check` is answered. Without `failure` the back end works. */
  | { readonly kind: 'checked'; readonly server: string; readonly failure?: string | undefined }
  /** These back ends have refused a datagram of a client. */
  | { readonly kind: 'refused'; readonly servers: readonly string[] }
  | { readonly kind: 'wake' };

export type UdpEffect =
  | { readonly kind: 'check'; readonly server: string; readonly plan: UdpPlan }
  /** The last two must be done in their order. */
  | { readonly kind: 'table'; readonly text: string }
  /** The kernel forgets which clients had this back end, so that their next datagram gets another one. Undefined: of all. */
  | { readonly kind: 'forget'; readonly server: string | undefined; readonly plan: UdpPlan };

export const REFUSED = 'nothing listens at its port';

/** While the state of a back end may be changing. */
const FAST_MS = 200;
/** A host sends one refusal a second to each machine, so silence soon after one proves nothing. */
const AFTER_REFUSAL_MS = 3000;

interface Watched {
  server: UdpServer;
  /** Undefined: its first check has not ended. */
  works: boolean | undefined;
  readonly streak: Streak;
  reason: string | undefined;
  /** Undefined while a check runs. */
  checkAt: Instant | undefined;
  /** No check counts as a success before. */
  doubtUntil: Instant | undefined;
  /** The kernel may have clients for it. */
  hasClients: boolean;
  /** It is drained, and its clients may stay until then. */
  drainsUntil: Instant | undefined;
}

/** Checks the back ends of a farm with `mode: udp`, and keeps the rules of the kernel as they must be. */
export class UdpBalancer implements Machine<UdpInput, UdpEffect> {
  #plan: UdpPlan | undefined;
  readonly #watched = new Map<string, Watched>();
  /** Undefined until each back end of the first plan was checked. */
  #table: string | undefined;
  /** Whether the table has a back end that is no fallback. */
  #hasUsual = false;

  deadline(): Instant | undefined {
    const times = [...this.#watched.values()].flatMap(({ checkAt, drainsUntil, hasClients }) => [
      ...(checkAt === undefined ? [] : [checkAt]),
      ...(drainsUntil === undefined || !hasClients ? [] : [drainsUntil]),
    ]);
    return times.length === 0 ? undefined : times.reduce((a, b) => (a < b ? a : b));
  }

  step(input: UdpInput, now: Instant): readonly UdpEffect[] {
    const before = this.#plan;
    const gone = input.kind === 'plan' ? this.#follow(input.plan, now) : [];
    const plan = this.#plan;
    if (plan === undefined) return [];
    const isChanged =
      input.kind === 'plan' ||
      (input.kind === 'checked' && this.#checked(plan, input.server, input.failure, now)) ||
      (input.kind === 'refused' && this.#refused(input.servers, now));
    const isFirst = this.#table === undefined;
    const table = isChanged ? this.#newTable(plan) : [];
    const isOther = before !== undefined && wayText(before) !== wayText(plan);
    const forgetAll = (of: UdpPlan): UdpEffect => ({ kind: 'forget', server: undefined, plan: of });
    return [
      ...table,
      // What the kernel remembers from before these rules would bypass them for as long as a client sends.
      ...(table.length > 0 && isOther ? [forgetAll(before)] : []),
      ...(table.length > 0 && (isFirst || isOther) ? [forgetAll(plan)] : []),
      ...[...gone, ...this.#released(now)].map(
        (server): UdpEffect => ({ kind: 'forget', server, plan }),
      ),
      ...this.#dueChecks(plan, now),
    ];
  }

  /** Returns the back ends that have left with clients. */
  #follow(plan: UdpPlan, now: Instant): readonly string[] {
    this.#plan = plan;
    const former = new Map(this.#watched);
    this.#watched.clear();
    for (const server of plan.servers) {
      const watched = former.get(server.name) ?? {
        server,
        works: undefined,
        streak: new Streak(),
        reason: undefined,
        checkAt: now,
        doubtUntil: undefined,
        hasClients: false,
        drainsUntil: undefined,
      };
      watched.server = server;
      watched.drainsUntil =
        server.share > 0 ? undefined : (watched.drainsUntil ?? addMs(now, plan.drainMs));
      this.#watched.set(server.name, watched);
      former.delete(server.name);
    }
    return [...former].filter(([, { hasClients }]) => hasClients).map(([name]) => name);
  }

  /** Returns whether its state has changed. */
  #checked({ check }: UdpPlan, name: string, failure: string | undefined, now: Instant): boolean {
    const watched = this.#watched.get(name);
    if (watched === undefined) return false;
    if (failure === REFUSED) watched.doubtUntil = addMs(now, AFTER_REFUSAL_MS);
    const isInDoubt =
      isCheckedBySilence({ check }) && watched.doubtUntil !== undefined && watched.doubtUntil > now;
    const works = failure === undefined && !isInDoubt;
    watched.reason = failure ?? watched.reason;
    const count = watched.streak.add(works);
    const isCertain = watched.works === undefined || failure === REFUSED;
    const isChanged =
      works !== watched.works && count >= (isCertain ? 1 : works ? check.rise : check.fall);
    if (isChanged) watched.works = works;
    const waitMs = works !== watched.works ? Math.min(FAST_MS, check.everyMs) : check.everyMs;
    watched.checkAt = addMs(now, waitMs);
    return isChanged;
  }

  #refused(names: readonly string[], now: Instant): boolean {
    const all = names.flatMap((name) => this.#watched.get(name) ?? []);
    const isChanged = all.some(({ works }) => works);
    for (const watched of all) {
      [watched.works, watched.reason] = [false, REFUSED];
      watched.streak.reset();
      watched.doubtUntil = addMs(now, AFTER_REFUSAL_MS);
    }
    return isChanged;
  }

  #newTable(plan: UdpPlan): readonly UdpEffect[] {
    const all = [...this.#watched.values()];
    if (this.#table === undefined && all.some(({ works }) => works === undefined)) return [];
    const working = all.filter(({ works, server }) => works && server.share > 0);
    for (const watched of working) watched.hasClients = true;
    const servers = working.map(({ server }) => server);
    const text = tableText(plan, servers);
    if (text === this.#table) return [];
    const hadUsual = this.#hasUsual;
    this.#table = text;
    this.#hasUsual = servers.some(({ isFallback }) => !isFallback);
    const fallbacks = this.#hasUsual && !hadUsual ? servers.filter((it) => it.isFallback) : [];
    return [
      { kind: 'table', text },
      ...fallbacks.map(({ name }): UdpEffect => ({ kind: 'forget', server: name, plan })),
    ];
  }

  /** The back ends whose clients must go elsewhere from now on. */
  #released(now: Instant): readonly string[] {
    const released = [...this.#watched.values()].filter(
      ({ hasClients, works, drainsUntil }) =>
        hasClients && (!works || (drainsUntil !== undefined && drainsUntil <= now)),
    );
    for (const watched of released) watched.hasClients = false;
    return released.map(({ server }) => server.name);
  }

  #dueChecks(plan: UdpPlan, now: Instant): readonly UdpEffect[] {
    const due = [...this.#watched.values()].filter(
      ({ checkAt }) => checkAt !== undefined && checkAt <= now,
    );
    for (const watched of due) watched.checkAt = undefined;
    return due.map(({ server }) => ({ kind: 'check', server: server.name, plan }));
  }

  backEnds(): readonly BackEnd[] {
    return [...this.#watched.values()]
      .filter(({ server, works }) => !server.isFallback && works !== undefined)
      .map((watched) => ({
        address: watched.server.name,
        state: stateOf(watched),
        ...(watched.works || watched.reason === undefined ? {} : { reason: watched.reason }),
      }));
  }
}

function stateOf({ works, server, hasClients }: Watched): BackEndState {
  if (!works) return 'down';
  if (server.share > 0) return 'up';
  return hasClients ? 'drains' : 'drained';
}

/** What the kernel's memory of a client depends on, beside the back end. */
function wayText({ listeners, keepsSource }: UdpPlan): string {
  return JSON.stringify([listeners, keepsSource]);
}
