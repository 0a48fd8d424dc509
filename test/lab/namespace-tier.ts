import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureCgroup, killCgroup } from './cgroup.ts';
import type { HostTier, MachineCommand } from './host-tier.ts';
import { LabError } from './lab-error.ts';
import { entering, inCgroup, type LabContext, type StartedPart, startPart } from './namespaces.ts';
import { mark, markVariable } from './processes.ts';
import { labFile, nodePath, projectRoot } from './project.ts';
import { hostsFile, type LabPlan } from './topology.ts';
import { productCgroup } from './unit.ts';

/** Made in the private layers, so that without root, too, the host's root owns them. */
const diskDirectories: readonly string[] = [
  'etc/holdfast',
  'etc.work',
  'var/lib/holdfast',
  'var/log/nginx',
  'var.work',
  'mount',
  'control',
];
/** Takes away what would reach beyond the host: the machine's clock, its kernel modules, its memory. */
const confine: readonly string[] = ['setpriv', '--bounding-set=-sys_time,-sys_module,-sys_rawio'];

/** What a host is told of its lab. */
export interface TierOptions {
  readonly host: string;
  /** The host's part of the lab's state directory. */
  readonly directory: string;
  readonly context: LabContext;
  readonly plan: LabPlan;
  /** The process that holds the lab's user namespace. */
  readonly holder: () => number;
}

/**
 * Hosts with the machine's own programs. The disk (`/etc`, `/var`: private layers over the machine's) survives a
 * power-off; `/run`, `/tmp` and all processes do not. The rest of the file system is the machine's own.
 */
export class NamespaceTier implements HostTier {
  readonly #options: TierOptions;

  constructor(options: TierOptions) {
    this.#options = options;
  }

  async prepareDisk(): Promise<void> {
    const { host, directory, plan } = this.#options;
    for (const part of diskDirectories) {
      mkdirSync(join(directory, part), { recursive: true, mode: 0o755 });
    }
    chmodSync(directory, 0o755); // Resources of other users reach their files through it.
    writeFileSync(join(directory, 'etc/hosts'), hostsFile(plan));
    writeFileSync(join(directory, 'etc/hostname'), `${host}\n`);
  }

  start(): StartedPart {
    const { host, directory, context, holder } = this.#options;
    const cgroup = this.#cgroup();
    if (cgroup !== undefined) ensureCgroup(cgroup);
    return startPart(context, `host:${host}`, {
      kinds: ['net', 'mount', 'pid', 'uts', 'ipc', ...(cgroup ? (['cgroup'] as const) : [])],
      argv: ['/bin/sh', labFile('init.sh')],
      console: join(directory, 'console.log'),
      cgroup,
      holder: holder(),
      env: {
        LAB_HOST: host,
        LAB_STATE: directory,
        LAB_PROJECT: projectRoot,
        LAB_NODE: nodePath,
        LAB_SUPERVISOR: labFile('supervisor.ts'),
        LAB_OVERLAY: context.privileged ? '' : ',userxattr',
        LAB_CGROUP: cgroup ?? '',
        LAB_PATH: hostPath(),
        LAB_CONFINE: confine.join(' '),
      },
    });
  }

  cabled(): void {} // It boots without.

  async whenUsable(): Promise<void> {} // It says `up` no earlier.

  command(pid: number, argv: readonly string[], env: NodeJS.ProcessEnv): MachineCommand {
    const { host, context } = this.#options;
    const cgroup = this.#cgroup();
    const inner: NodeJS.ProcessEnv = {
      PATH: hostPath(),
      HOME: '/root',
      LANG: 'C.UTF-8',
      TERM: process.env.TERM ?? 'dumb',
      ...(cgroup === undefined ? {} : { HOLDFAST_CGROUP_ROOT: productCgroup }),
      ...env,
    };
    const assignments = Object.entries(inner).map(([key, value]) => `${key}=${value ?? ''}`);
    const kinds = ['net', 'mount', 'pid', 'uts', 'ipc'] as const;
    const all = cgroup === undefined ? kinds : ([...kinds, 'cgroup'] as const);
    const command = [...confine, 'env', '-i', '-C', '/', ...assignments, ...argv];
    return {
      argv: inCgroup(
        cgroup === undefined ? undefined : join(cgroup, 'exec'),
        entering(context, pid, all, command),
      ),
      env: { ...process.env, [markVariable]: mark(context.directory, `exec:${host}`) },
    };
  }

  async afterPowerOff(): Promise<void> {
    const cgroup = this.#cgroup();
    if (cgroup !== undefined) killCgroup(cgroup);
  }

  diskPath(path: string): string {
    const { host, directory } = this.#options;
    if (!path.startsWith('/etc/') && !path.startsWith('/var/')) {
      throw new LabError(`${path} is not on the disk of ${host}: only /etc and /var are`);
    }
    return join(directory, path);
  }

  #cgroup(): string | undefined {
    const { host, context } = this.#options;
    return context.cgroup === undefined ? undefined : join(context.cgroup, host);
  }
}

/** Where a command of a host is looked for. Here the project's own `holdfast` comes first. */
function hostPath(): string {
  const bin = join(projectRoot, 'bin');
  const modules = join(projectRoot, 'node_modules/.bin');
  return `${bin}:${modules}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;
}
