import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { cgroupIsEmpty, ensureCgroup, killCgroup, legacyCgroup } from './cgroup.ts';
import { run, runOrThrow } from './command.ts';
import type { HostTier, MachineCommand } from './host-tier.ts';
import { LabError } from './lab-error.ts';
import { habits } from './machine-habits.ts';
import { type DiskFile, networkFiles } from './machine-network.ts';
import type { TierOptions } from './namespace-tier.ts';
import { entering, type LabContext, type StartedPart, startPart } from './namespaces.ts';
import { commandName, labProcesses, mark, markVariable } from './processes.ts';
import { labFile, nodePath } from './project.ts';
import { sshKeyFile } from './ssh.ts';
import { hostsFile } from './topology.ts';

const bootTimeoutMs = 60_000;
const endTimeoutMs = 2_000;
const pollMs = 20;
/** What systemd becomes when it has stopped all units, as the kernel cuts names. */
const shutdownName = 'systemd-shutdow';
const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** A reset and its reason must reach neither the kernel of the machine nor its log. */
const resetDropIn = `[Service]
Environment='HOLDFAST_RESET=["/bin/sh","-c","echo b > /run/lab/sysrq"]'
Environment=HOLDFAST_KERNEL_LOG=/run/lab/kmsg
`;

/**
 * Hosts that systemd boots, each on a disk of its own: a layer over one image (systemd-nspawn). The whole disk
 * survives a power-off; `/run`, `/tmp` and all processes do not.
 */
export class MachineTier implements HostTier {
  readonly #options: TierOptions;
  readonly #image: string;

  constructor(options: TierOptions, image: string) {
    this.#options = options;
    this.#image = image;
  }

  async prepareDisk(): Promise<void> {
    const { host, directory, plan, context } = this.#options;
    const disk = join(directory, 'disk');
    const isNew = !existsSync(disk);
    const made = [disk, 'disk.work', 'control/shared', 'disk/etc/ssh', 'disk/root'];
    mkdirSync(sharedDirectory(context), { recursive: true });
    const dropIns = 'disk/etc/systemd/system/holdfast.service.d';
    for (const part of [...made, dropIns]) mkdirSync(join(directory, part), { recursive: true });
    if (isNew) {
      writeFileSync(join(disk, 'etc/hosts'), hostsFile(plan));
      writeFileSync(join(disk, 'etc/hostname'), `${host}\n`);
      const id = crypto.randomUUID().replaceAll('-', '');
      writeFileSync(join(disk, 'etc/machine-id'), `${id}\n`);
      writeFileSync(join(directory, dropIns, 'lab.conf'), resetDropIn);
      const ofHabits = plan.habits ? habits[plan.habits].files : [];
      for (const file of [...networkFiles(plan, host), ...ofHabits]) writeDiskFile(disk, file);
      await this.#prepareSsh(disk, sshKeyFile(context.directory));
    }
    const control = join(directory, 'control');
    rmSync(join(control, 'cabled'), { force: true });
    rmSync(join(control, 'sysrq'), { force: true });
    await runOrThrow(['mkfifo', '-m', '0600', join(control, 'sysrq')]);
  }

  /** Root may come in with the lab's key; the host has a key of its own. */
  async #prepareSsh(disk: string, key: string): Promise<void> {
    mkdirSync(join(disk, 'root/.ssh'), { mode: 0o700 });
    await runOrThrow(['cp', `${key}.pub`, join(disk, 'root/.ssh/authorized_keys')]);
    const hostKey = join(disk, 'etc/ssh/ssh_host_ed25519_key');
    const comment = `root@${this.#options.host}`;
    await runOrThrow(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', comment, '-f', hostKey]);
  }

