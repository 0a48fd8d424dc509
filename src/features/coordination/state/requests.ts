import { readers } from '../../../model/arguments/read-arguments.ts';
import {
  readRequest,
  type SectionRequest,
  type SectionWrite,
  writeRequest,
} from '../../../sections/section-request.ts';
import { coordinationStates } from '../model/coordination-status.ts';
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
  service: readRequest({
    role: 'view',
    means: 'the replicated tree that the servers have (`group`), and the state of each server',
    read: ({ group, servers }) => ({ group, servers: [...servers.values()] }),
  }),
  report: writeRequest({
    role: 'admin',
    args: {
      node: { type: 'node' },
      group: { type: 'integer' },
      state: { choice: coordinationStates },
      reason: { type: 'remark', optional: true },
    },
    means: '`done`. Agents report their own server',
    text: ({ node, state }) => `the coordination server of ${node}: ${state}`,
    write: (_state, { reason, ...report }) => ({
      kind: 'append',
      command: { kind: 'report', ...report, ...(reason === undefined ? {} : { reason }) },
    }),
  }),
  members: writeRequest({
    role: 'admin',
    args: {
      group: { type: 'integer' },
      version: { type: 'integer' },
      voters: { listOf: readers.node },
      learners: { listOf: readers.node },
      zxidBase: { type: 'integer' },
    },
    means: '`done`. The agent of the server that leads reports the members of the group',
    text: () => undefined,
    write: (state, { group, ...members }) => withList(state, { kind: 'members', group, members }),
  }),
  release: writeRequest({
    role: 'admin',
    args: { node: { type: 'node' } },
    means:
      '`done`. The servers take that node out of their group, before its removal from the cluster. If it still works after 10 minutes, it serves again',
    text: ({ node }) => `take ${node} out of the coordination service`,
    write: (state, { node }) => withList(state, { kind: 'release', node }),
  }),
  restore: writeRequest({
    role: 'admin',
    args: { node: { type: 'node' } },
    means: '`done`. The service begins again with the backup that was put on that node',
    text: ({ node }) => `restore the data of the coordination service from ${node}`,
    write: (_state, { node }, { by, config }) =>
      config.coordination === undefined
        ? noService
        : { kind: 'append', command: { kind: 'restore', node, by } },
  }),
  reset: writeRequest({
    role: 'admin',
    means: '`done`. The service begins again with an empty tree',
    text: () => 'delete all data of the coordination service',
    write: (state, _args, { by, config }) =>
      config.coordination === undefined ? noService : withList(state, { kind: 'reset', by }),
  }),
};
