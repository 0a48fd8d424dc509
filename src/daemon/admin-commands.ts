import { belowLevel } from '../api/below-level.ts';
import type { BegunCommand, HostCommandQuestion } from '../api/host-commands.ts';
import type { HostAnswer, HostQuestion } from '../api/host-questions.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { HostCommands } from '../host-answers/commands/host-commands.ts';
import { type NodeId, nodeId } from '../model/ids.ts';
import { HOST_COMMAND_LEVEL } from '../model/levels.ts';
import { shownCommand } from '../model/security/shown-command.ts';
import { endFormerCommands } from '../runtime/gate/command-place.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import type { Audit } from './audit.ts';

export interface AdminCommandsOptions {
  readonly self: NodeId;
  readonly gate: Gate;
  /** The feature level of the cluster. */
  readonly level: () => number;
  readonly audit: Audit;
  readonly ask: (node: NodeId, question: HostCommandQuestion) => Promise<ApiResponse>;
}

type RunCommand = Extract<ApiRequest, { readonly kind: 'run-command' }>;

const kinds: readonly string[] = [
  'begin-command',
  'command-state',
  'end-command',
] satisfies readonly HostCommandQuestion['kind'][];

/**
 * Commands of administrators (`holdfast run`). The agent that is asked begins them on all nodes; each node runs its own
 * outside the control groups of the agent and of all resources, and ends it when its caller or its agent is gone.
 */
export class AdminCommands {
  readonly #options: AdminCommandsOptions;
  /** Loaded with the first command: a node that only runs never needs it. */
  #commands: HostCommands | undefined;
  /** The numbers begin at far apart places in each process, as the ids of questions are. */
  #next = Math.floor(Math.random() * 2 ** 40);

  constructor(options: AdminCommandsOptions) {
    this.#options = options;
    endFormerCommands(options.gate);
  }

  static isOne(question: HostQuestion): question is HostCommandQuestion {
    return kinds.includes(question.kind);
  }

  /** Begins a command on several nodes simultaneously. */
  async begin({ nodes: names, argv, timeout, by }: RunCommand): Promise<ApiResponse> {
    const { self, level, ask } = this.#options;
    const tooLow = belowLevel('run', HOST_COMMAND_LEVEL, level());
    if (tooLow !== undefined) return tooLow;
    const command = this.#next;
    this.#next += 1;
    const question: HostCommandQuestion = {
      kind: 'begin-command',
      command,
      by,
      from: self,
      timeoutMs: timeout,
      argv: argv.map(String),
    };
    const nodes = await Promise.all(
      names.map(String).map(async (name): Promise<BegunCommand['nodes'][number]> => {
        const node = nodeId(name);
        const answer = await ask(node, question);
        if (answer.kind !== 'error') return { node };
        const isShared = answer.code === 'bad-request';
        return { node, refused: answer.message, ...(isShared ? { isShared } : {}) };
      }),
    );
    return { kind: 'command', command, nodes };
  }

  /** Answers for this node alone. Rejects with the reason if it cannot begin. */
  async answer(question: HostCommandQuestion): Promise<HostAnswer> {
    const { self, gate, audit } = this.#options;
    if (this.#commands === undefined) {
      const { HostCommands } = await import('../host-answers/commands/host-commands.ts');
      this.#commands ??= new HostCommands(gate, self);
    }
    const commands = this.#commands;
    if (question.kind === 'begin-command') {
      commands.begin(question);
      const { by, from, argv } = question;
      // The node that was asked has recorded the whole request.
      if (from !== self) audit.ordered({ by, from, what: `run ${shownCommand(argv)}` });
    } else if (question.kind === 'end-command') commands.end(question.command);
    const waitMs = question.kind === 'command-state' ? question.waitMs : 0;
    return { kind: 'command', state: await commands.state(question.command, waitMs) };
  }

  close(): void {
    this.#commands?.close();
  }
}
