import type { AskHost } from '../../api/declared/hosts.ts';
import { ArgumentFault } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import { VALUE_MAX_BYTES } from './model.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    /** No route leads to `secret-value`: only agents ask it. */
    readonly secrets:
      | { readonly kind: 'secret-offer'; readonly id: string; readonly value: string }
      | { readonly kind: 'secret-value'; readonly name: string; readonly id: string };
  }
  interface HostAnswers {
    readonly secrets:
      | { readonly kind: 'secret-offer' }
      | { readonly kind: 'secret-value'; readonly value: string | undefined };
  }
}

export const requests = {
  'secret-offer': {
    route: 'POST /v1/nodes/{node}/secret-offers',
    role: 'admin',
    args: {
      node: { type: 'node' },
      id: { nameOf: 'value', means: 'random, and used once' },
      value: { read: readValue as typeof readValue },
    },
    request: ({ node, id, value }: Offer): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'secret-offer', id, value },
    }),
    answer: 'host',
    means:
      '`host`: the node keeps the value in memory for a minute, for `POST /v1/sections/secrets/set`',
    bodyMaxBytes: (8 * VALUE_MAX_BYTES) as number,
  },
} as const;

interface Offer {
  readonly node: NodeId;
  readonly id: string;
  readonly value: string;
}

/** The message does not repeat the value. */
function readValue(value: unknown, key: string): string {
  const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : [];
  if (bytes.length > 0 && bytes.length <= VALUE_MAX_BYTES && !String(value).includes('\0')) {
    return String(value);
  }
  throw new ArgumentFault(`${key} must be a text of 1 to ${VALUE_MAX_BYTES} bytes`);
}
