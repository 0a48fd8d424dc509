import { existsSync } from 'node:fs';
import type { ProgramEnd } from '../../../base/program-end.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { compareVersions } from '../../../model/rules/condition-holds.ts';
import { proxyEnvironment } from '../../../runtime/net/proxy-environment.ts';
import { programVersion } from '../../../runtime/program-version.ts';
import { linesOf } from '../../../runtime/resources/command.ts';
import { servicePath } from '../../../runtime/resources/service-command.ts';
import { runProgram } from '../../../runtime/run-program.ts';

export const podmanEnvironment: Readonly<Record<string, string>> = {
  PATH: servicePath,
  // podman finds the logins of registries there.
  HOME: '/root',
  // A timer of systemd would run the check of the image outside the gate. `--health-interval` counts only with `--health-cmd`.
  DISABLE_HC_SYSTEMD: 'true',
};

/** podman waits for a lock while another one writes an image. */
const commandMs = 60_000;

/** Runs a command of podman that starts no process in a container, so it needs no gate. */
export function podman(
  words: readonly string[],
  timeoutMs: number = commandMs,
  signal?: AbortSignal,
): Promise<ProgramEnd> {
  return runProgram(['podman', ...words], {
    // Only a download gets the proxy, because podman would pass it on to a container that it creates.
    env: { ...podmanEnvironment, ...(words[0] === 'pull' && proxyEnvironment()) },
    timeoutMs,
    ...(signal && { signal }),
  });
}

/** False if podman does not answer. */
export async function podmanIsAtLeast(major: number, minor: number): Promise<boolean> {
  const version = await programVersion('podman', '--version');
  return version !== undefined && compareVersions(version, `${major}.${minor}`) >= 0;
}

/** The error in the output of podman, without the warnings before it. */
export function podmanError(stderr: string): string | undefined {
  const lines = linesOf(stderr);
  return (lines.findLast((line) => line.startsWith('Error: ')) ?? lines.at(-1))?.replace(
    /^Error: /,
    '',
  );
}

/** The prefix keeps the cluster from replacing a container that an administrator has made. */
export function containerName(instance: InstanceId): string {
  return `holdfast-${instance.replace(/[^\w.-]/g, '__')}`;
}

/** With version 1, also beside version 2, podman does not keep a container in the control group of its caller. */
export function hasUnifiedGroups(): boolean {
  return existsSync('/sys/fs/cgroup/cgroup.controllers');
}

export const unifiedGroupsText = 'containers need control groups of version 2 only';
export const ownGroupsText = 'containers need control groups, and holdfast cannot make any';
