import type { NodeId } from './ids.ts';
import type { Reason, ReasonOf } from './reason.ts';
import { utcText } from './text/utc-time.ts';

/** When a reason that keeps something from running ends by itself; wall clock, ms. */
export function nextTryMs(reason: Reason | undefined): number | undefined {
  switch (reason?.rule) {
    case 'too-many-failures':
    case 'backs-off':
    case 'unusable':
      return reason.untilMs;
    case 'no-node': {
      const times = reason.refusals.flatMap(({ because }) => nextTryMs(because) ?? []);
      return times.length === 0 ? undefined : Math.min(...times);
    }
    case 'better-node':
      return nextTryMs(reason.because);
    default:
      return undefined;
  }
}

const absences: readonly Reason['rule'][] = ['node-lost', 'node-left', 'not-joined'];

/** The absent nodes that have the data of a resource. */
export function awaitedNodes(refusals: ReasonOf<'no-node'>['refusals']): readonly NodeId[] {
  const holders = refusals.flatMap(({ because }) =>
    because.rule === 'data-elsewhere' ? because.places.filter(({ isGone }) => !isGone) : [],
  );
  const absent = refusals.filter(
    ({ node, because }) =>
      absences.includes(because.rule) && holders.some((it) => it.node === node),
  );
  return [...new Set(absent.map(({ node }) => node))];
}

/** `; next try at 2026-11-20T14:00:02Z` in whole seconds, `; it waits for alpha`, or nothing. */
export function nextTryText(reason: Reason | undefined): string {
  const awaited = reason?.rule === 'no-node' ? awaitedNodes(reason.refusals) : [];
  if (awaited.length > 0) return `; it waits for ${awaited.join(' or ')}`;
  const atMs = nextTryMs(reason);
  return atMs === undefined ? '' : `; next try at ${utcText(Math.ceil(atMs / 1000) * 1000)}`;
}
