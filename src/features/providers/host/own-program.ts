import { endText } from '../../../base/program-end.ts';
import { proxyEnvironment } from '../../../runtime/net/proxy-environment.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { CALL_MAX_MS } from '../model/protocol.ts';
import type { Destination } from '../model.ts';
import { type Provider, type ProviderAround, ProviderError } from './provider.ts';

/** `via: program`: `PROGRAM read` prints the server that has the address, and `PROGRAM assign` moves it. */
export class OwnProgram implements Provider {
  readonly #around: ProviderAround;

  constructor(around: ProviderAround) {
    this.#around = around;
  }

  async read(signal: AbortSignal): Promise<Destination> {
    const server = (await this.#run('read', signal)).trim().split('\n').at(-1)?.trim() || undefined;
    return server === this.#around.server ? { kind: 'here' } : { kind: 'elsewhere', server };
  }

  async assign(signal: AbortSignal): Promise<undefined> {
    this.#around.beforeAssign();
    await this.#run('assign', signal);
    return undefined;
  }

  isDone(): Promise<boolean> {
    return Promise.resolve(true);
  }

  async test(signal: AbortSignal): Promise<void> {
    await this.read(signal);
  }

  async #run(action: 'read' | 'assign', signal: AbortSignal): Promise<string> {
    const { address, server, parameters } = this.#around;
    const { program = '', token } = parameters;
    const secret = token === undefined ? {} : { HOLDFAST_TOKEN: token };
    const env = {
      ...proxyEnvironment(),
      HOLDFAST_ADDRESS: address,
      HOLDFAST_SERVER: server,
      ...secret,
    };
    const options = { env, signal, timeoutMs: CALL_MAX_MS, endsWithParent: true };
    const end = await runProgram([program, action], options);
    if (end.exitCode === 0) return end.stdout;
    const text =
      end.kind === 'cancelled' ? `${program} ${action} has not ended in time` : endText(end);
    throw new ProviderError(text, { fix: `correct ${program} on this node` });
  }
}
