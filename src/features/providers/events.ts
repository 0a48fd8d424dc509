import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly providers: ProviderHappening;
  }
}

/** The provider of an address sends it to its node or no longer does, or its API fails or works again. */
interface ProviderHappening {
  readonly kind: 'provider-news';
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly text: string;
}

export const eventTexts: EventTexts<ProviderHappening> = {
  'provider-news': ({ resource, text }) => `${resource}: ${text}`,
};
