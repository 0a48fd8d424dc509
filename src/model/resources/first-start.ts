import type { ResourceConfig } from '../config.ts';
import type { ClusterEvent } from '../event.ts';
import { primitiveOf, type ResourceId } from '../ids.ts';
import type { ClusterStatus } from '../status.ts';
import { primitivesOf } from './resources.ts';

/** Agents compare the data of new copies before they allow a promotion; pgsql needs half a minute for that. */
const FIRST_PROMOTION_MS = 180_000;

/**
 * Promotable clones that never had a primary, so that no client misses it, and whose copies have not failed or run for
 * long. In doubt a clone is not listed.
 * @param history the kept events, oldest first
 */
export function firstStarts(
  resources: readonly ResourceConfig[],
  { instances, members, failures }: ClusterStatus,
  history: () => readonly ClusterEvent[],
  wallMs: number,
): readonly ResourceId[] {
  // A time far ahead comes from a leader with a wrong clock.
  const isRecent = ({ sinceMs }: { readonly sinceMs: number }): boolean =>
    Math.abs(wallMs - sinceMs) < FIRST_PROMOTION_MS;
  return resources.flatMap((clone) => {
    if (clone.kind !== 'clone' || clone.promotable === undefined) return [];
    const parts = primitivesOf(clone).map(({ id }) => id);
    const copies = instances.filter(
      ({ instance, role }) => role !== 'stopped' && parts.includes(primitiveOf(instance)),
    );
    const isFresh = copies.every((copy) => copy.role === 'started' && isRecent(copy));
    const hasFailed = failures.some(({ instance }) => parts.includes(primitiveOf(instance)));
    if (!isFresh || hasFailed) return [];
    const events = history();
    const hadPrimary = events.some(
      ({ what }) =>
        what.kind === 'done' &&
        parts.includes(primitiveOf(what.instance)) &&
        (what.outcome === 'promoted' || what.action === 'demote'),
    );
    // After a boot of the nodes, a promotion may be older than the history.
    const isUnknown = events[0]?.number !== 1 && members.some(isRecent);
    return hadPrimary || isUnknown ? [] : [clone.id];
  });
}
