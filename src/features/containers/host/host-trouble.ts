import { existsSync } from 'node:fs';
import type { Lack } from '../../../model/readiness/lacks.ts';
import type { Need } from '../../../model/readiness/needs.ts';
import { delegatedControllers, findControlGroupRoot } from '../../../runtime/gate/control-group.ts';
import { noControllerText } from '../model/limits.ts';
import { hasUnifiedGroups, ownGroupsText, podman, unifiedGroupsText } from './podman.ts';

/** Where Debian and Red Hat install the DNS servers of podman's two kinds of networks. */
const nameServers: readonly string[] = [
  ...['/usr/lib/podman/aardvark-dns', '/usr/libexec/podman/aardvark-dns'],
  ...['/usr/lib/cni/dnsname', '/usr/libexec/cni/dnsname'],
];
const askMs = 5000;
const ownGroupsFix = 'run holdfast as root, and mount /sys/fs/cgroup writable';

/** What this host lacks for a container. Without a clear answer of podman the image counts as present. */
export async function containerTrouble(
  { kind, what, mayPull }: Need,
  installHint: (name: string) => string,
): Promise<Omit<Lack, 'resources'> | undefined> {
  if (kind === 'container-dns') {
    if (nameServers.some((path) => existsSync(path))) return undefined;
    return { text: 'podman has no DNS server for its aliases', fix: installHint(what) };
  }
  if (!hasUnifiedGroups()) {
    return { text: unifiedGroupsText, fix: 'boot with systemd.unified_cgroup_hierarchy=1' };
  }
  const root = findControlGroupRoot(process.env);
  if (root === undefined) return { text: ownGroupsText, fix: ownGroupsFix };
  if (kind === 'controller') {
    if (delegatedControllers(root).includes(what)) return undefined;
    const fix = `enable ${what} for this host (/sys/fs/cgroup/cgroup.controllers) and run holdfast as its systemd service, or remove the limit`;
    return { text: noControllerText(what), fix };
  }
  if ((await podman(['image', 'exists', what], askMs)).exitCode !== 1) return undefined;
  const text =
    mayPull && !isLocal(what)
      ? `the image ${what} must be downloaded first`
      : `there is no image ${what}`;
  return { text, fix: imageFix(what) };
}

export function imageFix(image: string): string {
  return isLocal(image) ? `build or load ${image} with podman` : `podman pull ${image}`;
}

function isLocal(image: string): boolean {
  return image.startsWith('localhost/');
}
