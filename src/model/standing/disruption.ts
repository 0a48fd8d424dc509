/**
 * A command holds the guard from its check until its order is in the log. Meanwhile no other voluntary stop begins, so two of them
 * cannot each rely on the copy that the other one takes (docs/dev/adr/0139).
 */

import type { Reason } from '../reason.ts';

/** After this time the guard is free again, also if its holder has died. */
export const DISRUPTION_MS = 60_000;

export interface Disruption {
  /** The holder has chosen it at random, so that it can repeat its requests. */
  readonly id: string;
  /** `node reboot alpha` */
  readonly what: string;
  readonly by: string;
  readonly sinceMs: number;
}

/** Takes the guard, or renews the hold. Without `what` it gives the guard back. */
export interface DisruptionCommand extends Pick<Disruption, 'id' | 'by'> {
  readonly kind: 'disruption';
  readonly what?: string | undefined;
}

export function presentDisruption(
  { disruption }: { readonly disruption?: Disruption | undefined },
  wallMs: number,
): Disruption | undefined {
  return disruption && Math.abs(wallMs - disruption.sinceMs) < DISRUPTION_MS
    ? disruption
    : undefined;
}

export function disruptionReason({ what, by }: Disruption): Reason {
  return { rule: 'disruption', what, by };
}
