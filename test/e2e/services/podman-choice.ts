import type { Host } from '../../lab/host.ts';
import { type DebianRelease, machineImage } from '../../lab/machine-image.ts';

export interface PodmanChoice {
  readonly release: DebianRelease;
  readonly runtime: 'crun' | 'runc';
}

const choices: Readonly<Record<string, PodmanChoice>> = {
  bookworm: { release: 'bookworm', runtime: 'runc' },
  trixie: { release: 'trixie', runtime: 'crun' },
  'trixie-runc': { release: 'trixie', runtime: 'runc' },
};

/** podman with its helpers, for the image of a machine. */
export const podmanPackages: readonly string[] = [
  'podman',
  'crun',
  'runc',
  'netavark',
  'aardvark-dns',
  'catatonit',
  'iptables',
  'conntrack',
  'busybox-static',
];

/** The podman that tests of containers use: `HOLDFAST_PODMAN`. */
export function podmanChoice(usual: DebianRelease = 'bookworm'): PodmanChoice {
  const { HOLDFAST_PODMAN: name = usual } = process.env;
  const choice = choices[name];
  if (choice !== undefined) return choice;
  throw new Error(`HOLDFAST_PODMAN must be one of ${Object.keys(choices).join(', ')}`);
}

/**
 * A host of namespaces has the programs of this machine. For Debian 13 it gets `/usr` of that release laid over its own, also
 * after a power-off.
 */
export async function mountChosenPodman(host: Host): Promise<void> {
  const { release } = podmanChoice();
  if (release === 'bookworm') return;
  const image = await machineImage(console.error, { release, packages: podmanPackages });
  const mount = `mount -n -t overlay overlay -o lowerdir=${image}/usr:/usr /usr\n`;
  await host.writeFile('/etc/lab-mounts', mount);
  await host.execOrThrow(['sh', '/etc/lab-mounts']);
}
