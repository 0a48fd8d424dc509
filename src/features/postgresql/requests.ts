import type { Values } from '../../model/arguments/argument.ts';
export const requests = {
  'choose-data': {
    route: 'POST /v1/database-choices',
    role: 'admin',
    args: {
      resource: { type: 'resource', means: 'a resource with the agent `postgresql`' },
      node: { type: 'node' },
      choice: {
        choice: ['force', 'replace'],
        means:
          '`force`: promote its copy, whatever that lacks. `replace`: give it a new copy of the primary',
      },
    },
    text: ({ resource, node, choice }: Values): string =>
      choice === 'force'
        ? `use the data of ${resource} on ${node}`
        : `replace the data of ${resource} on ${node}`,
  },
} as const;
