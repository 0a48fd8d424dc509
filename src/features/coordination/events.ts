import type { EventTexts } from '../../model/event.ts';
import type { NodeId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly coordination: CoordinationHappening;
  }
}

type CoordinationHappening =
  /** A server of the coordination service serves clients, or does so no more. */
  | {
      readonly kind: 'coordination-serves' | 'coordination-fails';
      readonly node: NodeId;
      readonly reason: string | undefined;
    }
  | { readonly kind: 'coordination-restored'; readonly node: NodeId; readonly by: string }
  | { readonly kind: 'coordination-reset'; readonly by: string };

export const eventTexts: EventTexts<CoordinationHappening> = {
  'coordination-serves': ({ node }) => `the coordination service runs on ${node}`,
  'coordination-fails': ({ node, reason }) =>
    `the coordination service does not serve clients on ${node}: ${reason ?? 'its process does not answer'}`,
  'coordination-restored': ({ node, by }) =>
    `${by} restored the data of the coordination service from a backup on ${node}`,
  'coordination-reset': ({ by }) => `${by} deleted all data of the coordination service`,
};
