import type { Layout } from './volume.ts';

/** Outside the directories of holdfast, so that a purge of the package removes no data. */
export const volumeDirectory = '/var/lib/holdfast-volumes';

export type Storage = { readonly path: string } & (
  | { readonly kind: 'file' | 'device' }
  | { readonly kind: 'group'; readonly group: string }
);

export function storageOf({ id, storage = '' }: Pick<Layout, 'id' | 'storage'>): Storage {
  if (storage.startsWith('/dev/')) return { kind: 'device', path: storage };
  if (storage === '' || storage.startsWith('/'))
    return { kind: 'file', path: `${storage.replace(/\/+$/, '') || volumeDirectory}/${id}.img` };
  return { kind: 'group', group: storage, path: `/dev/${storage}/${id}` };
}

/** In the environment of a program, this lets it list the old directories of a node that does not have the volume mounted. */
export const allowStale = 'HOLDFAST_ALLOW_STALE=1';
