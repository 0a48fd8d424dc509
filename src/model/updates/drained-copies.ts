import type { InstanceId } from '../ids.ts';
import { isOutOfService, type UpdateStatus } from './update-status.ts';

/** One of the copies that share the clients of a service. */
export interface ClientCopy {
  readonly instances: readonly InstanceId[];
  /** It can take clients, apart from an update. */
  readonly isUsable: boolean;
  /** It is about to stop, with or without an update. */
  readonly isStopping?: boolean;
}

/**
 * The copies that get no new clients because they are about to restart or stop. That holds only while clients have another copy.
 * The list of services and anycast routes both follow this rule.
 */
export function drainedCopies<Copy extends ClientCopy>(
  facts: { readonly updates?: readonly UpdateStatus[] | undefined },
  copies: readonly Copy[],
): ReadonlySet<Copy> {
  const leaving = new Set(
    copies.filter(
      ({ instances, isStopping }) =>
        isStopping || instances.some((it) => isOutOfService(facts, it)),
    ),
  );
  return copies.some((copy) => copy.isUsable && !leaving.has(copy)) ? leaving : new Set();
}
