import { join } from 'node:path';
import type { ApiResponse, StatusReport } from '../../src/api/requests.ts';
import { type Exchange, exchange } from '../../src/client/exchange.ts';
import { inRealTime } from '../../src/heart/real-time.ts';
import type { ClusterEvent } from '../../src/model/event.ts';
import { VOTERS_MAX } from '../../src/model/quorum/survival.ts';
import type { CommandOptions } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { PowerController } from '../lab/power-controller.ts';
import { nodePath } from '../lab/project.ts';
import type { Unit } from '../lab/unit.ts';
import { installWeb, webCommand } from '../lab/web.ts';
import { accountOf } from './account.ts';
import { nodeEnvironment, nodeFlags } from './node-flags.ts';
import { builtPrograms } from './programs.ts';

export interface ClusterOptions {
  readonly name: string;
  /** Names, or how many. */
  readonly hosts?: readonly string[] | number;
  readonly profile?: 'default' | 'fast';
  /** Text of a configuration file; the default is nginx behind a floating IP. */
  readonly config?: string;
  /** Number of hosts that join simultaneously. Default: all. */
  readonly joinAtOnce?: number;
  /** Done on each host before the cluster is made. */
  readonly prepare?: (host: Host) => Promise<void>;
  /** Done once, with the hosts up and no cluster on them. */
  readonly outside?: (lab: Lab) => Promise<void>;
  /** Time for the configured resources to start once all hosts are members. Default: 2 minutes. */
  readonly startMaxMs?: number;
  /** The unit of the agent on a host. Default: `agentUnit`. */
  readonly unit?: (host: Host) => Promise<Unit>;
}

/** The floating IP of the default configuration. */
export const floatingIp = '10.77.0.100';

const agentSocket = '/run/holdfast/agent.sock';
const answerMaxMs = 15_000;
const pollMs = 100;
/** On a busy machine the heart may have ended an agent that stood still, right after the start of all it runs. */
const tokenMaxMs = 30_000;
/** How long a state is waited for on a machine however busy. How fast it comes is for the bench to say. */
const patienceMs = 120_000;

/** How take-overs are protected, where that is not by time alone. */
export interface Protection {
  readonly takeover: 'lease' | 'fencing';
  /** The power controller of the lab has a device for each of them. */
  readonly hosts: readonly string[];
  /** Default: reboot. */
  readonly action?: 'reboot' | 'off';
}

export function webConfig(
  profile: 'default' | 'fast' | 'fastest',
  protection?: Protection,
): string {
  const { takeover = 'lease', hosts = [], action = 'reboot' } = protection ?? {};
  const devices = PowerController.devices(hosts);
  const fencing =
    hosts.length === 0
      ? ''
      : `fencing:\n  action: ${action}\n  retry-after: 10s\n  devices:\n${devices}`;
  return `cluster: lab
options: { profile: ${profile}, takeover: ${takeover}, loss-limit: 0 }
resources:
  ip:
    agent: address
    with: { ip: ${floatingIp}/24 }
  web:
    agent: process
    with: { command: "nginx -g 'daemon off;' -c ${webCommand[4]}" }
groups:
  site: { members: [ip, web] }
${fencing}`;
}

/** A holdfast cluster on the hosts of a lab, as its operator and its clients see it. */
export class TestCluster {
  readonly lab: Lab;

  /** Undefined: all hosts of the lab. */
  readonly #names: readonly string[] | undefined;

  private constructor(lab: Lab, names?: readonly string[]) {
    this.lab = lab;
    this.#names = names;
  }

