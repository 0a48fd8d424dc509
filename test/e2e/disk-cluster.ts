import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '../../src/api/requests.ts';
import {
  AREA_BYTES,
  BLOCK_BYTES,
  readSlot,
  watchBlock,
} from '../../src/runtime/fence/disk-blocks.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import type { Unit } from '../lab/unit.ts';
import { LabWatchdog } from '../lab/watchdog.ts';
import { removeScratch } from '../remove-scratch.ts';
import { agentUnit, holdfast, startAgent, TestCluster, webConfig } from './cluster.ts';

export const WATCHDOG_MS = 5000;
/** The name of the disk on every host. */
export const diskPath = '/etc/fence-disk';

/** Hosts with a watchdog each, and a file of this machine as their shared disk. */
export class DiskCluster {
  readonly cluster: TestCluster;
  readonly watchdogs: ReadonlyMap<string, LabWatchdog>;
  readonly #directory: string;
  readonly #watchdogMs: number;

  private constructor(
    cluster: TestCluster,
    watchdogs: DiskCluster['watchdogs'],
    directory: string,
    watchdogMs: number,
  ) {
    this.#watchdogMs = watchdogMs;
    this.cluster = cluster;
    this.watchdogs = watchdogs;
    this.#directory = directory;
  }

  /** The device `san` is configured, and its disk is still empty. Two hosts are in the two-node mode. */
  static async up(
    name: string,
    hosts: readonly string[],
    watchdogMs: number = WATCHDOG_MS,
  ): Promise<DiskCluster> {
    // Hosts have a /tmp of their own.
    mkdirSync(join(projectRoot, '.cache'), { recursive: true });
    const directory = mkdtempSync(join(projectRoot, '.cache', 'disk-'));
    writeFileSync(join(directory, 'works'), Buffer.alloc(AREA_BYTES));
    execFileSync('mkfifo', [join(directory, 'hangs')]);
    const watchdogs = new Map<string, LabWatchdog>();
    const device = `fencing:\n  devices:\n    san: { disk: [${diskPath}], nodes: [${hosts}] }\n`;
    const cluster = await TestCluster.up({
      name,
      hosts,
      config: webConfig('default', { takeover: 'fencing', hosts: [] }) + device,
      prepare: async (host) => {
        const pipe = join(directory, `watchdog-${host.name}`);
        watchdogs.set(host.name, new LabWatchdog(host, pipe, watchdogMs));
        const path = join(directory, host.name);
        symlinkSync('works', path);
        await host.execOrThrow(['ln', '-s', path, diskPath]);
        await host.execOrThrow(['ln', '-s', pipe, '/etc/watchdog']);
      },
      unit: () => watchedUnit(watchdogMs),
    });
    return new DiskCluster(cluster, watchdogs, directory, watchdogMs);
  }

  async down(): Promise<void> {
    await Promise.all([...this.watchdogs.values()].map((watchdog) => watchdog.stop()));
    await this.cluster.down();
    removeScratch(this.#directory);
  }

  watchdogOf({ name }: Host): LabWatchdog {
    const watchdog = this.watchdogs.get(name);
    if (watchdog === undefined) throw new Error(`${name} has no watchdog`);
    return watchdog;
  }

  /** What a host finds under the name of the disk. */
  setDisk(host: Host, mode: 'works' | 'hangs' | 'missing'): void {
    const path = join(this.#directory, host.name);
    symlinkSync(mode, `${path}.new`);
    renameSync(`${path}.new`, path);
  }

  /** Whether the slot has an order for the incarnation that watches it. */
  hasOrder(slot: number): boolean {
    const bytes = readFileSync(join(this.#directory, 'works'));
    const { watch, order } = readSlot(bytes.subarray(watchBlock(slot) * BLOCK_BYTES));
    return order !== undefined && order.incarnation === watch?.incarnation;
  }

  /** What the unit does at `systemctl stop` and `systemctl start`. */
  async stopAndStart(host: Host): Promise<void> {
    await holdfast(host, ['leave', '--wait']);
    await host.stopUnit('holdfast');
    await startAgent(host, await watchedUnit(this.#watchdogMs));
  }

  /** Repairs everything, and waits until each node can fence each other one. */
  async untilReady(): Promise<void> {
    const { cluster } = this;
    await cluster.lab.heal();
    for (const host of cluster.hosts) {
      this.setDisk(host, 'works');
      await this.watchdogs.get(host.name)?.idle();
      if (host.state === 'off') await host.powerOn();
    }
    await cluster.untilCalm();
    await holdfast(await cluster.leader(), ['fence', 'init', 'san']);
    const answer = await cluster.post('/v1/fence-check', {});
    const asked = answer?.kind === 'done' ? answer.index : Number.POSITIVE_INFINITY;
    const isReady = ({ fencing, twoNode }: StatusReport): boolean =>
      (twoNode === undefined || twoNode.why.kind === 'pledged') &&
      fencing?.status.checks.filter((check) => check.succeeded && check.asked >= asked).length ===
        cluster.hosts.length;
    for (const host of cluster.hosts) await cluster.until('the disk works', isReady, { host });
  }
}

async function watchedUnit(watchdogMs: number): Promise<Unit> {
  const unit = await agentUnit();
  const setting = `/etc/watchdog ${watchdogMs / 1000}s`;
  return { ...unit, env: { ...unit.env, HOLDFAST_WATCHDOG: setting } };
}
