import type { Values } from '../../model/arguments/argument.ts';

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
} as const;
