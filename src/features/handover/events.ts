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
}

export const eventTexts: EventTexts<DrainHappening> = {
  'drain-cut': ({ resource, node, connections }) =>
    `${resource}: ${connections === 1 ? '1 connection' : `${connections} connections`} to ${node} did not end in time (drain)`,
};
