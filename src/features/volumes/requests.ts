import type { AskHost } from '../../api/declared/hosts.ts';
import type { Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HostFacts, HostWish } from './model/host-facts.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly volumes: { readonly kind: 'volume-check' } & HostWish;
  }
  interface HostAnswers {
    readonly volumes: { readonly kind: 'volume-check'; readonly facts: HostFacts };
  }
}

export const requests = {
  'choose-copy': {
    route: 'POST /v1/volume-choices',
    role: 'admin',
    args: {
      resource: { type: 'resource', means: 'a resource or group with `replicate`' },
      node: { type: 'node', means: 'the node whose copy counts from now on, whatever it lacks' },
    },
    text: ({ resource, node }: Values): string => `use the data of ${resource} on ${node}`,
  },
  'volume-check': {
    route: 'POST /v1/nodes/{node}/volume-check',
    role: 'configure',
    args: {
      node: { type: 'node' },
      paths: {
        listOf: (path: unknown): string => String(path),
        means: 'the directories of `replicate`',
      },
      storage: { type: 'text', optional: true, means: 'its `storage`' },
    },
    request: ({ node, ...wish }: HostWish & { readonly node: NodeId }): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'volume-check', ...wish },
    }),
    answer: 'host',
    means: '`host`: `facts`, what that host has for a volume; from feature level 29 on',
  },
} as const;
