import type { ClusterEvent, Happening } from '../model/event.ts';
import { shownFailure } from '../model/stored-texts.ts';
import type { Place } from './places.ts';
import type { Stretch } from './track.ts';

/** The order of a start that has failed, or whose node was lost before it answered. Its program may have run. */
export interface LostStart extends Place {
  readonly atMs: number;
  /** Undefined: there was no answer. */
  readonly failure?: string;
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
      const isAnswered = ({ instance, node }: Place): boolean =>
        instance === what.instance && node === what.node;
      const start = open.findLast(isAnswered);
      if (start !== undefined && what.kind === 'failed' && what.action === 'start') {
        lost.push({ ...start, failure: shownFailure(what.text) });
      }
      open = open.filter((other) => !isAnswered(other));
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
  { node, atMs, failure }: LostStart,
): readonly Stretch[] {
  const how = failure === undefined ? 'got no answer: it may have run there' : `failed: ${failure}`;
  const why = `its start on ${node} ${how}`;
  const start = { fromMs: atMs, node: undefined, why, mayHaveRunOn: node };
  const at = stretches.findLastIndex(({ fromMs }) => fromMs <= atMs);
  const divided = stretches[at];
  if (divided === undefined) return [{ ...start, untilMs: stretches[0]?.fromMs }, ...stretches];
  if (divided.node !== undefined) return stretches;
  return stretches.toSpliced(at, 1, { ...divided, untilMs: atMs }, { ...divided, ...start });
}
