import type { AskHost } from '../../api/declared/hosts.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly providers: { readonly kind: 'provider-test' };
  }
  interface HostAnswers {
    readonly providers: { readonly kind: 'provider-test'; readonly tests: readonly ProviderTest[] };
  }
}

export interface ProviderTest {
  readonly resource: ResourceId;
  /** Undefined: the test has passed. */
  readonly fault?: { readonly text: string; readonly fix: string } | undefined;
}

export const requests = {
  'provider-test': {
    route: 'POST /v1/nodes/{node}/provider-tests',
    role: 'operate',
    args: { node: { type: 'node' } },
    request: ({ node }: { readonly node: NodeId }): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'provider-test' },
    }),
    answer: 'host',
    means: '`host`: `tests` of the token for each address that a provider assigns. Nothing moves',
  },
} as const;
