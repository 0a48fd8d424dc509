import type { Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import { shownCommand } from '../../model/security/shown-command.ts';
import { COMMAND_WAIT_MAX_MS, type HostCommandQuestion } from '../host-commands.ts';

/** Nodes that one request may name, and texts that a command may have. */
const LIST_MAX = 1000;

/** Requests of `holdfast run`: a command on the hosts of nodes, as root. */
export const commandRequests = {
  'run-command': {
    route: 'POST /v1/commands',
    role: 'admin',
    args: {
      nodes: { type: 'list', means: 'their names' },
      argv: {
        type: 'list',
        means: 'a program with its arguments; one text alone is a line for the shell',
      },
      timeout: { type: 'number', optional: true, means: 'the command is ended after this time' },
    },
    check: ({ nodes, argv }: Values): string | undefined => {
      if (!areTexts(nodes)) return 'nodes must be a list of names';
      if (!areTexts(argv) || argv[0] === '') return 'argv must be a list of texts';
      return argv.some((word) => word.includes('\0')) ? 'argv contains a zero byte' : undefined;
    },
    text: ({ nodes, argv }: Values): string =>
      `run ${shownCommand(argv as readonly string[])} on ${(nodes as readonly string[]).join(', ')}`,
    answer: 'command',
    means:
      '`command`: its number; `nodes`, each with `refused` if it did not begin there. It ends on each node that is not asked about it for 15 s',
  },
  'command-state': {
    route: 'GET /v1/nodes/{node}/commands/{command}',
    role: 'admin',
    args: {
      node: { type: 'node' },
      command: { type: 'number' },
      wait: {
        whole: [0, COMMAND_WAIT_MAX_MS as number],
        default: 0,
        means: 'how long to wait for its end',
      },
    },
    request: ({ node, command, wait }: OfCommand & { readonly wait: number }): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'command-state', command, waitMs: wait },
    }),
    answer: 'host',
    means: '`host`: `running` with the last line, or `ended` with its `end` and `output`',
  },
  'end-command': {
    route: 'DELETE /v1/nodes/{node}/commands/{command}',
    role: 'admin',
    args: { node: { type: 'node' }, command: { type: 'number' } },
    request: ({ node, command }: OfCommand): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'end-command', command },
    }),
    answer: 'host',
    means: '`host`: the state at this moment; all its processes get SIGTERM, and SIGKILL 2 s later',
  },
} as const;

interface OfCommand {
  readonly node: NodeId;
  readonly command: number;
}

interface AskHost {
  readonly kind: 'ask-host';
  readonly node: NodeId;
  readonly question: HostCommandQuestion;
}

function areTexts(value: unknown): value is readonly string[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.length <= LIST_MAX &&
    value.every((item) => typeof item === 'string')
  );
}
