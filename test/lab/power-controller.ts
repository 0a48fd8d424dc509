import { readFileSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';
import { labFile } from './project.ts';

/**
 * How the power of a host behaves. works: as it should. lies: says that it has done it and that the power is off, and
 * does nothing. half: takes the command, does nothing and tells the true status. hangs: never answers. refuses: does
 * not know the password any more. slow: does it after some seconds.
 */
export type PowerMode = 'works' | 'lies' | 'half' | 'hangs' | 'refuses' | 'slow';

/** One request that came in, for tests that ask what a device was told. */
export interface PowerRequest {
  readonly action: string;
  readonly plug: string;
  /** The host that asked. */
  readonly from: string;
}

const password = 'sesame';
const slowMs = 3000;
/** No machine boots faster than its services are taken over; a host of the lab would, and nothing would ever move. */
const firmwareMs = 2000;
/** Where the agent and its secret are on each host. */
export const agentPath = '/etc/holdfast/fence/fence_lab';
export const secretPath = '/etc/holdfast/fence/password';

/**
 * The power of the lab's hosts, outside all of them: each host reaches it through a socket of its own, which no fault of
 * the network cuts, as a management network of its own would be. It lives in the process that made it.
 */
export class PowerController {
  readonly requests: PowerRequest[] = [];
  readonly #lab: Lab;
  readonly #modes = new Map<string, PowerMode>();
  readonly #servers: Server[] = [];
  /** What is done to a host, one thing after the other. */
  readonly #turns = new Map<string, Promise<unknown>>();

  private constructor(lab: Lab) {
    this.#lab = lab;
  }

  static async start(lab: Lab): Promise<PowerController> {
    const controller = new PowerController(lab);
    await Promise.all(lab.hosts.map((host) => controller.#listen(host)));
    return controller;
  }

  /** Puts the agent and its password where the configuration of `devices` names them. */
  static async install(host: Host): Promise<void> {
    const script = `mkdir -p ${dirname(agentPath)}; cat > ${agentPath}; chmod 0755 ${agentPath}
      umask 077; printf '%s\\n' '${password}' > ${secretPath}`;
    const input = readFileSync(labFile('fence_lab.pl'), 'utf8');
    await host.execOrThrow(['/bin/sh', '-ec', script], { input });
  }

  /** `devices:` of a configuration: one for each host. */
  static devices(hosts: readonly string[], timeout = '5s'): string {
    return hosts
      .map(
        (host) => `    power-${host}:
      agent: ${agentPath}
      nodes: { ${host}: ${host} }
      secrets: { password: ${secretPath} }
      timeout: ${timeout}
`,
      )
      .join('');
  }

  setMode(host: string, mode: PowerMode): void {
    this.#modes.set(host, mode);
  }

  heal(): void {
    this.#modes.clear();
  }

  /** Switches a host on, or off, in turn with what devices do to it. Nothing if it is so already. */
  async switchOn(host: string): Promise<void> {
    await this.#switch(host, 'on');
  }

  async switchOff(host: string): Promise<void> {
    await this.#switch(host, 'off');
  }

  /** Stops all that a host does; never one that is about to start or to end. Throws where it is not on. */
  async freeze(host: string): Promise<void> {
    await this.#inTurn(host, () => this.#lab.host(host).freeze());
  }

  /** What was begun is done. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#turns.values());
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close();
    await this.idle();
  }

  async #listen({ name }: Host): Promise<void> {
    const path = join(this.#lab.directory, 'hosts', name, 'control', 'power.sock');
    rmSync(path, { force: true });
    const server = createServer((socket) => this.#serve(socket, name));
    this.#servers.push(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(path, resolve);
    });
  }

  #serve(socket: Socket, from: string): void {
    let text = '';
    socket.on('error', () => {});
    socket.setEncoding('utf8').on('data', (piece: string) => {
      text += piece;
      const [action = '', plug = '', given, rest] = text.split('\n');
      if (given === undefined || rest === undefined) return;
      this.requests.push({ action, plug, from });
      this.#answer(action, plug, given).then(
        (answer) => {
          if (answer !== undefined) socket.end(`${answer}\n`);
        },
        (error: unknown) => socket.end(`${error}\n`),
      );
    });
  }

  /** Undefined: it never answers. */
  async #answer(action: string, plug: string, given: string): Promise<string | undefined> {
    const host = this.#lab.hosts.find(({ name }) => name === plug);
    const mode = this.#modes.get(plug) ?? 'works';
    if (mode === 'hangs') return undefined;
    if (mode === 'refuses' || given !== password) return 'wrong password';
    if (action === 'monitor') return 'ok';
    if (host === undefined) return `there is no host ${plug}`;
    const isOff = (): boolean => host.state === 'off';
    if (action === 'status') return mode === 'lies' || isOff() ? 'off' : 'on';
    if (mode === 'lies' || mode === 'half') return 'ok';
    if (mode === 'slow') await pause(slowMs);
    if (action === 'off' || action === 'on') await this.#switch(plug, action, firmwareMs);
    return 'ok';
  }

  async #switch(name: string, to: 'on' | 'off', bootMs = 0): Promise<void> {
    const host = this.#lab.host(name);
    await this.#inTurn(name, async () => {
      if (to === 'off' && host.state !== 'off') await host.powerOff();
      if (to !== 'on' || host.state !== 'off') return;
      await pause(bootMs);
      // A device does not wait for a kernel to boot.
      await host.powerOn({ waits: this.#lab.plan.kernels === undefined });
    });
  }

  async #inTurn(host: string, act: () => Promise<void>): Promise<void> {
    const turn = (this.#turns.get(host) ?? Promise.resolve()).then(act);
    this.#turns.set(
      host,
      turn.catch(() => {}),
    );
    await turn;
  }
}
