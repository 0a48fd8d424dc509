import { join } from 'node:path';
import { shellWord } from '../../../src/model/text/shell-words.ts';
import type { Host } from '../../lab/host.ts';
import { nodePath } from '../../lab/project.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import type { ClientReport } from '../farm-client.ts';
import { FarmClients } from '../farm-cluster.ts';

export const brokenVersions = ['exits', 'errors', 'dies'] as const;

const address = '10.77.0.101';
const COMMAND_MS = 300_000;

function commandOf(version: string): string {
  return [nodePath, join(import.meta.dirname, 'back-end.ts'), version].map(shellWord).join(' ');
}

const config = `cluster: lab
resources:
  web:
    agent: process
    with: { command: ${JSON.stringify(commandOf('v0'))}, ready: "8080" }
clones:
  webs: { of: web, health: { check: "http://:8080/", timeout: 2s } }
services:
  web: { of: webs, port: 8080 }
farms:
  shop: { on: [alpha, beta], listen: [${address}/24:80], to: web, check: { http: / } }
`;

/** Three copies behind a farm, which get new versions while clients send 200 requests a second. */
export class UpdateFarm {
  readonly cluster: TestCluster;
  #number = 0;

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  static async up(name: string): Promise<UpdateFarm> {
    const farm = new UpdateFarm(await TestCluster.up({ name, config }));
    await farm.untilWhole();
    return farm;
  }

  /** The newest good version. */
  get version(): string {
    return `v${this.#number}`;
  }

  async untilWhole(): Promise<void> {
    await this.cluster.until(
      'all copies answer and get clients',
      ({ farms = [], facts, settled }) => {
        const backEnds = farms[0]?.balancers.flatMap((balancer) => balancer.backEnds ?? []) ?? [];
        const isChecked = facts.health?.[0]?.passed.includes('own') === true;
        return settled && isChecked && backEnds.filter(({ state }) => state === 'up').length === 6;
      },
    );
  }

  /** An empty text restores the default. */
  async settleFor(time: string): Promise<void> {
    await holdfast(this.cluster.host('gamma'), [
      'resource',
      'set',
      'webs',
      `update.settle=${time}`,
    ]);
  }

  async withClients(work: () => Promise<unknown>): Promise<ClientReport> {
    const clients = await FarmClients.start(this.cluster.lab, address);
    try {
      await work();
    } catch (error) {
      await clients.stop();
      throw error;
    }
    return await clients.stop();
  }

  /** What the back ends of the running hosts say themselves. */
  async versions(): Promise<readonly string[]> {
    const ask = ['curl', '-s', '-m', '5', 'http://127.0.0.1:8080/'];
    const answers = await Promise.all(this.cluster.running.map((host) => host.exec(ask)));
    return answers.map(({ stdout }) => stdout.trim());
  }

  async update(from: Host = this.cluster.host('gamma')): Promise<void> {
    this.#number += 1;
    const { stderr, exitCode } = await this.#set(this.version, from);
    const versions = await this.versions();
    if (exitCode === 0 && versions.every((version) => version === this.version)) return;
    throw new Error(`${this.version} has not arrived (${versions}): ${stderr}`);
  }

  /** Makes gamma the leader: it has a copy, and no balancer. */
  async leadingHost(): Promise<Host> {
    const { cluster } = this;
    await cluster.post('/v1/leadership', { to: 'gamma' });
    await cluster.until('gamma leads', ({ raft }) => raft.leader === 'gamma');
    return cluster.host('gamma');
  }

  /** The leader loses its power when the first copy has the new version. */
  async updateWithPowerOff(): Promise<void> {
    const { cluster } = this;
    const leader = await this.leadingHost();
    const since = await cluster.lastEvent();
    const powerOff = async (): Promise<void> => {
      await cluster.untilEvent(({ what }) => what.kind === 'update-passed', since);
      await leader.powerOff();
    };
    await Promise.all([this.update(cluster.host('beta')), powerOff()]);
  }

  /** `backMs`: from the change until the former version runs everywhere again, by the events. */
  async breakWith(version: string): Promise<{ readonly error: string; readonly backMs: number }> {
    const gamma = this.cluster.host('gamma');
    const { stderr, exitCode } = await this.#set(version, gamma);
    const versions = await this.versions();
    if (exitCode !== 113 || versions.some((other) => other !== this.version))
      throw new Error(`${version} was not taken back (${versions}): ${stderr}`);
    const { facts } = (await this.cluster.status(gamma)) ?? {};
    const copies = facts?.instances.filter(({ instance }) => instance.startsWith('web:')) ?? [];
    const startedMs = Math.max(...copies.map(({ sinceMs }) => sinceMs));
    await this.#set(this.version, gamma);
    return { error: stderr, backMs: startedMs - (facts?.updates?.[0]?.sinceMs ?? 0) };
  }

  #set(version: string, host: Host): ReturnType<Host['exec']> {
    const words = ['resource', 'set', 'web', `with.command=${commandOf(version)}`, '--wait'];
    return host.exec(['holdfast', ...words], { timeoutMs: COMMAND_MS });
  }
}

export function failedIn({ failures }: ClientReport): number {
  return Object.values(failures).reduce((sum, count) => sum + count, 0);
}
