import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly postgresql: DatabaseHappening;
  }
}

type DatabaseHappening = { readonly resource: ResourceId; readonly node: NodeId } & (
  | { readonly kind: 'replicas-changed'; readonly replicas: readonly NodeId[] }
  | { readonly kind: 'loss-accepted' }
  | { readonly kind: 'commits-unguarded' }
  | { readonly kind: 'primary-restarted' }
  | { readonly kind: 'copy-repaired'; readonly way: 'rewinding' | 'copying' }
);

export const eventTexts: EventTexts<DatabaseHappening> = {
  'replicas-changed': ({ resource, node, replicas }) =>
    replicas.length === 0
      ? `${resource} continues on ${node} without a replica`
      : `commits of ${resource} on ${node} wait for ${replicas.join(' or ')}`,
  'loss-accepted': ({ resource, node }) =>
    `${resource} continues with the data of ${node}, as an administrator has decided`,
  'commits-unguarded': ({ resource, node }) =>
    `the primary of ${resource} on ${node} was not waiting for its replicas, so none is promoted until it has caught up`,
  'primary-restarted': ({ resource, node }) =>
    `the primary of ${resource} has restarted on ${node}`,
  'copy-repaired': ({ resource, node, way }) =>
    way === 'copying'
      ? `${node} begins a full copy of ${resource}`
      : `${node} saves the WAL of ${resource} that the primary lacks, and rewinds`,
};
