import { drbdChanges } from '../../features/drbd/model/bans.ts';
import type { Values } from '../../model/arguments/argument.ts';
import { type NodeId, nodeId } from '../../model/ids.ts';

export const fencingRequests = {
  fence: {
    route: 'POST /v1/nodes/{node}/fence',
    role: 'operate',
    args: {
      node: { type: 'node' },
      action: { choice: ['off', 'reboot'], optional: true, means: 'without it, as configured' },
    },
    text: ({ node }: Values): string => `fence ${node}`,
  },
  'fence-confirm': {
    route: 'POST /v1/nodes/{node}/fence-confirm',
    role: 'admin',
    args: { node: { type: 'node' } },
    text: ({ node }: Values): string => `confirm that ${node} is off`,
    means: '`done`. If the node is not off, two nodes write the same data',
  },
  /** The asked node continues alone, because an operator confirms that the other of two voters is off. */
  override: {
    route: 'POST /v1/nodes/{peer}/override',
    role: 'admin',
    args: { peer: { type: 'node' } },
    text: ({ peer }: Values): string => `continue without ${peer}, confirming that it is off`,
    means: '`done`. The same danger',
  },
  'fence-check': {
    route: 'POST /v1/fence-check',
    role: 'operate',
    text: (): string => 'test the fence devices',
    means: '`done`: every node tests its devices',
  },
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
    means: '`done`. For the [handlers of DRBD](../examples/drbd/README.md#the-handlers)',
  },
} as const;
