import type { MemberStatus } from '../status.ts';

/** Whether a service that this node has never probed may still run there. The end of its lease does not stop such a service, but fencing does. */
export function mayHaveUnprobed({ presence, proof = 'lease' }: MemberStatus): boolean {
  return presence !== 'left' && proof === 'lease';
}
