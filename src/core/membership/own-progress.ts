import { type Instant, msBetween } from '../../base/instant.ts';
import type { BehindCause, Progress } from '../../model/nodes/progress.ts';
import type { AgentWatch } from './agent-watch.ts';
import type { AgentProgress } from './heart-protocol.ts';
import type { StatedProgress } from './packet.ts';

/** A result usually reaches the log sooner. Only a longer wait is reported ahead of time. */
const LONG_WAIT_MS = 500;

/**
 * What the heart states about its node. Only the agent can make the statement newer, so it ages while the agent is silent.
 * An agent that is restarted again and again earns nothing, because it may never get as far as its resources.
 */
export class OwnProgress {
  readonly #agent: Pick<AgentWatch, 'trouble' | 'isBusy'>;
  /** Undefined: the agent is of an older version, and states nothing. */
  #stated: Progress | undefined;
  readonly #unknown: Progress;

  constructor(agent: Pick<AgentWatch, 'trouble' | 'isBusy'>, now: Instant) {
    this.#agent = agent;
    this.#unknown = { applied: 0, ableAt: now };
    this.#stated = this.#unknown;
  }

  /** `isGateShut`: the heart has stopped resources, and the agent may not have read that yet. */
  take(said: AgentProgress | undefined, isGateShut: boolean, now: Instant): void {
    if (said === undefined) {
      this.#stated = undefined;
      return;
    }
    const before = this.#stated ?? this.#unknown;
    const { applied, completeUntil: until, ableAt, behind, waitingSince } = said;
    const isSteady = this.#agent.trouble(now) === undefined;
    const isNewer = until !== undefined && until > (before.testimony?.until ?? -Infinity);
    // A new agent knows nothing before its first checks.
    const hasChecked = ableAt !== undefined;
    this.#stated = {
      applied,
      testimony: isNewer && isSteady && !isGateShut ? { index: applied, until } : before.testimony,
      ableAt: hasChecked && isSteady ? ableAt : before.ableAt,
      behind: hasChecked ? behind : (behind ?? before.behind),
      waitingSince: isSteady && hasChecked ? waitingSince : (before.waitingSince ?? waitingSince),
      asksForWay: said.asksForWay,
      hasSlowDisk: said.hasSlowDisk,
    };
  }

  present(now: Instant): Progress | undefined {
    const isBusy = this.#agent.isBusy(now);
    const stated = this.#stated && isBusy ? { ...this.#stated, isBusy } : this.#stated;
    const trouble = this.#agent.trouble(now);
    if (stated === undefined || trouble === undefined || endsAgents(stated.behind)) return stated;
    return { ...stated, behind: trouble };
  }
}

/** For a message that is sent now. */
export function inAges(progress: Progress, now: Instant): StatedProgress {
  const { applied, testimony, ableAt, behind, waitingSince } = progress;
  const agoMs = (at: Instant): number => Math.max(0, Math.ceil(msBetween(at, now)));
  return {
    applied,
    testimony: testimony && { index: testimony.index, agoMs: agoMs(testimony.until) },
    ableAgoMs: agoMs(ableAt),
    behind,
    waitingMs: waitingSince === undefined ? undefined : agoMs(waitingSince),
    asksForWay: progress.asksForWay,
    isBusy: progress.isBusy,
    hasSlowDisk: progress.hasSlowDisk,
  };
}

/** Differs between two statements if the second one must not wait for a slow heartbeat, or for the next view. */
export function newsOf(stated: StatedProgress | undefined): string {
  if (stated === undefined) return 'unstated';
  const { behind = 'able', waitingMs = 0 } = stated;
  const state = stated.isBusy ? `busy, ${behind}` : behind;
  if (stated.asksForWay) return `${state} and asking`;
  return waitingMs < LONG_WAIT_MS ? state : `${state} and waiting`;
}

/** A fault of the disk is the reason why agents end or hang, so it says more than their restarts. */
function endsAgents(cause: BehindCause | undefined): boolean {
  return cause === 'disk-fails' || cause === 'disk-hangs';
}
