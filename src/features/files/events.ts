import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly files: FileHappening;
  }
}

type FileHappening = { readonly resource: ResourceId; readonly node: NodeId } & (
  | { readonly kind: 'files-pushed'; readonly by: string }
  /** The end of the turn of one node. */
  | { readonly kind: 'files-taken'; readonly text: string }
  | { readonly kind: 'files-not-taken'; readonly text: string }
);

export const eventTexts: EventTexts<FileHappening> = {
  'files-pushed': ({ resource, node, by }) => `${by} pushes the files of ${resource} from ${node}`,
  'files-taken': ({ resource, node, text }) =>
    `${node} has the pushed files of ${resource}: ${text}`,
  'files-not-taken': ({ resource, node, text }) =>
    `the push of the files of ${resource} has failed on ${node}: ${text}`,
};
