import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly handover: DrainHappening;
  }
}

/** The drain after a planned move has ended before all connections had. */
interface DrainHappening {
  readonly kind: 'drain-cut';
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly connections: number;
  /** Why they were reset before the limit. */
  readonly cause?: string;
}

export const eventTexts: EventTexts<DrainHappening> = {
  'drain-cut': ({ resource, node, connections, cause }) => {
    const what = `${resource}: ${connections === 1 ? '1 connection' : `${connections} connections`} to ${node}`;
    return cause
      ? `${what} could not be handed over: ${cause}`
      : `${what} did not end in time (drain)`;
  },
};
