import type { Values } from '../../model/arguments/argument.ts';
import { type NodeId, nodeId } from '../../model/ids.ts';
import { drbdChanges } from './model/bans.ts';

export const requests = {
  'drbd-ban': {
    route: 'POST /v1/drbd-bans',
    role: 'admin',
    args: {
      change: { choice: drbdChanges as typeof drbdChanges },
      drbd: { type: 'text', means: 'the name of the resource in DRBD' },
      node: { type: 'node', means: 'a node with the data that counts' },
      peers: {
        listOf: (name: unknown): NodeId => nodeId(String(name)),
        optional: true,
        means: 'its peers that have that data; `unban` without it: all',
      },
      index: { type: 'number', optional: true, means: '`unban`: the number in the ban' },
    },
    text: ({ change, drbd, node }: Values): string =>
      change === 'override'
        ? `use the old data of ${drbd} on ${node}`
        : `${change} the peers of ${node} for ${drbd}`,
    means: '`done`. For the [handlers of DRBD](../../examples/drbd/README.md#the-handlers)',
  },
} as const;
