import type { Values } from '../../model/arguments/argument.ts';
import { mustBe } from '../../model/arguments/readers.ts';
import { type DataStatus, isDataStatus } from '../../model/local-data/data-status.ts';

/** Requests about the data that resources keep on single nodes. */
export const dataRequests = {
  'place-data': {
    route: 'POST /v1/resources/{resource}/data',
    role: 'configure',
    args: {
      resource: { type: 'resource' },
      node: { type: 'node', optional: true, means: 'without it, the resource may begin empty' },
    },
    text: ({ resource, node }: Values): string =>
      node === undefined
        ? `forget the data of ${resource}`
        : `use the data of ${resource} on ${node}`,
    means: '`done`. Sets the node that has [its data](../guides/data.md)',
  },
  'restore-data': {
    route: 'PUT /v1/data',
    role: 'configure',
    args: {
      data: {
        read: (value: unknown, key: string): DataStatus =>
          mustBe('the field data of a backup', isDataStatus)(value, key),
      },
    },
    text: (): string => 'restore from a backup which nodes have data',
    means: '`done`. Adds the nodes with data that the cluster does not know',
    bodyMaxBytes: 4_000_000,
  },
} as const;
