import type { ClusterEvent, Happening } from './event.ts';
import type { Place } from './timeline-places.ts';
import type { Stretch } from './timeline-track.ts';

/** The order of a start whose node was lost before it answered. */
export interface LostStart extends Place {
  readonly atMs: number;
}

const answers: readonly Happening['kind'][] = ['done', 'failed', 'alone-started', 'alone-failed'];
const endsOfMember: readonly Happening['kind'][] = ['node-lost', 'node-joined'];

/** `events`: in the order of time. */
export function lostStarts(events: readonly ClusterEvent[]): readonly LostStart[] {
  const lost: LostStart[] = [];
  let open: readonly LostStart[] = [];
  for (const { atMs, what } of events) {
    if (!('node' in what)) continue;
    if (what.kind === 'ordered' && what.action === 'start') {
      open = [...open, { instance: what.instance, node: what.node, atMs }];
    } else if ('instance' in what && answers.includes(what.kind)) {
      open = open.filter(({ instance, node }) => instance !== what.instance || node !== what.node);
    } else if (endsOfMember.includes(what.kind)) {
      lost.push(...open.filter(({ node }) => node === what.node));
      open = open.filter(({ node }) => node !== what.node);
    }
  }
  return lost;
}

/** Divides the time away at the order. It stays a time away: nothing shows that clients were served. */
export function withLostStart(
  stretches: readonly Stretch[],
  { node, atMs }: LostStart,
): readonly Stretch[] {
  const why = `its start on ${node} got no answer: it may have run there`;
  const start = { fromMs: atMs, node: undefined, why, mayHaveRunOn: node };
  const at = stretches.findLastIndex(({ fromMs }) => fromMs <= atMs);
  const divided = stretches[at];
  if (divided === undefined) return [{ ...start, untilMs: stretches[0]?.fromMs }, ...stretches];
  if (divided.node !== undefined) return stretches;
  return stretches.toSpliced(at, 1, { ...divided, untilMs: atMs }, { ...divided, ...start });
}
