import type { ResourceId } from '../ids.ts';

/** What the end of its node's lease does to a running primitive. */
export interface LeaseClass {
  readonly resource: ResourceId;
  /** The first three follow from the service itself, unless `on-lease-lost` is set. The others follow from the configuration. */
  readonly kind: 'pause' | 'stop' | 'unstoppable' | 'demote' | 'keep';
  /** It can follow "because". */
  readonly reason: string;
}

const effects: Readonly<Record<LeaseClass['kind'], string>> = {
  pause: 'is paused',
  stop: 'is stopped',
  unstoppable: 'cannot be stopped',
  demote: 'is demoted',
  keep: 'keeps running',
};

export function leaseClassText({ resource, kind, reason }: LeaseClass): string {
  return `if its node loses the lease, ${resource} ${effects[kind]}, because ${reason}`;
}