  start(): StartedPart {
    const { host, directory, context, plan } = this.#options;
    const cgroup = this.#cgroup();
    ensureCgroup(cgroup);
    return startPart(context, `host:${host}`, {
      kinds: [],
      argv: ['/bin/sh', labFile('machine.sh')],
      console: join(directory, 'console.log'),
      cgroup,
      env: {
        LAB_NAME: plan.name,
        LAB_HOST: host,
        LAB_STATE: directory,
        LAB_SHARED: sharedDirectory(context),
        LAB_IMAGE: this.#image,
        LAB_MARK: mark(context.directory, `host:${host}`),
        LAB_LEGACY: legacyCgroup(cgroup) ?? '',
        LAB_NODE: nodePath,
        LAB_MAIN: labFile('main.ts'),
        ...(process.env.HOLDFAST_LAB_DIR === undefined
          ? {}
          : { HOLDFAST_LAB_DIR: process.env.HOLDFAST_LAB_DIR }),
      },
    });
  }

  cabled(): void {
    writeFileSync(join(this.#options.directory, 'control/cabled'), '');
  }

  /** Its ssh server has been started, last of all. */
  async whenUsable(): Promise<void> {
    const { host, directory } = this.#options;
    const until = performance.now() + bootTimeoutMs;
    for (;;) {
      const leader = this.#leader();
      if (leader !== undefined && commandName(leader) !== shutdownName) {
        const question = ['systemctl', 'is-active', '--quiet', 'multi-user.target', 'ssh.service'];
        const { argv, env } = this.command(leader, question, {});
        if ((await run(argv, { env })).exitCode === 0) return;
      }
      if (performance.now() > until) {
        throw new LabError(`${host} does not boot: see ${join(directory, 'console.log')}`);
      }
      await pause(pollMs);
    }
  }

  command(pid: number, argv: readonly string[], env: NodeJS.ProcessEnv): MachineCommand {
    const { host, context } = this.#options;
    // It kills all there is and waits for its end: whoever asks again and again would keep it for twenty seconds.
    if (commandName(pid) === shutdownName) throw new LabError(`${host} is shutting down`);
    const command = [...rootEnvironment(env), ...argv];
    const kinds = ['net', 'mount', 'pid', 'uts', 'ipc', 'cgroup'] as const;
    return {
      argv: entering(context, pid, kinds, command),
      env: { ...process.env, [markVariable]: mark(context.directory, `exec:${host}`) },
    };
  }

  /** What booted it ends by itself then, and cleans up. */
  async afterPowerOff(): Promise<void> {
    const until = performance.now() + endTimeoutMs;
    while (!cgroupIsEmpty(this.#cgroup()) && performance.now() < until) await pause(pollMs);
    killCgroup(this.#cgroup());
  }

  diskPath(file: string): string {
    const { host, directory } = this.#options;
    if (file.startsWith('/')) return join(directory, 'disk', file);
    throw new LabError(`${file} is not on the disk of ${host}: it does not begin with /`);
  }

  #cgroup(): string {
    const { host, context } = this.#options;
    if (context.cgroup === undefined) {
      throw new LabError('machines need control groups of version 2, which root has not here');
    }
    return join(context.cgroup, host);
  }

  #leader(): number | undefined {
    const { host, context } = this.#options;
    return labProcesses(context.directory).find(
      (process) => process.part === `host:${host}` && process.isInit,
    )?.pid;
  }
}

/** The words before a command that give it the environment of root on a Debian host, and `env`. */
export function rootEnvironment(env: NodeJS.ProcessEnv): string[] {
  const inner: NodeJS.ProcessEnv = {
    PATH: path,
    HOME: '/root',
    LANG: 'C.UTF-8',
    TERM: process.env.TERM ?? 'dumb',
    ...env,
  };
  const assignments = Object.entries(inner).map(([key, value]) => `${key}=${value ?? ''}`);
  return ['env', '-i', '-C', '/', ...assignments];
}

/** On the machine: what all hosts have as /run/lab/shared, as if from a file server. */
function sharedDirectory({ directory }: LabContext): string {
  return join(directory, 'shared');
}

function writeDiskFile(disk: string, file: DiskFile): void {
  const path = join(disk, file.path);
  mkdirSync(dirname(path), { recursive: true });
  if (file.link !== undefined) symlinkSync(file.link, path);
  else writeFileSync(path, file.text ?? '', { mode: file.mode ?? 0o644 });
}
