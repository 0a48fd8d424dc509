import type { AskHost } from '../../api/declared/hosts.ts';
import type { NodeId } from '../../model/ids.ts';
import type { DataSize } from '../../model/local-data/data-status.ts';

export interface CopyWish {
  readonly directories: readonly string[];
  readonly unit: string;
}

export interface CopyFacts extends DataSize {
  readonly wasRunning: boolean;
}

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly data: { readonly kind: 'data-check' } & CopyWish;
  }
  interface HostAnswers {
    readonly data: { readonly kind: 'data-check'; readonly copy: CopyFacts };
  }
}

export const requests = {
  'data-check': {
    route: 'POST /v1/nodes/{node}/data-check',
    role: 'configure',
    args: {
      node: { type: 'node' },
      directories: {
        listOf: (path: unknown): string => String(path),
        means: 'the data directories of a server',
      },
      unit: { type: 'text', means: 'its systemd unit' },
    },
    request: ({ node, ...wish }: CopyWish & { readonly node: NodeId }): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'data-check', ...wish },
    }),
    answer: 'host',
    means:
      '`host`: `copy`, with the `files` and `bytes` of these directories, and `wasRunning`; from feature level 30 on',
  },
} as const;
