import type { AskHost } from '../../api/declared/hosts.ts';
import { readMap, readText } from '../../model/arguments/readers.ts';
import type { NodeId } from '../../model/ids.ts';
import type { UnitCopy, UnitWish } from './model.ts';

interface CheckWish {
  readonly units: readonly UnitWish[];
}

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly data: { readonly kind: 'data-check' } & CheckWish;
  }
  interface HostAnswers {
    readonly data: { readonly kind: 'data-check'; readonly copies: readonly UnitCopy[] };
  }
}

function readUnit(value: unknown, key: string): UnitWish {
  const { unit, directory } = readMap(value, key);
  return {
    unit: readText(unit, `${key}.unit`),
    directory: directory === undefined ? undefined : readText(directory, `${key}.directory`),
  };
}

export const requests = {
  'data-check': {
    route: 'POST /v1/nodes/{node}/data-check',
    role: 'configure',
    args: {
      node: { type: 'node' },
      units: {
        listOf: (value: unknown, key: string): UnitWish => readUnit(value, key),
        means: 'each with a systemd `unit`, and its data `directory` if that is known',
      },
    },
    request: ({ node, units }: CheckWish & { readonly node: NodeId }): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'data-check', units },
    }),
    answer: 'host',
    means:
      '`host`: `copies`, for each unit its `directories` with their `files` and `bytes`, and `wasRunning`; from feature level 30 on',
  },
} as const;
