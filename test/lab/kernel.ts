import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { HostState } from './host.ts';
import type { KernelPlan } from './kernel-plan.ts';
import { LabError } from './lab-error.ts';
import { driveName, hostFiles } from './qemu-command.ts';
import { type QemuEvent, QemuMonitor } from './qemu-monitor.ts';

/** The firmware answers a reset with a second one. No boot is as short as this. */
const firmwareMs = 1000;

/** The emulated machine of a host with a kernel of its own, from outside. */
export class Kernel {
  /** The serial console of all boots, with the complaints of qemu. */
  readonly consoleFile: string;
  /** Leads to `/run/holdfast/agent.sock` of the host, as its root. For `HOLDFAST_SOCKET`. */
  readonly agentSocket: string;
  readonly #files: ReturnType<typeof hostFiles>;
  readonly #plan: KernelPlan;
  readonly #host: { readonly name: string; readonly state: HostState };

  constructor(
    host: { readonly name: string; readonly state: HostState },
    directory: string,
    plan: KernelPlan,
  ) {
    this.#host = host;
    this.#plan = plan;
    this.#files = hostFiles(directory);
    this.consoleFile = this.#files.console;
    this.agentSocket = this.#files.agent;
  }

  console(): string {
    return readFileSync(this.consoleFile, 'utf8').replaceAll('\r', '');
  }

  /** Over all boots. A power-off by the lab is none. */
  events(): QemuEvent[] {
    if (!existsSync(this.#files.events)) return [];
    const lines = readFileSync(this.#files.events, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as QemuEvent);
  }

  /** The resets by a watchdog or by the kernel, and the reboots. */
  resets(): QemuEvent[] {
    const all = this.events().filter(({ reason }) => reason === 'guest-reset');
    const gapMs = firmwareMs * this.#plan.slow;
    return all.filter(({ atMs }, index) => atMs - (all[index - 1]?.atMs ?? 0) > gapMs);
  }

  /** One command of QMP. Throws LabError where qemu refuses it. */
  async monitor(command: string, values: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    if (this.#host.state === 'off') throw new LabError(`${this.#host.name} is off`);
    const monitor = await QemuMonitor.open(this.#files.monitor);
    try {
      return await monitor.ask(command, values);
    } finally {
      monitor.close();
    }
  }

  /** Stops the machine as a hypervisor does: also its kernel, clocks and watchdog. Frames for it are queued. */
  async pause(): Promise<void> {
    const { name, state } = this.#host;
    if (state !== 'on') throw new LabError(`${name} is ${state}`);
    await this.monitor('stop');
    writeFileSync(this.#files.halted, 'paused');
  }

  async resume(): Promise<void> {
    if (this.#host.state !== 'paused') throw new LabError(`${this.#host.name} is not paused`);
    await this.monitor('cont');
    rmSync(this.#files.halted);
  }

  /**
   * Reads and writes of this host wait, without an error, until `releaseDisk` or a power-off. `root` is the system's
   * disk. A pause or a reset completes those that wait at that moment.
   */
  async hangDisk(name: string): Promise<void> {
    await this.#limit(name, 1);
    // The first request passes the limit of one byte a second, and uses it up for days.
    const read = `qemu-io ${driveName(name)} "aio_read -q 0 1M"`;
    await this.monitor('human-monitor-command', { 'command-line': read });
  }

  async releaseDisk(name: string): Promise<void> {
    await this.#limit(name, 0);
  }

  /** A limit of 0 is none. */
  async #limit(name: string, bps: number): Promise<void> {
    const others = { bps_rd: 0, bps_wr: 0, iops: 0, iops_rd: 0, iops_wr: 0 };
    await this.monitor('block_set_io_throttle', { device: driveName(name), bps, ...others });
  }
}
