import type { Instant } from '../base/instant.ts';
import type { HeartMemory } from '../core/membership/heart-machine.ts';
import { never, sooner } from '../core/membership/never.ts';
import { groupsOf, permitsOf } from '../core/membership/stop-plan.ts';
import { TicketDeadlines } from '../core/membership/ticket-deadlines.ts';
import { type GateNumber, gateNumber, nameIn } from '../model/lease/gate-number.ts';
import type { HeldAddress } from '../runtime/gate/addresses.ts';

/** A gate that must be stopped if no heart takes over. */
export interface UnattendedStop {
  readonly gate: GateNumber;
  /** Everything must have stopped S after this moment. */
  readonly at: Instant;
  /** Those outside the gate. Without an agent nothing can be demoted, so promoted copies are among them. */
  readonly controlGroups: readonly string[];
  readonly commandPermits: readonly string[];
  readonly addresses: readonly HeldAddress[];
}

/** What has to stop while no heart runs (R10, K5), the earliest first. */
export function unattendedStops(memory: HeartMemory, now: Instant): readonly UnattendedStop[] {
  return [false, true].flatMap((keeps) => {
    const at = unattendedEnd(memory, keeps, now);
    if (at === never) return [];
    const inGate = (item: { readonly keeps?: boolean | undefined }): boolean =>
      memory.isDisarmed !== true && (item.keeps ?? false) === keeps;
    return {
      gate: gateNumber(nameIn(memory, keeps) ?? memory.incarnation, keeps),
      at,
      controlGroups: groupsOf(memory.guards.filter(inGate)),
      commandPermits: permitsOf(memory.guards.filter(inGate)),
      addresses: memory.addresses.filter(inGate),
    };
  });
}

/**
 * When the normal or the kept gate must be shut. The end of the lease counts only where another node may take over without a proof
 * that this one is off, or where the heart had begun to stop the incarnation.
 */
export function unattendedEnd(memory: HeartMemory, keeps: boolean, now: Instant): Instant {
  const { incarnation, retired, leaseUntil = now, configure, isSoleVoter } = memory;
  if (!(keeps ? memory.keptGateOpen : memory.gateOpen)) return never;
  const ofTickets = new TicketDeadlines(memory.deadlines).due(incarnation);
  const outlivesLease = keeps || configure?.onLeaseLost === 'keep' || isSoleVoter === true;
  // H4: frozen processes wait for the next heart.
  if (!keeps && memory.pausedUntil !== undefined) return sooner(memory.pausedUntil, ofTickets);
  return outlivesLease && incarnation > retired ? ofTickets : sooner(leaseUntil, ofTickets);
}
