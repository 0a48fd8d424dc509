import type { Host } from '../../lab/host.ts';
import { mountChosenPodman, podmanChoice } from './podman-choice.ts';

/** The name of the image of `examples/container`. */
export const exampleImage = 'docker.io/library/nginx:1.27';

/**
 * Settings that only the lab needs. Its disks are overlays, on which podman cannot make others. Where the machine lacks
 * CAP_SYS_RESOURCE, neither podman's default limits nor the crun of Debian 12 work: it raises the limit of locked memory.
 */
const settings = (driver: string): string => `set -eu
printf '[storage]\\ndriver = "${driver}"\\nrunroot = "/run/containers/storage"\\ngraphroot = "/var/lib/containers/storage"\\n' \\
  >/etc/containers/storage.conf
printf '[containers]\\ndefault_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]\\n[engine]\\nruntime = "${podmanChoice().runtime}"\\n[network]\\nnetwork_backend = "netavark"\\n' \\
  >/etc/containers/containers.conf
rm -f /etc/cni/net.d/87-podman-bridge.conflist
`;

/** Like nginx's image: a web server with its own stop signal. It ignores SIGTERM, as process 1 does by default. */
const makeImage = `
root=$(mktemp -d); chmod 755 "$root"
mkdir -p "$root/bin" "$root/tmp" "$root/usr/share/nginx/html"
cp /bin/busybox "$root/bin"
for name in sh cat httpd sleep test wget; do ln -s busybox "$root/bin/$name"; done
printf '%s\\n' '#!/bin/sh' 'trap "echo stopping; exit" USR1' 'echo "serving on $HOLDFAST_NODE"' \\
  'httpd -f -p "\${PORT:-80}" -h /usr/share/nginx/html &' 'wait' >"$root/bin/serve"
chmod 755 "$root/bin/serve"
tar -C "$root" -c . | podman import --quiet --change 'CMD ["/bin/serve"]' --change STOPSIGNAL=SIGUSR1 - ${exampleImage}
mkdir -p /var/www/site
hostname >/var/www/site/index.html
`;

/**
 * Prepares podman on a host of the lab, with the image and the pages of the example.
 * @param isInMemory images in memory, where podman has its usual driver; they are lost at a power-off
 */
export async function installPodman(host: Host, isInMemory: boolean = false): Promise<void> {
  await mountChosenPodman(host);
  const mount = 'mkdir -p /var/lib/containers; mount -t tmpfs tmpfs /var/lib/containers';
  const storage = isInMemory ? `${settings('overlay')}${mount}` : settings('vfs');
  await host.execOrThrow(['sh', '-c', `${storage}${makeImage}`], { timeoutMs: 120_000 });
}

/** The programs that run in containers of a host, and conmon. Each call of podman runs `conmon --version`. */
export async function containerProcesses(host: Host): Promise<readonly string[]> {
  const { stdout } = await host.exec(['ps', '-e', '-o', 'stat=,comm=,args=']);
  const names = stdout
    .split('\n')
    .flatMap((line) => /^[^Z]\S* +(conmon|serve|httpd) (?!.*--version)/.exec(line)?.[1] ?? []);
  return [...new Set(names)].toSorted();
}

/** Everything on a host that still belongs to a container with port 80. */
export async function containerRemains(host: Host): Promise<string> {
  const script = `podman ps --all --format '{{.Names}}'; ls /run/netns 2>/dev/null; ss -Hltn 'sport = :80'
    iptables -t nat -S | grep -e '--dport 80 '; nft list table inet netavark 2>/dev/null | sed -n 's/.* dport 80 /--dport 80 /p'; true`;
  return await host.execOrThrow(['sh', '-c', script]);
}

export async function killContainer(host: Host): Promise<void> {
  await host.execOrThrow(['pkill', '-KILL', '-x', 'serve']);
}

/** The image of the example in the registry of `serveImage`. */
export const servedImage = '127.0.0.1:5000/nginx:1.27';

/** A registry that only reads is a web server with these files. */
const makeRegistry = `set -eu
printf '[[registry]]\\nlocation = "127.0.0.1:5000"\\ninsecure = true\\n' >/etc/containers/registries.conf.d/lab.conf
mkdir -p /var/registry/v2/nginx/blobs /var/registry/v2/nginx/manifests; cd /var/registry/v2
podman save --quiet --format docker-dir --output ../saved ${exampleImage}
echo '{}' >index.html
mv ../saved/manifest.json nginx/manifests/1.27
for file in ../saved/*; do mv "$file" "nginx/blobs/sha256:\${file##*/}"; done
echo '.27:application/vnd.docker.distribution.manifest.v2+json' >../httpd.conf
`;

/** Starts a registry on the loopback address of a host with `installPodman`. */
export async function serveImage(host: Host): Promise<void> {
  await host.execOrThrow(['sh', '-c', makeRegistry], { timeoutMs: 120_000 });
  const places = ['-p', '127.0.0.1:5000', '-h', '/var/registry', '-c', '/var/registry/httpd.conf'];
  await host.startUnit({ name: 'registry', argv: ['busybox', 'httpd', '-f', ...places] });
}
