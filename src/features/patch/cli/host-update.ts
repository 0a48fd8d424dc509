import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PatchOrder } from '../model.ts';
import { type CommandEnd, runHere } from './this-host.ts';

export type UpdateEnd =
  | { readonly kind: 'failed'; readonly end: CommandEnd }
  /** `warning`: why it is unknown whether the host needs a reboot. */
  | { readonly kind: 'updated'; readonly reboots: boolean; readonly warning?: string | undefined };

/** Exit codes of zypper(8) after a successful installation. */
const ZYPPER_REBOOT = 102;
const ZYPPER_AGAIN = 103;
/** zypper first updates only itself, which may take more than one run. */
const RUNS_MAX = 3;

/** Without one of these hooks, a new kernel does not write /run/reboot-required. */
const kernelHooks = ['unattended-upgrades', 'update-notifier'].map(
  (name) => `/etc/kernel/postinst.d/${name}`,
);

/** Runs the command of a patch, and finds out whether the host must reboot. `root` is in front of the files that it looks for. */
export async function updateHost(
  { argv, reboot }: Pick<PatchOrder, 'argv' | 'reboot'>,
  node: string,
  root = '/',
): Promise<UpdateEnd> {
  const find = (path: string): string | undefined =>
    existsSync(join(root, path)) ? join(root, path) : undefined;
  const hasZypper = find('/usr/bin/zypper') !== undefined;
  let end = await runHere(argv, node);
  for (let runs = 1; hasZypper && end.exitCode === ZYPPER_AGAIN && runs < RUNS_MAX; runs += 1) {
    end = await runHere(argv, node);
  }
  const isAsked = hasZypper && end.exitCode === ZYPPER_REBOOT;
  if (end.exitCode !== 0 && !isAsked) return { kind: 'failed', end };
  if (reboot !== 'if-needed') return { kind: 'updated', reboots: reboot === 'always' };
  const reboots = isAsked || (await needsReboot(find, node));
  if (reboots !== undefined) return { kind: 'updated', reboots };
  const helper = find('/usr/bin/dpkg') === undefined ? 'dnf-plugins-core' : 'unattended-upgrades';
  const warning = `${node} is not rebooted, because no program there reports a new kernel: install ${helper}, or use --reboot=always`;
  return { kind: 'updated', reboots: false, warning };
}

/** Undefined: no program of this host can answer that. */
async function needsReboot(
  find: (path: string) => string | undefined,
  node: string,
): Promise<boolean | undefined> {
  if (find('/run/reboot-required') !== undefined) return true;
  if (kernelHooks.some((hook) => find(hook) !== undefined)) return false;
  const ask = async (path: string, ...words: string[]): Promise<CommandEnd | undefined> => {
    const program = find(path);
    return program === undefined
      ? undefined
      : runHere(['env', 'LC_ALL=C', program, ...words], node);
  };
  const suse = await ask('/usr/bin/zypper', 'needs-rebooting');
  if (suse?.exitCode === 0 || suse?.exitCode === ZYPPER_REBOOT) return suse.exitCode !== 0;
  const rhel =
    (await ask('/usr/bin/needs-restarting', '-r')) ??
    (await ask('/usr/bin/dnf', 'needs-restarting', '-r'));
  if (rhel?.exitCode === 0) return false;
  // dnf also ends with 1 if it lacks the plugin.
  return rhel?.exitCode === 1 && /Reboot is required/.test(rhel.output) ? true : undefined;
}
