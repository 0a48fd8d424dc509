import type { Operation } from '../operation.ts';
import type { MemberStatus } from '../status.ts';

/**
 * Identifies a gate on its host. Each incarnation has two: resources that stop with the lease run in the gate with its
 * number, those that continue without a lease (`on-lease-lost: keep`) in the gate with the negative number.
 */
export type GateNumber = number;

export function gateNumber(incarnation: number, keeps: boolean): GateNumber {
  return keeps ? -incarnation : incarnation;
}

/** The gate in which an operation runs; undefined: in none, for the resource may run many times. */
export function gateOf({
  exclusive,
  incarnation,
  keeps,
}: Pick<Operation, 'exclusive' | 'incarnation' | 'keeps'>): GateNumber | undefined {
  return exclusive ? gateNumber(incarnation, keeps === true) : undefined;
}

export type InheritedGates = Pick<MemberStatus, 'gate' | 'keptGate'>;

/** The inherited name of the normal or the kept gate; undefined: it has that of its incarnation. */
export function nameIn({ gate, keptGate }: InheritedGates, keeps: boolean): number | undefined {
  return (keeps ? keptGate : undefined) ?? gate;
}

/** The incarnation after which a gate of a given one is named on the host of a member. */
export function gateNameOf(
  member: MemberStatus | undefined,
  incarnation: number,
  keeps = false,
): number {
  return (member?.incarnation === incarnation ? nameIn(member, keeps) : undefined) ?? incarnation;
}
