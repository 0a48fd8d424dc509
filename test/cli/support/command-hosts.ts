import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiError } from '../../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { AdminCommands } from '../../../src/daemon/admin-commands.ts';
import { Audit } from '../../../src/daemon/audit.ts';
import { AuditBook } from '../../../src/daemon/audit-book.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { MarkerGate } from '../../../src/runtime/gate/marker-gate.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { FakeAgent } from './fake-agent.ts';

interface HostOfCommands {
  readonly commands: AdminCommands;
  readonly audit: Audit;
}

/** Three nodes that run real commands on this machine, behind the control socket of the first one. */
export class CommandHosts {
  readonly agent: FakeAgent;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-run-'));
  readonly #hosts = new Map<NodeId, HostOfCommands>();
  /** Nodes without a connection. */
  readonly away: Set<string> = new Set();
  level = 7;

  private constructor(agent: FakeAgent) {
    this.agent = agent;
    for (const name of ['alpha', 'bravo', 'charlie']) this.restart(name);
  }

  static async start(): Promise<CommandHosts> {
    const agent = await FakeAgent.start();
    const hosts = new CommandHosts(agent);
    agent.later = (request) => hosts.#answer(request);
    return hosts;
  }

  async stop(): Promise<void> {
    for (const { commands } of this.#hosts.values()) commands.close();
    await this.agent.stop();
    removeScratch(this.#directory);
  }

  /** A new agent process, after the former one was killed. */
  restart(name: string): void {
    const self = nodeId(name);
    const audit = new Audit(self, new AuditBook(join(this.#directory, `${name}-audit`), () => {}));
    const commands = new AdminCommands({
      self,
      audit,
      gate: new MarkerGate(join(this.#directory, name)),
      level: () => this.level,
      ask: (node, question) => this.#ask({ kind: 'ask-host', node, question }),
    });
    this.#hosts.set(self, { commands, audit });
  }

  auditOf(name: string): Audit | undefined {
    return this.#hosts.get(nodeId(name))?.audit;
  }

  #answer(request: ApiRequest): Promise<ApiResponse> | undefined {
    if (request.kind === 'ask-host') return this.#ask(request);
    if (request.kind !== 'run-command') return undefined;
    return this.#hosts.get(nodeId('alpha'))?.commands.begin(request);
  }

  async #ask({ node, question }: ApiRequest & { kind: 'ask-host' }): Promise<ApiResponse> {
    const host = this.#hosts.get(node);
    if (host === undefined || this.away.has(node) || !AdminCommands.isOne(question)) {
      return apiError('unavailable', `no connection to ${node}`);
    }
    const answer = await host.commands.answer(question);
    // An agent that was replaced meanwhile has ended, and its answer with it.
    if (this.#hosts.get(node) !== host) return apiError('unavailable', `${node} has disconnected`);
    return { kind: 'host', node, answer, clock: undefined };
  }
}
