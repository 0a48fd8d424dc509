import { nodeId } from '../../../model/ids.ts';
import { nameFault } from '../../../model/name-fault.ts';
import type { Body, SectionRequest, SectionWrite } from '../../../sections/section.ts';
import {
  type CoordinationMembers,
  type CoordinationState,
  coordinationStates,
} from '../model/coordination-status.ts';
import type { Command, Coordination } from './state.ts';

const noService: SectionWrite<Command> = {
  kind: 'refuse',
  code: 'not-found',
  message: 'this cluster has no coordination service',
  hint: 'add `coordination: {}` to the configuration',
};

/** Older nodes do not know these commands. The list of servers exists only when none of them is left. */
function withList({ list }: Coordination, command: Command): SectionWrite<Command> {
  if (list !== undefined) return { kind: 'append', command };
  return {
    kind: 'refuse',
    code: 'unsafe',
    message: 'the coordination service can do this only when all nodes run this version',
    hint: 'holdfast cluster upgrade',
  };
}

export const requests: Readonly<Record<string, SectionRequest<Coordination, Command>>> = {
  service: {
    kind: 'read',
    role: 'view',
    keys: [],
    means: 'the replicated tree that the servers have (`group`), and the state of each server',
    read: ({ group, servers }) => ({ group, servers: [...servers.values()] }),
  },
  report: {
    kind: 'write',
    role: 'admin',
    keys: ['node', 'group', 'state', 'reason'],
    means:
      '`done`. Agents report their own server; `state` is one of `leads`, `follows`, `waits`, `silent`',
    check: ({ node, group, state }) =>
      nameFault(node, 'node') ??
      numberFault({ group }) ??
      (coordinationStates.some((item) => item === state)
        ? undefined
        : `state must be one of ${coordinationStates.join(', ')}`),
    text: ({ node, state }) => `the coordination server of ${node}: ${state}`,
    write: (_state, body) => ({ kind: 'append', command: reportOf(body) }),
  },
  members: {
    kind: 'write',
    role: 'admin',
    keys: ['group', 'version', 'voters', 'learners', 'zxidBase'],
    means: '`done`. The agent of the server that leads reports the members of the group',
    check: ({ group, version, zxidBase, voters, learners }) =>
      numberFault({ group, version, zxidBase }) ??
      nodesFault('voters', voters) ??
      nodesFault('learners', learners),
    text: () => undefined,
    write: (state, body) => {
      const { version, voters, learners, zxidBase } = body as unknown as CoordinationMembers;
      const members = { version, voters, learners, zxidBase };
      return withList(state, { kind: 'members', group: Number(body.group), members });
    },
  },
  release: {
    kind: 'write',
    role: 'admin',
    keys: ['node'],
    means:
      '`done`. The servers take that node out of their group, before its removal from the cluster. If it still works after 10 minutes, it serves again',
    check: ({ node }) => nameFault(node, 'node'),
    text: ({ node }) => `take ${node} out of the coordination service`,
    write: (state, { node }) => withList(state, { kind: 'release', node: nodeId(String(node)) }),
  },
  restore: {
    kind: 'write',
    role: 'admin',
    keys: ['node'],
    means: '`done`. The service begins again with the backup that was put on that node',
    check: ({ node }) => nameFault(node, 'node'),
    text: ({ node }) => `restore the data of the coordination service from ${node}`,
    write: (_state, { node }, { by, config }) =>
      config.coordination === undefined
        ? noService
        : { kind: 'append', command: { kind: 'restore', node: nodeId(String(node)), by } },
  },
  reset: {
    kind: 'write',
    role: 'admin',
    keys: [],
    means: '`done`. The service begins again with an empty tree',
    text: () => 'delete all data of the coordination service',
    write: (state, _body, { by, config }) =>
      config.coordination === undefined ? noService : withList(state, { kind: 'reset', by }),
  },
};

function numberFault(values: Body): string | undefined {
  const wrong = Object.keys(values).find((key) => !Number.isSafeInteger(values[key]));
  return wrong === undefined ? undefined : `${wrong} must be a whole number`;
}

function nodesFault(key: string, value: unknown): string | undefined {
  if (!Array.isArray(value)) return `${key} must be a list of nodes`;
  return value.map((node) => nameFault(node, 'node')).find((fault) => fault !== undefined);
}

function reportOf({ node, group, state, reason }: Body): Command {
  return {
    kind: 'report',
    node: nodeId(String(node)),
    group: Number(group),
    state: state as CoordinationState,
    ...(typeof reason === 'string' ? { reason } : {}),
  };
}
