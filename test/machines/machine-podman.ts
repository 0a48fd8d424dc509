import { podmanPackages } from '../e2e/services/podman-choice.ts';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import type { DebianRelease } from '../lab/machine-image.ts';

/** The crun of Debian 12 fails where it may not raise the limit of locked memory, as in many containers. */
export const podmanOf: Readonly<Record<DebianRelease, readonly string[]>> = {
  bullseye: [],
  bookworm: ['podman', 'runc', 'busybox-static'],
  trixie: podmanPackages,
  sid: podmanPackages,
};

/**
 * Lines of sh(1) with settings for the lab: its disks are overlays, on which podman cannot make others, and its machines may
 * lack the controller `pids` and may not write to /proc/sys.
 */
export const podmanSettings: string = `printf '[storage]\\ndriver = "vfs"\\nrunroot = "/run/containers/storage"\\ngraphroot = "/var/lib/containers/storage"\\n' \\
  >/etc/containers/storage.conf
printf '[containers]\\npids_limit = 0\\ndefault_sysctls = []\\n' >/etc/containers/containers.conf`;

/** An empty image. With the volume `/usr:/usr:ro` it has the programs of its host. */
export const hostImage = 'localhost/host';

export async function makeHostImage(host: Host): Promise<void> {
  await script(
    host,
    `${podmanSettings}
    mkdir /srv/host-image; cd /srv/host-image; ln -s usr/bin usr/lib usr/lib64 .
    tar -c . | podman import - ${hostImage}`,
  );
}
