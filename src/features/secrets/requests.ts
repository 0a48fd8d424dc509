import type { AskHost } from '../../api/declared/hosts.ts';
import { ArgumentFault, type Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import { VALUE_MAX_BYTES } from './model.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    /** No route leads to `secret-value`: only agents ask it. */
    readonly secrets:
      | {
          readonly kind: 'secret-offer';
          readonly id: string;
          readonly value: string;
          readonly base64?: true | undefined;
          readonly name?: string | undefined;
        }
      | { readonly kind: 'secret-value'; readonly name: string; readonly id: string };
  }
  interface HostAnswers {
    readonly secrets:
      | { readonly kind: 'secret-offer'; readonly isSame?: true | undefined }
      | {
          readonly kind: 'secret-value';
          readonly value: string | undefined;
          readonly base64?: true | undefined;
        };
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
      name: {
        nameOf: 'secret',
        optional: true,
        means: 'the answer has `isSame` if it has this value',
      },
      base64: {
        type: 'flag',
        default: false,
        means: '`value` has bytes in base64; from feature level 13 on',
      },
    },
    check: ({ value, base64 }: Values): string | undefined =>
      valueFault(String(value), base64 === true),
    request: ({ node, id, value, base64, name }: Offer): AskHost => ({
      kind: 'ask-host',
      node,
      question: {
        kind: 'secret-offer',
        id,
        value,
        ...(base64 ? { base64 } : {}),
        ...(name && { name }),
      },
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
  readonly base64: boolean;
  readonly name?: string | undefined;
}

const sizeFault = `must be a text of 1 to ${VALUE_MAX_BYTES} bytes`;

/** The message does not repeat the value. */
function readValue(value: unknown, key: string): string {
  if (typeof value === 'string' && value !== '' && !value.includes('\0')) return value;
  throw new ArgumentFault(`${key} ${sizeFault}`);
}

function valueFault(value: string, isBase64: boolean): string | undefined {
  if (isBase64 && (value.length % 4 !== 0 || !/^[A-Za-z\d+/]+={0,2}$/.test(value))) {
    return 'value is not in base64';
  }
  const { length } = isBase64 ? atob(value) : new TextEncoder().encode(value);
  return length <= VALUE_MAX_BYTES ? undefined : `value ${sizeFault}`;
}
