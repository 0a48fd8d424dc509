import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { shellWord } from '../../src/model/text/shell-words.ts';
import { ensureCgroup } from './cgroup.ts';
import { run, runOrThrow } from './command.ts';
import type { HostTier, MachineCommand } from './host-tier.ts';
import type { KernelPlan } from './kernel-plan.ts';
import { systemFiles } from './kernel-system.ts';
import { LabError } from './lab-error.ts';
import { rootEnvironment } from './machine-tier.ts';
import type { TierOptions } from './namespace-tier.ts';
import { type StartedPart, startPart } from './namespaces.ts';
import { labProcesses, mark, markVariable } from './processes.ts';
import { labFile, nodePath } from './project.ts';
import { hostFiles, qemuCommand } from './qemu-command.ts';
import { sshKeyFile } from './ssh.ts';
import { linkNumbers } from './topology.ts';

/** What `kernel-mains.ts` is given for one power-on. */
export interface KernelBoot {
  readonly links: readonly number[];
  readonly mtu: number;
  readonly qemu: readonly string[];
  /** Holds the connection that all commands share. */
  readonly login: readonly string[];
}

/** In the time of the host. */
const bootTimeoutMs = 180_000;
const pollMs = 200;
const management = 'root@fe80::2%lab0';
const initFreezer = '/sys/fs/cgroup/init.scope/cgroup.freeze';

/**
 * Hosts that qemu emulates, each with Debian's kernel and a disk of its own. A power-off loses what that kernel has not
 * written. Commands come by SSH through a management port, which no fault of the network cuts.
 */
export class KernelTier implements HostTier {
  readonly #options: TierOptions;
  readonly #image: string;
  readonly #kernels: KernelPlan;
  readonly #files: ReturnType<typeof hostFiles>;

  constructor(options: TierOptions, image: string, kernels: KernelPlan) {
    this.#options = options;
    this.#image = image;
    this.#kernels = kernels;
    this.#files = hostFiles(options.directory);
  }

  async prepareDisk(): Promise<void> {
    const { host, plan, context } = this.#options;
    const files = this.#files;
    const system = systemFiles(context.directory);
    mkdirSync(dirname(files.boot), { recursive: true });
    if (!existsSync(files.disk)) {
      const layer = ['-f', 'qcow2', '-F', 'raw', '-b', system.disk, files.disk];
      await runOrThrow(['qemu-img', 'create', ...layer]);
    }
    for (const old of [files.cabled, files.halted, files.ssh]) rmSync(old, { force: true });
    const kernels = this.#kernels;
    const qemu = qemuCommand({
      plan,
      kernels,
      host,
      labDirectory: context.directory,
      image: this.#image,
      frequencyKhz: kernels.kvm ? 0 : Number(readFileSync(system.frequency, 'utf8')),
      nowMs: Date.now(),
    });
    const boot: KernelBoot = {
      links: linkNumbers(plan),
      mtu: plan.mtu,
      qemu,
      login: this.#login(),
    };
    writeFileSync(files.boot, JSON.stringify(boot));
  }

  #login(): string[] {
    const { ssh, agent, power } = this.#files;
    const options = [
      'BatchMode=yes',
      'IdentitiesOnly=yes',
      'StrictHostKeyChecking=no',
      'UserKnownHostsFile=/dev/null',
      'KexAlgorithms=curve25519-sha256',
      'StreamLocalBindUnlink=yes',
    ];
    return [
      ['ssh', '-F', 'none', '-i', sshKeyFile(this.#options.context.directory)],
      options.flatMap((option) => ['-o', option]),
      ['-L', `${agent}:/run/holdfast/agent.sock`, '-R', `/run/lab/power.sock:${power}`],
      ['-N', '-M', '-S', ssh, management],
    ].flat();
  }

  start(): StartedPart {
    const { host, directory, context } = this.#options;
    const cgroup = context.cgroup === undefined ? undefined : `${context.cgroup}/${host}`;
    if (cgroup !== undefined) ensureCgroup(cgroup);
    return startPart(context, `host:${host}`, {
      kinds: ['net', 'pid'],
      argv: [nodePath, labFile('kernel-mains.ts'), directory],
      console: this.#files.console,
      cgroup,
    });
  }

  cabled(): void {
    writeFileSync(this.#files.cabled, '');
  }

  /** Its ssh server answers. Units that take longer may still be starting. */
  async whenUsable(): Promise<void> {
    const { host, context } = this.#options;
    const until = performance.now() + bootTimeoutMs * this.#kernels.slow;
    for (let round = 0; ; round++) {
      if (existsSync(this.#files.ssh) && (await run(this.#ssh(':'))).exitCode === 0) return;
      const isOff =
        round % 10 === 0 &&
        !labProcesses(context.directory).some(({ part }) => part === `host:${host}`);
      if (isOff || performance.now() > until) {
        throw new LabError(`${host} does not boot: see ${this.#files.console}`);
      }
      await pause(pollMs);
    }
  }

  /** A command that loses its host ends with 255, as ssh does. */
  command(_pid: number, argv: readonly string[], env: NodeJS.ProcessEnv): MachineCommand {
    const { host, context } = this.#options;
    if (!existsSync(this.#files.ssh)) throw new LabError(`${host} is booting or shutting down`);
    const pidFile = `/run/lab/exec/${crypto.randomUUID()}`;
    const words = [...rootEnvironment(env), ...argv].map(shellWord).join(' ');
    return {
      argv: this.#ssh(`echo $$ >${pidFile}; exec ${words}`),
      env: { ...process.env, [markVariable]: mark(context.directory, `exec:${host}`) },
      signal: (signal) => {
        void run(this.#ssh(`read -r pid <${pidFile} && kill -${signal.slice(3)} "$pid"`));
      },
    };
  }

  /** A signal cannot stop systemd, so its control group is frozen. The lab's own connection continues. */
  async freeze(): Promise<void> {
    await runOrThrow(this.#ssh(`echo 1 >${initFreezer} && kill -STOP -1; kill -CONT "$PPID"`));
    writeFileSync(this.#files.halted, 'frozen');
  }

  async thaw(): Promise<void> {
    await runOrThrow(this.#ssh(`kill -CONT -1; echo 0 >${initFreezer}`));
    rmSync(this.#files.halted, { force: true });
  }

  /** How a host that has power stands. */
  state(): 'on' | 'frozen' | 'paused' {
    try {
      return readFileSync(this.#files.halted, 'utf8') === 'frozen' ? 'frozen' : 'paused';
    } catch {
      return 'on';
    }
  }

  /** qemu has ended with the first process of its namespace. */
  async afterPowerOff(): Promise<void> {}

  diskPath(file: string): string {
    throw new LabError(`${this.#options.host} has a kernel of its own: only that can read ${file}`);
  }

  /** Without the shared connection ssh fails, instead of making one of its own. */
  #ssh(script: string): string[] {
    const shared = ['-S', this.#files.ssh, '-o', 'ProxyCommand=false'];
    return ['ssh', '-F', 'none', '-T', ...shared, management, script];
  }
}
