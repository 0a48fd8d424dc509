import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import type { ClusterEvent } from '../../src/model/event.ts';
import { type CommandResult, commandText, run, runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import type { KernelOptions } from '../lab/kernel-plan.ts';
import { Lab, type LabOptions } from '../lab/lab.ts';
import { currentPackage } from './current-package.ts';

/** All times here are those of the guests. */
const patienceMs = 120_000;
const answerMs = 10_000;
/** Each question costs the emulated processor time, so the pauses grow to five times this. */
const pollMs = 400;

/** Lines for `options:` that suit machines with one slow processor, which a test resets again and again. */
export const slowOptions = `  detect: { min: 1s, max: 5s }
  self-stop: 3s
  agent-grace: 20s
  loss-limit: 0
`;

export interface KernelClusterOptions
  extends Pick<LabOptions, 'name' | 'hosts' | 'links' | 'release' | 'packages'> {
  readonly kernels?: KernelOptions | undefined;
  /** The hosts that become nodes. Default: all. */
  readonly nodes?: readonly string[] | undefined;
  /** Nodes without a vote; the configurations of the test must keep that role. Not the first node. */
  readonly learners?: readonly string[] | undefined;
  /** The paths that the cluster uses. Default: the first two. */
  readonly clusterLinks?: readonly number[] | undefined;
  /** Runs for each host after its boot, before holdfast starts. */
  readonly prepare?: ((host: Host, lab: Lab) => Promise<unknown>) | undefined;
}

/** Hosts with kernels and the package, which have become a cluster of the name `kernels` by the commands of docs/start/install.md. */
export class KernelCluster {
  readonly lab: Lab;
  readonly nodes: readonly Host[];
  readonly #learners: readonly string[];

  constructor(lab: Lab, options: Pick<KernelClusterOptions, 'nodes' | 'learners'> = {}) {
    const { nodes = lab.plan.hosts, learners = [] } = options;
    this.lab = lab;
    this.#learners = learners;
    this.nodes = nodes.map((name) => lab.host(name));
  }

  /** `HOLDFAST_LAB_SLOW` replaces the factor of the clocks, for a slow or busy machine. */
  static async up(options: KernelClusterOptions): Promise<KernelCluster> {
    const { nodes, learners, clusterLinks, prepare, ...labOptions } = options;
    const deb = options.kernels?.deb ?? (await currentPackage());
    const { HOLDFAST_LAB_SLOW: factor } = process.env;
    const slow = factor === undefined ? options.kernels?.slow : Number(factor);
    const kernels = { ...options.kernels, deb, slow };
    const lab = await Lab.up({ ...labOptions, kernels, owned: true, say: console.error });
    try {
      const cluster = new KernelCluster(lab, { nodes, learners });
      await runOrThrow(['dpkg-deb', '--extract', deb, join(lab.directory, 'package')]);
      await Promise.all(lab.hosts.map((host) => prepare?.(host, lab)));
      await cluster.#form(clusterLinks ?? [0, 1].slice(0, lab.plan.links));
      return cluster;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  async down(): Promise<void> {
    await this.lab.down();
  }

  async #form(links: readonly number[]): Promise<void> {
    const [first, ...others] = this.nodes;
    if (first === undefined) return;
    const enter = async (host: Host, ...words: readonly string[]): Promise<void> => {
      const flags = links.flatMap((link) => ['--link', host.address(link)]);
      await host.execOrThrow(['holdfast', 'cluster', ...words, ...flags]);
      // Its keys must survive a power cut that follows immediately.
      await host.execOrThrow(['sh', '-c', 'sync; systemctl start holdfast']);
    };
    // Before the first join, because `self-stop` never grows within an incarnation.
    const roles = this.#learners.map((name) => `${name}: { role: learner }`).join(', ');
    const file = '/srv/cluster.yaml';
    await first.writeFile(file, `cluster: kernels\nnodes: { ${roles} }\noptions:\n${slowOptions}`);
    await enter(first, 'init', 'kernels', '--file', file);
    await this.until('the first node has joined', () => this.#haveJoined(first, [first]));
    if (others.length === 0) return;
    const words = ['cluster', 'token', '--uses', String(others.length), '--json'];
    const text = await first.execOrThrow(['holdfast', ...words]);
    const { token } = JSON.parse(text) as { readonly token: string };
    await Promise.all(others.map((host) => enter(host, 'join', token)));
    await this.joined();
  }

  /** The first node that is on. */
  get running(): Host {
    const host = this.nodes.find(({ state }) => state === 'on');
    if (host === undefined) throw new Error('no node is on');
    return host;
  }

  /** The API of a node. */
  client(host: Host = this.running): ControlClient {
    const timeoutMs = answerMs * this.lab.slow;
    return new ControlClient({ socket: host.kernel.agentSocket, by: 'root', timeoutMs });
  }

  /**
   * The package's command with the agent of a node, but outside the emulator, which is ten times cheaper. Its own time
   * limits (`--wait`) are in real time. Commands that use files or devices of the host need `host.exec`.
   */
  tryHoldfast(host: Host, argv: readonly string[], input = ''): Promise<CommandResult> {
    const root = join(this.lab.directory, 'package/usr/lib/holdfast');
    const env = { HOLDFAST_SOCKET: host.kernel.agentSocket, LANG: 'C.UTF-8' };
    return run([join(root, 'node/bin/node'), join(root, 'dist/cli.js'), ...argv], { env, input });
  }

  /** The same; it must succeed. */
  async holdfast(host: Host, ...argv: readonly string[]): Promise<string> {
    return outputOf(host, argv, await this.tryHoldfast(host, argv));
  }

  /** Applies a configuration, without waiting for its resources. */
  async apply(text: string, host: Host = this.running): Promise<void> {
    const client = this.client(host);
    await client.configure({ text, ifVersion: (await client.config()).version });
  }

  status(host: Host = this.running): Promise<StatusReport> {
    return this.client(host).status();
  }

  async events(after = 0, host: Host = this.running): Promise<readonly ClusterEvent[]> {
    return (await this.client(host).events(after, 1000, 0)).events;
  }

  /** The number of the newest event: `events` gives those after it. */
  async lastEvent(host: Host = this.running): Promise<number> {
    return (await this.client(host).events(0, 1, 0)).last;
  }

  /** Every node answers and sees all as members, and a lost one would leave a quorum if their number allows that. */
  async joined(): Promise<void> {
    for (const host of this.nodes) {
      await this.until(`${host.name} sees all nodes`, () => this.#haveJoined(host, this.nodes));
    }
  }

  async #haveJoined(asked: Host, hosts: readonly Host[]): Promise<boolean> {
    const { facts, raft } = await this.status(asked);
    const joined = facts.members.filter(({ presence }) => presence === 'joined');
    const mayVote = hosts.filter(({ name }) => !this.#learners.includes(name));
    return joined.length === hosts.length && (mayVote.length < 3 || raft.voters.length >= 3);
  }

  /** All have joined, no operation is under way, and no problem is critical. */
  async settled(): Promise<void> {
    await this.joined();
    await this.until('the cluster has settled', async () => {
      const status = await this.status();
      const critical = problemsOf(status).filter(({ severity }) => severity === 'critical');
      if (critical.length > 0) throw new Error(JSON.stringify(critical));
      return status.facts.orders.length === 0;
    });
  }

  /** Waits until something holds, for a time of the guests. An error counts as "not yet", and the last one is reported. */
  async until(
    what: string,
    holds: () => boolean | Promise<boolean>,
    guestMs: number = patienceMs,
  ): Promise<void> {
    const end = performance.now() + guestMs * this.lab.slow;
    for (let round = 1; ; round += 1) {
      let cause: unknown;
      try {
        if (await holds()) return;
      } catch (error) {
        cause = error;
      }
      if (performance.now() > end) throw new Error(`not within ${guestMs} ms: ${what}`, { cause });
      await pause(Math.min(round, 5) * pollMs * this.lab.slow);
    }
  }
}

function outputOf(host: Host, argv: readonly string[], result: CommandResult): string {
  if (result.exitCode === 0) return result.stdout;
  const said = `${result.stdout}${result.stderr}`.trim();
  throw new Error(
    `${host.name}: holdfast ${commandText(argv)}: exit code ${result.exitCode}: ${said}`,
  );
}
