import type { AskHost } from '../../api/declared/hosts.ts';
import type { Values } from '../../model/arguments/argument.ts';
import { oneOf, readMap, readText } from '../../model/arguments/readers.ts';
import type { NodeId } from '../../model/ids.ts';
import { type MemoryServer, memoryServers } from './model/durability.ts';
import type { HostFacts, HostWish } from './model/host-facts.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly volumes: { readonly kind: 'volume-check' } & HostWish;
  }
  interface HostAnswers {
    readonly volumes: { readonly kind: 'volume-check'; readonly facts: HostFacts };
  }
}

function readServer(value: unknown, key: string): MemoryServer {
  const { resource, name, unit, command } = readMap(value, key);
  return {
    resource: readText(resource, `${key}.resource`),
    name: oneOf(memoryServers)(name, `${key}.name`),
    unit: unit === undefined ? undefined : readText(unit, `${key}.unit`),
    command: command === undefined ? undefined : readText(command, `${key}.command`),
  };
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
      servers: {
        listOf: (value: unknown, key: string): MemoryServer => readServer(value, key),
        optional: true,
        means:
          'servers whose settings for saving data are wanted, each with `resource`, `name`, and `unit` or `command`; from feature level 30 on',
      },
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
