import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { shellWord } from '../../src/model/text/shell-words.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { labFile, nodePath } from '../lab/project.ts';
import { clientName } from '../lab/topology.ts';
import { holdfast, TestCluster } from './cluster.ts';
import type { ClientReport } from './farm-client.ts';

export const farmAddresses = ['10.77.0.101', '10.77.0.102'] as const;

const program = (name: string): string => labFile(`../e2e/${name}`);
const backEnd = [nodePath, program('farm-back-ends.ts'), '8080'].map(shellWord).join(' ');

/** Three hosts with a back end each, two of them with a balancer. */
export function farmConfig(more = ''): string {
  return `cluster: lab
resources:
  back-end:
    agent: process
    with: { command: ${JSON.stringify(backEnd)}, ready: "8080" }
clones:
  back-ends: { of: back-end }
services:
  web: { of: back-ends, port: 8080 }
farms:
  shop:
    on: [alpha, beta]
    listen: [${farmAddresses.map((address) => `${address}/24:80`).join(', ')}]
    to: web
    sticky: cookie
    check: { http: /health, every: 1s }
${more}`;
}

/** The cluster once all back ends get clients through both addresses. */
export async function farmCluster(name: string): Promise<TestCluster> {
  const cluster = await TestCluster.up({ name, config: farmConfig() });
  await cluster.until('all back ends work for both balancers', ({ farms: [farm] = [] }) => {
    const seen = (farm?.balancers ?? []).map(
      ({ backEnds = [] }) => backEnds.filter(({ state }) => state === 'up').length,
    );
    return seen.join() === '3,3';
  });
  return cluster;
}

/** Starts more back ends on a host, beside those of the cluster. */
export function startBackEnds(host: Host, ports: readonly number[]): ReturnType<Host['spawn']> {
  return host.spawn([nodePath, program('farm-back-ends.ts'), ...ports.map(String)]);
}

/** One request from outside: the back end that answers, and the cookie that leads to it again. */
export async function askFarm(
  { lab }: TestCluster,
  address: string,
  cookie = '',
): Promise<{ readonly backEnd: string; readonly cookie: string }> {
  const format = '%{http_code} %header{set-cookie}';
  const argv = ['curl', '-s', '-m', '10', '-b', cookie, '-w', format, `http://${address}/`];
  const { stdout } = await lab.execOutside(argv);
  const [backEnd = '', last = ''] = stdout.trim().split('\n');
  return { backEnd, cookie: /SRV=[^;]+/.exec(last)?.[0] ?? cookie };
}

/** The host whose balancer has an address. */
export async function holderOf(cluster: TestCluster, address: string): Promise<Host> {
  return await cluster.activeHost(`shop-${address}`);
}

/** Processes of HAProxy on a host that serve clients: one, unless a reload has left others. */
export async function workersOn(host: Host): Promise<number> {
  const main = (await host.execOrThrow(['pgrep', '-o', '-x', 'haproxy'])).trim();
  return (await host.execOrThrow(['pgrep', '-P', main])).trim().split('\n').length;
}

export async function farm(host: Host, ...words: readonly string[]): Promise<string> {
  return await holdfast(host, ['farm', ...words]);
}

/** Clients outside the cluster that count what goes wrong. */
export class FarmClients {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  private constructor(child: ChildProcess) {
    this.#child = child;
    if (child.stdout === null) throw new Error('the clients have no output');
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  static async start(
    lab: Lab,
    address: string,
    {
      perSecond = 200,
      sockets = 0,
    }: { readonly perSecond?: number; readonly sockets?: number } = {},
  ): Promise<FarmClients> {
    const argv = [nodePath, program('farm-client.ts'), address, String(perSecond), String(sockets)];
    const command = lab.outsideCommand(clientName, argv, 'exec:farm');
    const [file = '', ...args] = command.argv;
    const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'], env: command.env });
    const clients = new FarmClients(child);
    if ((await clients.#lines.next()).value !== 'ready') throw new Error('the clients have ended');
    return clients;
  }

  async stop(): Promise<ClientReport> {
    this.#child.stdin?.end();
    return JSON.parse((await this.#lines.next()).value);
  }
}
