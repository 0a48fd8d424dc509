import type { Operation } from './operation.ts';
import type { MemberStatus } from './status.ts';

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

/** The incarnation after which the gates of a given one are named on the host of a member (H7). */
export function gateNameOf(member: MemberStatus | undefined, incarnation: number): number {
  return (member?.incarnation === incarnation ? member.gate : undefined) ?? incarnation;
}
