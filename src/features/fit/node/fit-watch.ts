import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import { Streak } from '../../../model/health/streak.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { type FitConfig, type FitNews, isSameFitness } from '../../../model/resources/fitness.ts';
import type { Unfit } from '../../../model/status.ts';
import type { FitFinding } from '../model/fit-finding.ts';

/** A copy on this node that has conditions. */
export interface FitCopy {
  readonly instance: InstanceId;
  readonly assignment: number;
  readonly fit: FitConfig;
  /** What the log says of it. */
  readonly unfit: Unfit | undefined;
}

/** Bad checks in a row that make a copy unfit. */
const BAD_CHECKS = 2;
/** A condition counts as not met if it could not be checked during this time. */
const UNKNOWN_MS = 10_000;

interface Watched {
  copy: FitCopy;
  nextAt: Instant;
  isChecking: boolean;
  /** The check that is under way has met an interruption. */
  isVoid: boolean;
  readonly streak: Streak;
  /** When it began to meet all conditions. */
  goodSince: Instant | undefined;
  unknownSince: Instant | undefined;
}

/**
 * Decides when the copies on this node are checked, and when one becomes unfit or fit. Single bad checks, and figures that
 * change, stay here: only a change of state belongs in the log.
 */
export class FitWatch {
  readonly #watched = new Map<InstanceId, Watched>();

  /** The copies that run here now. */
  follow(copies: readonly FitCopy[], now: Instant): void {
    const present = new Set(copies.map(({ instance }) => instance));
    for (const instance of this.#watched.keys()) {
      if (!present.has(instance)) this.#watched.delete(instance);
    }
    for (const copy of copies) {
      const known = this.#watched.get(copy.instance);
      if (known?.copy.assignment === copy.assignment && known.copy.fit === copy.fit) {
        known.copy = copy;
        continue;
      }
      this.#watched.set(copy.instance, {
        copy,
        nextAt: now,
        isChecking: false,
        isVoid: false,
        streak: new Streak(),
        goodSince: undefined,
        unknownSince: undefined,
      });
    }
  }

  /** This node is paused or cut off: bad checks do not count, also those that are under way. */
  interrupt(): void {
    for (const watched of this.#watched.values()) {
      watched.isVoid = true;
      watched.streak.reset();
      watched.unknownSince = undefined;
    }
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const { isChecking, nextAt } of this.#watched.values()) {
      if (!isChecking) first = earliest(first, nextAt);
    }
    return first;
  }

  /** The copies to be checked now. Each check is answered by `checked`. */
  takeDue(now: Instant): readonly FitCopy[] {
    const due = [...this.#watched.values()].filter(
      ({ isChecking, nextAt }) => !isChecking && nextAt <= now,
    );
    for (const watched of due) {
      watched.isChecking = true;
      watched.isVoid = false;
      watched.nextAt = addMs(now, watched.copy.fit.everyMs);
    }
    return due.map(({ copy }) => copy);
  }

  checked(
    { instance, assignment }: Pick<FitCopy, 'instance' | 'assignment'>,
    finding: FitFinding,
    now: Instant,
  ): FitNews | undefined {
    const watched = this.#watched.get(instance);
    if (watched?.copy.assignment !== assignment) return undefined;
    watched.isChecking = false;
    if (watched.isVoid && finding.kind !== 'good') return undefined;
    const unfit = judge(watched, finding, now);
    if (unfit === 'unchanged' || isSameFitness(watched.copy.unfit, unfit)) return undefined;
    return { instance, assignment, unfit };
  }
}

function judge(
  watched: Watched,
  finding: FitFinding,
  now: Instant,
): FitNews['unfit'] | 'unchanged' {
  const { unfit, fit } = watched.copy;
  if (finding.kind === 'good') {
    watched.streak.add(true);
    watched.unknownSince = undefined;
    watched.goodSince ??= now;
    // After a start there is nothing that could go back and forth.
    const isFirst = unfit !== undefined && unfit.reason === undefined;
    const isLasting = isFirst || msBetween(watched.goodSince, now) >= fit.forMs;
    return isLasting ? undefined : 'unchanged';
  }
  watched.goodSince = undefined;
  if (finding.kind === 'unknown') {
    watched.unknownSince ??= now;
    if (msBetween(watched.unknownSince, now) < UNKNOWN_MS) return 'unchanged';
  } else {
    watched.unknownSince = undefined;
    if (watched.streak.add(false) < BAD_CHECKS) return 'unchanged';
  }
  const { reason, isBehind } = finding;
  return { reason, ...(isBehind ? { isBehind } : {}) };
}
