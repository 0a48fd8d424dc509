import { isBehind, isInterrupted, isSilent, type NodeContext } from '../../../core/node/context.ts';
import { type HealthCheck, questionOf } from '../../../model/health/health-checks.ts';
import {
  currentSightings,
  type HealthNews,
  healthOf,
  isFailing,
  isOpen,
  mustBeOpen,
  standbyPortOf,
} from '../../../model/health/health-status.ts';
import { CLOSED_PORTS_LEVEL } from '../../../model/levels.ts';
import { type HealthAnswer, healthProtocol } from '../model/protocol.ts';
import { CheckSeries, STRAIN_FACTOR } from './check-series.ts';
import type { Placement, Target } from './targets.ts';

/** The least time between two checks of a port that answers, of one that should, and of one that may be closed on purpose. */
const EVERY_MS = { open: 10_000, closed: 1000, unknown: 60_000 } as const;
/** Number of the servers of a resource that are asked, because each has an item in the replicated state. */
const SERVERS_MAX = 16;

interface Watch {
  readonly check: HealthCheck;
  readonly target: Target;
  readonly series: CheckSeries;
}

/**
 * Asks the server of a warm standby on the next node, at the address of that node. Its own check does not pass its firewall. The
 * server with the floating address is asked until its first answer, so that a failure counts when it is a standby.
 */
export class StandbyCheck {
  readonly #key: string;
  readonly #nextId: () => number;
  #watch: Watch | undefined;
  #askedId: number | undefined;

  constructor(key: string, nextId: () => number) {
    this.#key = key;
    this.#nextId = nextId;
  }

  follow(check: HealthCheck, placement: Placement, context: NodeContext): void {
    const target = targetOf(check, placement, context);
    if (target === undefined) return this.close(context);
    const before = this.#watch;
    const isSame = before?.target.run === target.run && before.target.isCopy === target.isCopy;
    this.#watch = { check, target, series: isSame ? before.series : new CheckSeries(context.now) };
    if (!isSame) this.#ask(this.#watch, context);
  }

  close(context: NodeContext): void {
    if (this.#watch !== undefined)
      context.emit(healthProtocol.call({ key: this.#key, asking: undefined }));
    this.#watch = undefined;
  }

  /** Returns whether the answer was for this check. */
  answered(answer: HealthAnswer, context: NodeContext): boolean {
    const watch = this.#watch;
    if (watch === undefined || answer.id !== this.#askedId) return false;
    watch.series.take(answer, watch.check, context.now);
    this.#ask(watch, context);
    return true;
  }

  /** Undefined: the log has what this node gets. A node that is behind does not know what the log has. */
  news(context: NodeContext): HealthNews | undefined {
    if (this.#watch === undefined || isBehind(context, context.self)) return undefined;
    const { check, target, series } = this.#watch;
    const { seen } = series;
    const { node } = target.server;
    const status = healthOf(context.state, check.subject);
    const logged = standbyPortOf(status, node);
    if (seen?.kind === 'passing') {
      const wasLeft =
        target.isCopy && status?.avoided.some((it) => it.node === node && it.isClosed);
      return isOpen(logged) && !wasLeft ? undefined : { kind: 'standby', node };
    }
    const isNews =
      target.isCopy &&
      logged?.failure === undefined &&
      mustBeOpen(status, node, context.state.level);
    if (!isNews || seen?.kind !== 'failing' || seen.isVague) return undefined;
    return { kind: 'standby', node, failure: seen.text };
  }

  #ask({ check, target, series }: Watch, context: NodeContext): void {
    const { state, now } = context;
    const { node } = target.server;
    const peer = state.member(node)?.addresses ?? [];
    const [first] = peer;
    if (first === undefined) return;
    const isKnown = mustBeOpen(healthOf(state, check.subject), node, state.level);
    const isPassing = series.last?.kind === 'passing' && series.seen?.kind === 'passing';
    const port = isPassing ? 'open' : isKnown ? 'closed' : 'unknown';
    // No client waits for this check, so it gives a busy host all the time that the others may get.
    const slow = {
      ...check,
      everyMs: Math.max(check.everyMs, EVERY_MS[port]),
      timeoutMs: STRAIN_FACTOR * check.timeoutMs,
    };
    const { timeoutMs: _, ...timing } = series.next(slow, false, now);
    this.#askedId = this.#nextId();
    const asking = { id: this.#askedId, question: questionOf(slow, first.host), ...timing, peer };
    context.emit(healthProtocol.call({ key: this.#key, asking: { ...asking, account: 'others' } }));
  }
}

function targetOf(
  check: HealthCheck,
  { servers }: Placement,
  context: NodeContext,
): Target | undefined {
  const { state, self } = context;
  if (
    check.runs !== 'warm' ||
    !check.isRemote ||
    state.level < CLOSED_PORTS_LEVEL ||
    isInterrupted(context)
  )
    return undefined;
  const asked = servers.slice(0, SERVERS_MAX);
  const at = asked.findIndex(({ server }) => server.node === self);
  const target = at < 0 || asked.length < 2 ? undefined : asked[(at + 1) % asked.length];
  if (target === undefined || isSilent(context, target.server.node)) return undefined;
  const { node } = target.server;
  const status = healthOf(state, check.subject);
  // The node of a server finds its recovery sooner than another one.
  const failsItself = currentSightings(status, { members: state.members() }).some(
    (it) => it.by === node && it.node === node && isFailing(it),
  );
  const isProven = !target.isCopy && isOpen(standbyPortOf(status, node));
  return failsItself || isProven ? undefined : target;
}
