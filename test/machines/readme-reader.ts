import type { StatusReport } from '../../src/api/requests.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import type { HabitName } from '../lab/machine-habits.ts';
import type { ImageOptions } from '../lab/machine-image.ts';
import type { ObserverReport } from '../lab/observation.ts';
import { type ObserverHandle, patientClient } from '../lab/observer-handle.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp, holdfast, nameSite } from './machine-cluster.ts';
import { readmeSection } from './readme-section.ts';

/** The system of the machines. keepalived and nginx are installed, and off. */
export const readmeSystem: ImageOptions = { release: 'bookworm', packages: ['keepalived'] };

export interface ReadmeSystem extends ImageOptions {
  readonly habits?: HabitName;
  /** What the user has typed on each server before, such as the rules of its firewall. */
  readonly prepared?: string;
}

const serverNames: readonly string[] = ['alpha', 'bravo'];
const commandTimeoutMs = 400_000;

/** README's two servers, and a user who types the lines of one section into a shell, unchanged and in their order. */
export class ReadmeReader {
  readonly lab: Lab;
  readonly servers: readonly Host[];
  /** The machine with the user's shell. */
  readonly desk: Host;
  /** The lines that were not typed yet. */
  readonly left: string[];

  private constructor(lab: Lab, desk: string, commands: readonly string[]) {
    this.lab = lab;
    this.servers = serverNames.map((name) => lab.host(name));
    this.desk = lab.host(desk);
    this.left = [...commands];
  }

  /** @param desk one of the servers, or the name of a third machine. It gets the package file and `site.yaml` */
  static async up(
    heading: string,
    desk: string,
    deb: string,
    system: ReadmeSystem = readmeSystem,
  ): Promise<ReadmeReader> {
    const { commands, yaml } = readmeSection(heading);
    const hosts = [...new Set([...serverNames, desk])];
    const name = `readme-${process.pid % 100_000}`;
    const lab = await Lab.up({ name, hosts, machines: true, owned: true, ...system });
    try {
      const reader = new ReadmeReader(lab, desk, commands);
      await Promise.all(reader.servers.map(nameSite));
      await Promise.all(
        reader.servers.map((it) => it.execOrThrow(['sh', '-ec', system.prepared ?? ''])),
      );
      await reader.#allowSsh();
      await reader.download(deb);
      await reader.desk.writeFile('/srv/site.yaml', yaml.replace(/192\.0\.2\.\d+/, floatingIp));
      return reader;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  async #allowSsh(): Promise<void> {
    await this.desk.copyIn(sshKeyFile(this.lab.directory), '/srv/key');
    await this.type('install -m 600 key ~/.ssh/id_ed25519');
    const options = '-o StrictHostKeyChecking=accept-new -o ConnectionAttempts=60';
    for (const name of serverNames) await this.type(`ssh ${options} root@${name} true`);
  }

  /** Makes this package the only one that `holdfast_*.deb` matches. */
  async download(deb: string): Promise<void> {
    await this.desk.copyIn(deb, '/srv/holdfast_download.deb');
  }

  /** Types the next line of the section, which must begin with these words. */
  next(words: string): Promise<string> {
    const line = this.left.shift();
    if (line?.startsWith(words)) return this.type(line);
    throw new Error(`README.md has "${line ?? ''}" where the test expects "${words}"`);
  }

  /** Types a line that must succeed, and returns its output. */
  type(line: string): Promise<string> {
    const script = `exec 2>&1; export HOME=~root; cd /srv\n${line}`;
    return this.desk.execOrThrow(['bash', '-ec', script], { timeoutMs: commandTimeoutMs });
  }

  /** What a client outside sees during some work, from an answer before it to an answer after it. */
  async watching(work: (client: ObserverHandle) => Promise<unknown>): Promise<ObserverReport> {
    const client = await this.lab.observe({ address: floatingIp, ...patientClient });
    try {
      await client.waitForAnswer();
      await work(client);
      await client.waitForAnswer();
    } finally {
      await client.stop();
    }
    return client.stop();
  }

  /** The output of a script on each server. */
  onServers(script: string): Promise<readonly string[]> {
    const results = this.servers.map((host) => host.exec(['sh', '-c', script]));
    return Promise.all(results.map(async (result) => (await result).stdout.trim()));
  }

  /** The servers whose kernels have the floating address. */
  async owners(): Promise<readonly string[]> {
    const found = await this.onServers(`ip -o address show to ${floatingIp}`);
    return serverNames.filter((_, index) => found[index] !== '');
  }

  async status(
    host: Host,
  ): Promise<{ readonly status: StatusReport; readonly problems: readonly StatusProblem[] }> {
    return JSON.parse(await holdfast(host, 'status', '--json'));
  }
}
