import type { NodeId } from '../../model/ids.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { Section } from '../../sections/section.ts';
import { readRequest } from '../../sections/section-request.ts';
import { MARKERS_LEVEL } from './model.ts';

/** The names of the files that a node lacks. It is a command of the log, and also an item of the state. */
export interface MissingMarkers {
  readonly node: NodeId;
  readonly missing: readonly string[];
}

type Reports = Map<NodeId, MissingMarkers>;

export const markers: Section<Reports, MissingMarkers, MissingMarkers> = {
  name: 'markers',
  level: MARKERS_LEVEL,
  requests: {
    missing: readRequest({ role: 'view', args: {}, read: (state) => [...state.values()] }),
  },
  commandLines: [
    {
      words: 'marker missing',
      summary: 'List the markers that nodes lack.',
      examples: ['marker missing'],
      args: [],
      request: 'missing',
      text: (_args, value) =>
        (value as readonly MissingMarkers[])
          .map(({ node, missing }) => `${node}: ${missing.join(', ')}`)
          .join('\n') || 'no marker is missing',
    },
  ],

  empty: () => new Map(),
  apply(state, report, { isMember }) {
    if (!isMember(report.node) || isKnown(state, report)) return unchanged;
    if (report.missing.length === 0) state.delete(report.node);
    else state.set(report.node, report);
    return applied;
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(item.node, item);
  },
  removed(state, node): void {
    state.delete(node);
  },
};

export function isKnown(state: Reports, { node, missing }: MissingMarkers): boolean {
  return (state.get(node)?.missing ?? []).join() === missing.join();
}
