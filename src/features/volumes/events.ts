import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly volumes: VolumeHappening;
  }
}

type VolumeHappening = { readonly resource: ResourceId } & (
  | { readonly kind: 'copies-changed'; readonly current: readonly NodeId[] }
  | {
      readonly kind: 'directories-moved';
      readonly node: NodeId;
      readonly entered: readonly string[];
      readonly left: readonly string[];
    }
  | { readonly kind: 'volume-retired'; readonly node: NodeId; readonly storage: string }
);

export const eventTexts: EventTexts<VolumeHappening> = {
  'copies-changed': ({ resource, current }) =>
    current.length === 0
      ? `the copies of ${resource} must be compared, because both have restarted`
      : `the current data of ${resource} is ${current.length === 1 ? 'only ' : ''}on ${listText(current)}`,
  'directories-moved': ({ resource, node, entered, left }) =>
    [
      entered.length > 0 &&
        `${resource} now replicates ${listText(entered)}; ${node} keeps the original as ${listText(entered.map((it) => `${it}.before-holdfast`))}`,
      left.length > 0 &&
        `${resource} no longer replicates ${listText(left)}, whose data is on ${node}`,
    ]
      .filter((text) => text !== false)
      .join('; '),
  'volume-retired': ({ resource, node, storage }) =>
    `${node} no longer uses ${storage}, which had a copy of ${resource}; it stays until you remove it`,
};