  /** Makes a lab, sets a cluster up on it and waits until all nodes are voters (or the best odd number of them). */
  static async up(options: ClusterOptions): Promise<TestCluster> {
    const { name, hosts = 3, profile = 'default', config = webConfig(profile) } = options;
    const cluster = new TestCluster(await Lab.up({ name, hosts, owned: true }));
    try {
      if (options.prepare !== undefined) await Promise.all(cluster.lab.hosts.map(options.prepare));
      await options.outside?.(cluster.lab);
      await cluster.#setUp({ ...options, config });
      return cluster;
    } catch (error) {
      const account = await accountOf(cluster.lab);
      await cluster.down();
      const why = error instanceof Error ? error.message : String(error);
      throw new Error(`the cluster did not come up: ${why}\n${account}`, { cause: error });
    }
  }

  /** The cluster that runs on the hosts of a lab already. */
  static on(lab: Lab): TestCluster {
    return new TestCluster(lab);
  }

  /** Sets a cluster up on some hosts of a lab. */
  static async among(lab: Lab, hosts: readonly string[], config: string): Promise<TestCluster> {
    const cluster = new TestCluster(lab, hosts);
    await cluster.#setUp({ name: lab.name, config });
    return cluster;
  }

  get hosts(): readonly Host[] {
    return this.lab.hosts.filter(({ name }) => this.#names?.includes(name) ?? true);
  }

  async down(): Promise<void> {
    await this.lab.down();
  }

  host(name: string): Host {
    return this.lab.host(name);
  }

  /** Hosts that are on, whatever they believe. */
  get running(): readonly Host[] {
    return this.hosts.filter((host) => host.state === 'on');
  }

  /** What one node says; undefined while its agent does not answer. */
  async status(host: Host | undefined = this.running[0]): Promise<StatusReport | undefined> {
    const answer = await ask(host, 'GET', '/v1/status');
    return answer?.kind === 'status' ? answer.status : undefined;
  }

  /** The history as one node has it. */
  async events(
    host: Host | undefined = this.running[0],
    after = 0,
  ): Promise<readonly ClusterEvent[]> {
    const answer = await ask(host, 'GET', `/v1/events?after=${after}&limit=1000`);
    return answer?.kind === 'events' ? answer.events : [];
  }

  async lastEvent(host: Host | undefined = this.running[0]): Promise<number> {
    return (await this.events(host)).at(-1)?.number ?? 0;
  }

  /** Waits until the history has an event after a number that satisfies a condition. */
  async untilEvent(
    holds: (event: ClusterEvent) => boolean,
    after: number,
    timeoutMs: number = patienceMs,
  ): Promise<ClusterEvent> {
    const endsAt = performance.now() + timeoutMs;
    for (;;) {
      const found = (await this.events(undefined, after)).find(holds);
      if (found !== undefined) return found;
      if (performance.now() > endsAt) throw new Error('the event did not come in time');
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }

  /** Waits until the answer of some running node satisfies a condition. */
  async until(
    what: string,
    holds: (status: StatusReport) => boolean,
    options: { readonly timeoutMs?: number; readonly host?: Host } = {},
  ): Promise<StatusReport> {
    const endsAt = performance.now() + (options.timeoutMs ?? patienceMs);
    let last: StatusReport | undefined;
    for (;;) {
      for (const host of options.host === undefined ? this.running : [options.host]) {
        const status = await this.status(host);
        last = status ?? last;
        if (status !== undefined && holds(status)) return status;
      }
      if (performance.now() > endsAt) {
        throw new Error(`not in time: ${what}${last === undefined ? ' (nobody answered)' : ''}`);
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }

  /**
   * Everything runs, every host that is on is a member, nothing is left to do, and every node says so: a host that was
   * cut off believes for a moment what was true before.
   */
  async untilCalm(timeoutMs: number = patienceMs): Promise<StatusReport> {
    const endsAt = performance.now() + timeoutMs;
    for (;;) {
      const { running } = this;
      const statuses = await Promise.all(running.map((host) => this.status(host)));
      const known = statuses.filter((status) => status !== undefined);
      const [first] = known;
      const agree = known.every(({ raft }) => raft.term === first?.raft.term);
      const applied = new Set(known.map(({ raft }) => raft.appliedIndex));
      const waiting = known.flatMap((status) =>
        unrest(status, running).map((what) => `${status.self}: ${what}`),
      );
      if (known.length < running.length) waiting.push('an agent does not answer');
      if (!agree) waiting.push('nodes are in different terms');
      if (applied.size > 1) waiting.push('not all nodes have the newest facts');
      if (first !== undefined && waiting.length === 0) return first;
      if (performance.now() > endsAt) throw new Error(`no calm in time: ${waiting.join('; ')}`);
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }

  /** The host on which an instance runs, by the cluster's facts. */
  async activeHost(instance = 'web'): Promise<Host> {
    const status = await this.until(`${instance} runs`, (report) =>
      report.facts.instances.some(
        (item) => item.instance === instance && item.assignment !== undefined,
      ),
    );
    const found = status.facts.instances.find(
      (item) => item.instance === instance && item.assignment !== undefined,
    );
    return this.host(found?.node ?? '');
  }

  async leader(): Promise<Host> {
    const status = await this.until('a leader', (report) => report.raft.leader !== undefined);
    return this.host(status.raft.leader ?? '');
  }

  /** A request as the command line makes it. */
  async post(
    path: string,
    body: unknown,
    host: Host | undefined = this.running[0],
  ): Promise<ApiResponse | undefined> {
    const headers = { 'content-type': 'application/json' };
    return await ask(host, 'POST', path, { headers, body: JSON.stringify(body) });
  }

  async get(
    path: string,
    host: Host | undefined = this.running[0],
  ): Promise<ApiResponse | undefined> {
    return await ask(host, 'GET', path);
  }

  /** Replaces the configuration. Throws with what the agent says where it does not take it. */
  async configure(text: string, host: Host | undefined = this.running[0]): Promise<void> {
    const before = await ask(host, 'GET', '/v1/config');
    const version = before?.kind === 'config' ? before.version : 0;
    const answer = await this.configureIf(text, version, host);
    if (answer?.kind !== 'done') throw new Error(`not taken: ${JSON.stringify(answer)}`);
  }

  /** Replaces a version of the configuration; undefined: there was no answer. */
  async configureIf(
    text: string,
    version: number,
    host: Host | undefined = this.running[0],
  ): Promise<ApiResponse | undefined> {
    const headers = { 'if-match': `"${version}"` };
    return await ask(host, 'PUT', '/v1/config?what=test', { headers, body: text });
  }

  /** Makes a host without an identity a member, with a token of another one. */
  async join(host: Host, member: Host, unit: ClusterOptions['unit'] = agentUnit): Promise<void> {
    const token = await this.#token(member);
    await holdfast(host, ['cluster', 'join', '-', ...linkFlags(host)], { input: token });
    await startAgent(host, await unit(host));
  }

  async #setUp(options: ClusterOptions & { readonly config: string }): Promise<void> {
    const { config, unit = agentUnit, joinAtOnce = this.hosts.length } = options;
    const [first, ...others] = this.hosts;
    if (first === undefined) throw new Error('a cluster needs a host');
    await Promise.all(this.hosts.map((host) => installWeb(host)));
    const init = ['cluster', 'init', nameIn(config), ...linkFlags(first), '--file=-'];
    await holdfast(first, init, { input: config });
    await startAgent(first, await unit(first));
    await this.until('the first node is a member', (status) => status.lease.standing);
    const join = (host: Host): Promise<void> => this.join(host, first, unit);
    for (let at = 0; at < others.length; at += joinAtOnce) {
      await Promise.all(others.slice(at, at + joinAtOnce).map(join));
      const count = Math.min(at + joinAtOnce, others.length) + 1;
      await this.until(
        `${count} nodes are members`,
        ({ facts }) => joinedOf(facts).length >= count,
      );
    }
    await this.untilCalm(options.startMaxMs);
  }

  /** As an operator asks for it: again, where the agent has just been restarted. */
  async #token(first: Host): Promise<string> {
    const endsAt = performance.now() + tokenMaxMs;
    for (;;) {
      try {
        return await holdfast(first, ['cluster', 'token']);
      } catch (error) {
        if (performance.now() > endsAt) throw error;
      }
      await this.until('the first node is a member', (status) => status.lease.standing);
    }
  }
}

/**
 * Asks the agent of a host. Its socket is reached by way of its first process, because a program started in the host for
 * each question would keep the machine busy while a test waits. Undefined: there is no answer.
 */
async function ask(
  host: Host | undefined,
  method: string,
  path: string,
  content: Pick<Exchange, 'headers' | 'body'> = {},
): Promise<ApiResponse | undefined> {
  // A device may have switched it off since it was chosen.
  if (host?.state !== 'on') return undefined;
  const socket = join('/proc', String(host.pid), 'root', agentSocket);
  try {
    const answer = await exchange({ socket, method, path, timeoutMs: answerMaxMs, ...content });
    return JSON.parse(answer) as ApiResponse;
  } catch {
    return undefined;
  }
}

/** The cluster's name by its configuration file. */
function nameIn(config: string): string {
  return /^cluster: *(\S+)/m.exec(config)?.[1] ?? '';
}

/** Both paths of a host, as `cluster init` and `cluster join` want them. */
export function linkFlags(host: Host): readonly string[] {
  return [0, 1].map((link) => `--link=${host.address(link)}`);
}

/**
 * Runs a command of holdfast on a host, as it is shipped: that starts in half the time of the sources. It must succeed.
 * @returns its standard output
 */
export async function holdfast(
  host: Host,
  argv: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  const programs = await builtPrograms();
  const env = { NODE_COMPILE_CACHE: join(programs, 'compiled'), ...options.env };
  return await host.execOrThrow([nodePath, join(programs, 'cli.js'), ...argv], { ...options, env });
}

export async function startAgent(host: Host, unit: Unit): Promise<void> {
  host.enableUnits([unit]); // So that it starts again with the power.
  await host.startUnit(unit);
}

function joinedOf({ members }: StatusReport['facts']): StatusReport['facts']['members'] {
  return members.filter(({ presence }) => presence === 'joined');
}

/** What one node still waits for; empty once all is calm. */
function unrest(status: StatusReport, running: readonly Host[]): readonly string[] {
  const { facts, raft, assignments } = status;
  const joined = joinedOf(facts);
  const isMember = ({ name }: Host): boolean => joined.some(({ node }) => node === name);
  const isPlaced = ({ node, reason }: (typeof assignments)[number]): boolean =>
    node !== undefined || reason.rule === 'clone-limit';
  const isPair = status.twoNode !== undefined && raft.voters.length === 2;
  const isOdd = raft.voters.length % 2 === 1;
  const enough =
    (isOdd || isPair) && raft.voters.length >= Math.min(running.length - 1, VOTERS_MAX);
  return [
    status.settled ? '' : 'something is under way or to be done',
    status.lease.standing ? '' : 'no lease',
    raft.leader === undefined ? 'no leader' : '',
    ...running.filter((host) => !isMember(host)).map(({ name }) => `${name} is no member`),
    ...facts.members.map(({ node, presence }) => (presence === 'lost' ? `${node} is lost` : '')),
    ...assignments.filter((item) => !isPlaced(item)).map((item) => `${item.instance} has no place`),
    enough ? '' : `the voters are ${raft.voters.join(' ')}`,
  ].filter((text) => text !== '');
}

/** The agent as systemd would run it. */
export async function agentUnit(): Promise<Unit> {
  const heart = join(await builtPrograms(), 'heart.js');
  return {
    name: 'holdfast',
    // In real time from the first instruction on, and with little memory, as bin/holdfast does it.
    argv: inRealTime([nodePath, ...nodeFlags, heart]),
    restart: 'always',
    restartDelayMs: 10,
    // What the cluster runs outlives its agent.
    killMode: 'process',
    env: { HOLDFAST_RESET: '/run/lab/sysrq', ...nodeEnvironment },
  };
}
