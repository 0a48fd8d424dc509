import { type ChildProcess, spawn } from 'node:child_process';
import { createReadStream, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { cgroupIsEmpty, removeCgroup } from './cgroup.ts';
import {
  type CommandOptions,
  type CommandResult,
  commandText,
  run,
  runOrThrow,
} from './command.ts';
import type { HostTier } from './host-tier.ts';
import { Kernel } from './kernel.ts';
import { KernelTier } from './kernel-tier.ts';
import { LabError } from './lab-error.ts';
import { MachineTier } from './machine-tier.ts';
import { NamespaceTier } from './namespace-tier.ts';
import { entering, type LabContext } from './namespaces.ts';
import { childrenOf, isAlive, labProcess, labProcesses, signalQuietly } from './processes.ts';
import { type LabPlan, stationAddress, stationAddress6, stationMac } from './topology.ts';
import type { SupervisorReply, SupervisorRequest, Unit, UnitStatus } from './unit.ts';

export type HostState = 'on' | 'off' | 'frozen' | 'paused';

/** A command that runs on a host. Its pid is the machine's, not the host's. */
export interface HostProcess {
  readonly child: ChildProcess;
  /** Signals the command itself, inside the host. */
  kill(signal?: NodeJS.Signals): void;
  /** Resolves when it has ended; `stdout` and `stderr` hold all that nobody else has read from `child`. */
  readonly ended: Promise<CommandResult>;
}

/** What a host needs of its lab. The cables of a host come and go with its power. */
export interface HostWiring {
  connect(host: string, pid: number): Promise<void>;
  silence(host: string): Promise<void>;
  disconnect(host: string): Promise<void>;
}

const endTimeoutMs = 10_000;

/** One host of a lab. Its disk survives a power-off; `/run`, `/tmp` and all processes do not. */
export class Host {
  readonly name: string;
  readonly #context: LabContext;
  readonly #plan: LabPlan;
  readonly #wiring: HostWiring;
  readonly #tier: HostTier;
  readonly #directory: string;
  #initPid: number | undefined; // As last seen; checked before each use, since others may act on the lab.

  constructor(
    name: string,
    lab: {
      readonly context: LabContext;
      readonly plan: LabPlan;
      readonly wiring: HostWiring;
      /** The process that holds the lab's user namespace. */
      readonly holder: () => number;
    },
  ) {
    this.name = name;
    this.#context = lab.context;
    this.#plan = lab.plan;
    this.#wiring = lab.wiring;
    this.#directory = join(lab.context.directory, 'hosts', name);
    const options = { ...lab, host: name, directory: this.#directory };
    const image = lab.context.images?.[name] ?? lab.context.image;
    const { kernels } = lab.plan;
    if (image === undefined) this.#tier = new NamespaceTier(options);
    else if (kernels === undefined) this.#tier = new MachineTier(options, image);
    else this.#tier = new KernelTier(options, image, kernels);
  }

  /** Its emulated machine. Throws LabError for a host without a kernel of its own. */
  get kernel(): Kernel {
    const { kernels } = this.#plan;
    if (kernels !== undefined) return new Kernel(this, this.#directory, kernels);
    throw new LabError(`${this.name} has no kernel of its own: make the lab with --kernels`);
  }

  /** The IPv4 address on a path, e.g. `10.77.0.1`. */
  address(link = 0): string {
    return stationAddress(this.#plan, this.name, link);
  }

  /** The IPv6 address on a path, e.g. `fd77:0:0:0::1`. */
  address6(link = 0): string {
    return stationAddress6(this.#plan, this.name, link);
  }

  mac(link = 0): string {
    return stationMac(this.#plan, this.name, link);
  }

  /** The process of the host's init on the machine, or undefined while it is off. */
  get pid(): number | undefined {
    const isOurs = (pid: number): boolean => {
      const process = labProcess(pid);
      return process?.part === this.#part() && process.isInit && isAlive(pid);
    };
    if (this.#initPid !== undefined && isOurs(this.#initPid)) return this.#initPid;
    this.#initPid = labProcesses(this.#context.directory).find(
      (process) => process.part === this.#part() && process.isInit && isAlive(process.pid),
    )?.pid;
    return this.#initPid;
  }

  get state(): HostState {
    const { pid } = this;
    const status = pid === undefined ? undefined : statusOf(pid);
    if (status === undefined) return 'off';
    if (this.#tier instanceof KernelTier) return this.#tier.state();
    return /^State:\s+T/m.test(status) ? 'frozen' : 'on';
  }

  /**
   * A file of the host's disk, as a path on the machine, as the host wrote it (what it never wrote is not there).
   * In namespaces only `/var/…` and `/etc/…` are the host's own. Works while the host is off, too.
   */
  diskPath(path: string): string {
    return this.#tier.diskPath(path);
  }

  /** All that a unit wrote to its outputs, over all its starts and power-offs. Empty if it never ran. */
  unitLog(name: string): string {
    try {
      return readFileSync(join(this.#control(), 'log', `${name}.log`), 'utf8');
    } catch {
      return '';
    }
  }

  /** Runs a command to its end. Throws LabError while the host is off or frozen, never for an exit code. */
  async exec(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const { env, ...others } = options;
    const command = this.#tier.command(this.#pidOrThrow(), argv, env ?? {});
    const onTimeout = (pid: number): void => {
      command.signal?.('SIGKILL');
      const inner = childrenOf(pid);
      for (const child of inner) signalQuietly(child, 'SIGKILL');
      // Who waits for it outside may have stopped with it, and shall see its end.
      signalQuietly(pid, inner.length === 0 ? 'SIGKILL' : 'SIGCONT');
    };
    return run(command.argv, { onTimeout, ...others, env: command.env });
  }

  /** Runs a command that must succeed and returns its standard output. Throws LabError. */
  async execOrThrow(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
    const result = await this.exec(argv, options);
    if (result.exitCode === 0) return result.stdout;
    const how = result.timedOut ? 'timed out' : (result.signal ?? `exit code ${result.exitCode}`);
    const said = result.stderr.trim() || result.stdout.trim();
    throw new LabError(`${this.name}: ${commandText(argv)}: ${how}: ${said}`);
  }

  /** Starts a command and returns immediately. `stdio: 'inherit'` gives it this process's own. */
  spawn(
    argv: readonly string[],
    options: { readonly env?: NodeJS.ProcessEnv; readonly stdio?: 'pipe' | 'inherit' } = {},
  ): HostProcess {
    const command = this.#tier.command(this.#pidOrThrow(), argv, options.env ?? {});
    const [file = '', ...args] = command.argv;
    const child = spawn(file, args, { env: command.env, stdio: options.stdio ?? 'pipe' });
    const kill = (signal: NodeJS.Signals = 'SIGTERM'): void => {
      command.signal?.(signal);
      if (child.pid === undefined || command.signal !== undefined) return;
      const inner = childrenOf(child.pid);
      for (const pid of inner.length === 0 ? [child.pid] : inner) signalQuietly(pid, signal);
    };
    return { child, kill, ended: endOf(child) };
  }

  /** Writes a file on the host, as root, making the directories above it. */
  async writeFile(path: string, content: string): Promise<void> {
    const script = 'mkdir -p "$(dirname "$0")" && cat > "$0"';
    await this.execOrThrow(['/bin/sh', '-c', script, path], { input: content });
  }

  /** Copies a file of the machine to the host, as root. */
  async copyIn(file: string, path: string): Promise<void> {
    const { child, ended } = this.spawn(['/bin/sh', '-c', 'cat > "$0"', path]);
    if (child.stdin === null) throw new LabError(`${this.name}: no way to write ${path}`);
    await pipeline(createReadStream(file), child.stdin);
    const { exitCode, stderr } = await ended;
    if (exitCode !== 0) throw new LabError(`${this.name}: ${path}: ${stderr.trim()}`);
  }

  async readFile(path: string): Promise<string> {
    return this.execOrThrow(['cat', path]);
  }

  /** Has the supervisor start a unit. Resolves when its main process has been started. */
  async startUnit(unit: Unit): Promise<void> {
    await this.#ask({ kind: 'start', unit });
  }

  /** Ends a unit as systemd would. Resolves when nothing of it is left. */
  async stopUnit(name: string): Promise<void> {
    await this.#ask({ kind: 'stop', name });
  }

  async units(): Promise<readonly UnitStatus[]> {
    return this.#ask({ kind: 'status' });
  }

  async unit(name: string): Promise<UnitStatus | undefined> {
    return (await this.units()).find((unit) => unit.name === name);
  }

  /** Sets the units that start at every power-on from the next one on. */
  enableUnits(units: readonly Unit[]): void {
    writeFileSync(join(this.#control(), 'enabled.json'), JSON.stringify(units));
  }

  /** Sends a signal to the main process of a unit. Throws LabError if it does not run. */
  async signalUnit(name: string, signal: NodeJS.Signals): Promise<void> {
    const mainPid = (await this.unit(name))?.mainPid;
    if (mainPid === undefined) throw new LabError(`${this.name}: unit ${name} does not run`);
    await this.execOrThrow(['kill', `-${signal.slice(3)}`, String(mainPid)]);
  }

  /** Boots the host. Resolves when its addresses are there and its supervisor answers, unless `waits` is false. */
  async powerOn(options: { readonly waits?: boolean } = {}): Promise<void> {
    if (this.pid !== undefined) throw new LabError(`${this.name} is on already`);
    await this.#tier.prepareDisk();
    const part = this.#tier.start();
    try {
      const pid = Number((await part.nextLine()).replace('init ', ''));
      // A host that ended by itself leaves its cables for a moment.
      await this.#wiring.disconnect(this.name);
      this.#initPid = pid;
      const cabled = this.#wiring.connect(this.name, pid).then(() => this.#tier.cabled());
      await Promise.all([part.nextLine(), cabled]);
    } finally {
      part.release();
    }
    if (options.waits !== false) await this.whenUsable();
  }

  /** Resolves when a host that boots takes commands. */
  async whenUsable(): Promise<void> {
    await this.#tier.whenUsable();
  }

  /** Resolves when the host is off, as after a reset of its own (a write of `b` to /proc/sysrq-trigger, or reboot). */
  async waitUntilOff(timeoutMs: number = endTimeoutMs): Promise<void> {
    const until = performance.now() + timeoutMs;
    while (this.pid !== undefined) {
      if (performance.now() > until) throw new LabError(`${this.name} is still on`);
      await pause(5);
    }
  }

  /** Takes the power away: the cables first, so that not one packet tells of the death; then SIGKILL of all. */
  async powerOff(): Promise<void> {
    const { pid } = this;
    if (pid === undefined) throw new LabError(`${this.name} is off already`);
    await this.#wiring.silence(this.name);
    signalQuietly(pid, 'SIGKILL');
    await this.#tier.afterPowerOff();
    const cgroup = this.#cgroup();
    const until = performance.now() + endTimeoutMs;
    while (isAlive(pid) || (cgroup !== undefined && !cgroupIsEmpty(cgroup))) {
      if (performance.now() > until) throw new LabError(`${this.name} does not end`);
      await pause(1);
    }
    this.#initPid = undefined;
    if (cgroup !== undefined) removeCgroup(cgroup);
    await this.#wiring.disconnect(this.name);
  }

  /** Stops all processes of the host with SIGSTOP, at one instant. Its kernel lives on: addresses stay, ARP answers. */
  async freeze(): Promise<void> {
    const pid = this.#pidOrThrow();
    if (this.#tier instanceof KernelTier) return this.#tier.freeze();
    await this.#signalAll(pid, 'STOP');
    signalQuietly(pid, 'SIGSTOP');
    while (this.state === 'on') await pause(1); // A sleeper is woken to be stopped.
  }

  /** Lets a frozen host go on where it stood. */
  async thaw(): Promise<void> {
    const { pid, state } = this;
    if (pid === undefined || state !== 'frozen') throw new LabError(`${this.name} is not frozen`);
    if (this.#tier instanceof KernelTier) return this.#tier.thaw();
    signalQuietly(pid, 'SIGCONT');
    await this.#signalAll(pid, 'CONT');
    // What waits on the machine for a command of `exec` has stopped in sympathy.
    for (const process of labProcesses(this.#context.directory)) {
      if (process.part === `exec:${this.name}`) signalQuietly(process.pid, 'SIGCONT');
    }
  }

  /** To every process of the host but its first. In the kernel this is one step, so none can fork away. */
  async #signalAll(pid: number, signal: 'STOP' | 'CONT'): Promise<void> {
    const kill = ['/bin/sh', '-c', `kill -${signal} -1 2>/dev/null || true`];
    await runOrThrow(entering(this.#context, pid, ['pid'], kill));
  }

  /** The directory of this machine that a host of namespaces has as `/run/lab`. */
  get controlDirectory(): string {
    return this.#control();
  }

  #part(): string {
    return `host:${this.name}`;
  }

  #control(): string {
    return join(this.#directory, 'control');
  }

  #cgroup(): string | undefined {
    const { cgroup } = this.#context;
    return cgroup === undefined ? undefined : join(cgroup, this.name);
  }

  #pidOrThrow(): number {
    const { pid, state } = this;
    if (pid === undefined) throw new LabError(`${this.name} is off`);
    if (state !== 'on') throw new LabError(`${this.name} is ${state}`);
    return pid;
  }

  async #ask(request: SupervisorRequest): Promise<readonly UnitStatus[]> {
    this.#pidOrThrow();
    if (this.#context.image !== undefined) {
      throw new LabError(`${this.name} was booted by systemd: its units are systemctl's`);
    }
    const socket = connect(join(this.#control(), 'control.sock'));
    try {
      socket.end(`${JSON.stringify(request)}\n`);
      const reply = JSON.parse(await text(socket)) as SupervisorReply;
      if (reply.kind === 'units') return reply.units;
      throw new LabError(`${this.name}: ${reply.reason}`);
    } catch (cause) {
      if (cause instanceof LabError) throw cause;
      throw new LabError(`${this.name}: no answer from the supervisor`, { cause });
    } finally {
      socket.destroy();
    }
  }
}

/** What the kernel says of a process; undefined once it has ended. */
function statusOf(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/status`, 'utf8');
  } catch {
    return undefined;
  }
}

async function endOf(child: ChildProcess): Promise<CommandResult> {
  const [stdout, stderr, end] = await Promise.all([
    child.stdout === null ? '' : text(child.stdout),
    child.stderr === null ? '' : text(child.stderr),
    new Promise<{ exitCode: number | undefined; signal: NodeJS.Signals | undefined }>((resolve) => {
      child.once('error', () => resolve({ exitCode: undefined, signal: undefined }));
      child.once('close', (code, signal) =>
        resolve({ exitCode: code ?? undefined, signal: signal ?? undefined }),
      );
    }),
  ]);
  return { ...end, stdout, stderr, timedOut: false };
}
