import type { Command } from '../../model/command.ts';
import type { ClusterEvent, Happening } from '../../model/event.ts';
import type { InstanceId, NodeId } from '../../model/ids.ts';
import { OWN_NODE_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { keepEarlier } from './earlier-events.ts';
import type { State } from './state.ts';

/** Number of events kept on every node; older ones are in the journal. */
export const EVENTS_KEPT = 1000;

/** Adds one line to the history. `follows`: as in `ClusterEvent`. */
export function record(state: State, atMs: number, what: Happening, follows?: number): void {
  const late = follows === undefined ? {} : { follows };
  state.events.push({ number: state.nextEvent, index: state.index, atMs, what, ...late });
  state.nextEvent += 1;
  // Cut in larger steps, so that a long history is not shifted with every event.
  if (state.events.length > EVENTS_KEPT * 1.25) {
    keepEarlier(state, state.events.splice(0, state.events.length - EVENTS_KEPT));
  }
}

/** Adds what happened to an instance `agoMs` before its node could report it. It follows all earlier events of the instance. */
export function recordEarlier(
  state: State,
  { atMs, agoMs }: { readonly atMs: number; readonly agoMs?: number | undefined },
  what: Happening & { readonly instance: InstanceId; readonly node: NodeId },
): void {
  if (agoMs === undefined) return record(state, atMs, what);
  const before = state.events.findLast(
    ({ what: other }) =>
      'instance' in other &&
      other.instance === what.instance &&
      (other.node === what.node || state.level < OWN_NODE_LEVEL),
  );
  record(state, atMs - agoMs, what, before?.number ?? 0);
}

/** Adds what happened on a node while it could not write to the log, each event once. */
export function localEvents(
  state: State,
  { reports, atMs }: Extract<Command, { kind: 'local-events' }>,
): Outcome {
  const news = reports.filter(({ what, report }) => !hasReport(state.events, what.node, report));
  for (const { report, agoMs, follows, what } of news) {
    record(state, atMs - agoMs, { ...what, report }, follows);
    const member = state.members.get(what.node);
    if (what.kind === 'hiccup' && member !== undefined) {
      const { count = 0, forMs = 0, pausedMs = 0 } = member.hiccups ?? {};
      const sums = { forMs: forMs + what.forMs, pausedMs: pausedMs + what.pausedMs };
      state.members.set(what.node, { ...member, hiccups: { count: count + 1, ...sums } });
    }
    if (what.kind !== 'node-reset' || what.cause !== 'fault' || member === undefined) continue;
    state.members.set(what.node, { ...member, reset: { atMs: atMs - agoMs, reason: what.reason } });
  }
  return news.length === 0 ? unchanged : applied;
}

/** Whether a report of a node is among the events. */
export function hasReport(events: readonly ClusterEvent[], node: NodeId, report: number): boolean {
  return events.some(
    ({ what }) =>
      'report' in what && what.kind !== 'mended' && what.report === report && what.node === node,
  );
}
