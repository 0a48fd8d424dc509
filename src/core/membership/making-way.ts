import { type Instant, msBetween } from '../../base/instant.ts';
import { isOwnFault } from '../../model/nodes/progress.ts';
import { STEADY_MS } from './crash-loop.ts';
import type { Configure, HeartParts } from './heart-parts.ts';

/**
 * R21: whether the only voter of a pair has to end its incarnation, so that the other node continues alone. It commits nothing
 * while its disk or its agent fails, so no other node can end its lease. `isUnwatched`: it has had no working agent for too long.
 */
export function mustMakeWay(
  { peers, progress, guard }: Pick<HeartParts, 'peers' | 'progress' | 'guard'>,
  { mayMakeWay, timing }: Configure,
  isUnwatched: boolean,
  now: Instant,
): boolean {
  const [peer] = peers.list;
  if (mayMakeWay !== true || peer === undefined || guard.lost) return false;
  const own = progress.present(now);
  const other = peer.progress.present;
  if (other === undefined || !isOwnFault(own?.behind) || isOwnFault(other.behind)) return false;
  if (guard.incarnation === 0 || peer.agentWorksMs(now) < STEADY_MS) return false;
  if (isUnwatched || other.asksForWay) return true;
  const isLong = (since: Instant | undefined): boolean =>
    msBetween(since ?? now, now) >= timing.agentGraceMs;
  return isLong(own?.waitingSince) || isLong(other.waitingSince);
}
