import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ApiResponse } from '../../../src/api/requests.ts';
import { changeConfig } from '../../../src/cli/changes/change.ts';
import { ControlClient } from '../../../src/client/control-client.ts';
import { ControlServer } from '../../../src/daemon/control-server.ts';
import { type CommandEnd, runCommand } from '../../cli/support/run-command.ts';
import type { Cluster } from '../support/cluster.ts';

/** Somebody at the shell of one host of a simulated cluster: real commands, the real control API, virtual time. */
export class Operator {
  readonly #directory: string = mkdtempSync(join(tmpdir(), 'holdfast-why-'));
  readonly #socket: string = join(this.#directory, 'agent.sock');
  readonly #server: ControlServer;

  constructor(cluster: Cluster, host: number) {
    this.#server = new ControlServer({
      socket: this.#socket,
      group: 'no-such-group',
      handle: (request, respond) => {
        let answer: ApiResponse | undefined;
        cluster.simulation.request(host, request, (response) => {
          answer = response;
        });
        cluster.simulation.waitFor(15_000, () => answer !== undefined, 1);
        // A command that waits asks for the status again and again, and time must pass in between.
        if (request.kind === 'status') cluster.run(100);
        if (answer !== undefined) respond(answer);
      },
    });
  }

  async sitDown(): Promise<void> {
    await this.#server.listen();
  }

  /** Types a command that must succeed. */
  async type(line: string): Promise<void> {
    const { error, exitCode } = await this.end(line);
    if (exitCode !== 0) throw new Error(`${line}: ${error}`);
  }

  /** Types a command as it was printed, such as `holdfast resource start web`, and tells how it ended. */
  end(line: string): Promise<CommandEnd> {
    const [program, ...words] = line.split(' ');
    if (program !== 'holdfast') throw new Error(`not a command of holdfast: ${line}`);
    return runCommand(this.#socket, ...words);
  }

  /** Changes the configuration as with an editor. */
  async edit(change: (text: string) => string): Promise<void> {
    const client = new ControlClient({ socket: this.#socket, by: 'operator', timeoutMs: 30_000 });
    await changeConfig(client, 'edited', change, { waitMs: undefined, dryRun: false });
  }

  /** Sets an attribute of a node, as resource agents do. */
  async tell(node: string, name: string, value: string | undefined): Promise<void> {
    const client = new ControlClient({ socket: this.#socket, by: 'agent', timeoutMs: 30_000 });
    await client.ask('set-attribute', { node, name, value });
  }

  async leave(): Promise<void> {
    await this.#server.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
