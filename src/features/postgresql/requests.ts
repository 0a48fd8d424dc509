import type { AskHost } from '../../api/declared/hosts.ts';
import type { Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HostCheck } from './model/host-check.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly postgresql: { readonly kind: 'database-check'; readonly cluster?: string | undefined };
  }
  interface HostAnswers {
    readonly postgresql: { readonly kind: 'database-check'; readonly check: HostCheck | undefined };
  }
}

interface CheckWish {
  readonly node: NodeId;
  readonly cluster?: string | undefined;
}

export const requests = {
  'choose-data': {
    route: 'POST /v1/database-choices',
    role: 'admin',
    args: {
      resource: { type: 'resource', means: 'a resource with the agent `postgresql`' },
      node: { type: 'node' },
      choice: {
        choice: ['force', 'replace', 'discard'],
        means:
          '`force`: promote its copy, whatever that lacks. `replace`: give it a new copy of the primary. `discard`: the same without keeping its data, from feature level 29 on',
      },
    },
    text: ({ resource, node, choice }: Values): string =>
      choice === 'force'
        ? `use the data of ${resource} on ${node}`
        : `replace the data of ${resource} on ${node}`,
  },
  'database-check': {
    route: 'GET /v1/nodes/{node}/database-check',
    role: 'view',
    args: {
      node: { type: 'node' },
      cluster: {
        type: 'text',
        optional: true,
        means: 'a server of `pg_lsclusters`, such as `15/main`',
      },
    },
    request: ({ node, cluster }: CheckWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'database-check', cluster },
    }),
    answer: 'host',
    means:
      '`host`: `check`, what the PostgreSQL server there has for a failover; from feature level 29 on',
  },
} as const;
