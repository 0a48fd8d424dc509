import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import type { ObserverReport } from '../lab/observation.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { projectRoot } from '../lab/project.ts';
import { daemonsOf, type FormerCluster } from './former-managers.ts';
import { floatingIp, holdfast, until } from './machine-cluster.ts';

export type Manager = keyof typeof daemonsOf;

export interface Done {
  readonly output: string;
  readonly seconds: number;
  readonly report: ObserverReport;
}

/** A cluster of another manager on which the steps of its migration page are typed, in their order. */
export class Adoption {
  readonly cluster: FormerCluster;
  readonly manager: Manager;
  /** The command lines of the page that were not typed yet. */
  readonly left: string[];
  readonly #deb: string;

  constructor(cluster: FormerCluster, manager: Manager, deb: string) {
    this.cluster = cluster;
    this.manager = manager;
    this.#deb = deb;
    const page = readFileSync(join(projectRoot, `docs/start/coming-from-${manager}.md`), 'utf8');
    const steps = page.split('\n## Steps\n')[1]?.split(/\n##+ /)[0] ?? '';
    this.left = [...steps.matchAll(/^ {4,}holdfast (.*)$/gm)].map(([, line = '']) => line);
  }

  /** Types the next line of the page, which must begin with these words and succeed. */
  next(words: string): Promise<Done> {
    const line = this.left.shift() ?? '';
    if (!line.startsWith(words)) throw new Error(`the page has '${line}' in place of '${words}'`);
    const argv = line.split(' ').map((word) => (word === 'holdfast_*.deb' ? this.#deb : word));
    return this.type(...argv, ...(argv.includes('--nodes') ? this.cluster.sshFlags : []));
  }

  /** Runs a command that must succeed, while a client watches the site. */
  async type(...argv: readonly string[]): Promise<Done> {
    const observer = await this.cluster.lab.observe({ address: floatingIp, ...patientClient });
    await observer.waitForAnswer();
    const begun = performance.now();
    const { exitCode, stdout, stderr } = await this.cluster.holdfast(...argv);
    const seconds = (performance.now() - begun) / 1000;
    const output = `${stdout}${stderr}`;
    // An address that has lost its renewal ends within two seconds, and a manager acts within as many.
    const end = performance.now() + 3000;
    while (exitCode === 0 && performance.now() < end) await observer.waitForAnswer();
    const report = await observer.stop();
    if (exitCode !== 0)
      throw new Error(`holdfast ${argv.join(' ')}: exit code ${exitCode}\n${output}`);
    console.error(
      `holdfast ${argv.slice(0, 3).join(' ')}: ${seconds.toFixed(1)} s, gap ${Math.round(report.longestGapMs)} ms\n${output}`,
    );
    return { output, seconds, report };
  }

  /** Runs `adopt VERB --yes`, and switches a host off when it announces a step. The result is its output. */
  async interrupted(verb: string, step: string, host: Host): Promise<string> {
    const words = this.cluster.commandLine(['adopt', verb, '--yes']);
    const {
      argv: [program = '', ...argv],
      env,
    } = this.cluster.lab.outsideCommand('client', words, 'exec:client');
    const child = spawn(program, argv, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    let off: Promise<void> | undefined;
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes: Buffer) => {
        output += bytes.toString();
        if (output.includes(`\n${step}`)) off ??= host.powerOff();
      });
    }
    await once(child, 'close');
    if (off === undefined) throw new Error(`there was no step '${step}':\n${output}`);
    await off;
    return output;
  }

  /** Repeats `adopt VERB --yes` until it succeeds: it refuses while a host boots. */
  async repeated(verb: string): Promise<void> {
    let last = '';
    await until(
      `adopt ${verb} succeeds`,
      async () => {
        await this.allJoined();
        const { exitCode, stdout, stderr } = await this.cluster.holdfast('adopt', verb, '--yes');
        last = `${stdout}${stderr}`;
        return exitCode === 0;
      },
      240_000,
    ).catch((cause) => {
      throw new Error(last, { cause });
    });
  }

  async status(host?: Host): Promise<StatusReport> {
    const asked = host ?? this.cluster.lab.hosts.find(({ state }) => state === 'on');
    if (asked === undefined) throw new Error('all hosts are off');
    return (JSON.parse(await holdfast(asked, 'status', '--json')) as { status: StatusReport })
      .status;
  }

  async allJoined(): Promise<void> {
    await until('all nodes are members', async () => {
      const { facts, peers, raft } = await this.status();
      const isHeard = peers.every(({ heard, agent }) => heard && agent);
      return (
        raft.quorate && isHeard && facts.members.every(({ presence }) => presence === 'joined')
      );
    });
  }

  /** The managers that act on the hosts that are on. */
  async acting(): Promise<readonly string[]> {
    const states = await this.cluster.onAll(
      `ps -eo stat=,comm= | awk '$1 !~ /^[TZ]/ && $2 ~ /${daemonsOf[this.manager]}/'`,
    );
    const isFormer = Object.values(states).some((text) => text.includes(this.manager));
    const isArmed = (await this.status()).facts.disarmed === undefined;
    return [...(isFormer ? [this.manager] : []), ...(isArmed ? ['holdfast'] : [])];
  }

  /** What holdfast must leave as it is while it watches. */
  traces(): Promise<Readonly<Record<string, string>>> {
    return this.cluster.onAll(`ls /run/systemd/system/*.d/*holdfast* /etc/systemd/system/${this.manager}.service.d 2>/dev/null
      ip -o address show to 10.77.0.0/24 | grep -v 'valid_lft forever'
      grep -l holdfast $(pgrep 'nginx|postgres' | sed 's,.*,/proc/&/cgroup,') /dev/null`);
  }
}
