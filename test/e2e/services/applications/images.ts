import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runOrThrow } from '../../../lab/command.ts';
import type { Host } from '../../../lab/host.ts';
import { cacheDirectory, machineImage, makeOnce } from '../../../lab/machine-image.ts';
import { installPodman } from '../podman.ts';

const packages: readonly string[] = [
  'postgresql',
  'mariadb-server',
  'redis-server',
  'adminer',
  'wordpress',
  'webdis',
  'apache2',
  'libapache2-mod-php',
  'php-pgsql',
  'php-mysql',
  'wordpress-theme-twentytwentythree',
];

const context = join(import.meta.dirname, 'image');

/** One layer has all programs. Arguments: the system, the context of the build, the new storage. */
const build = `set -eu
mount -t tmpfs tmpfs /run
podman="podman --root $3 --storage-driver overlay --events-backend none --cgroup-manager cgroupfs"
tar -C "$1" -c --exclude='./var/lib/mysql/*' --exclude='./var/lib/postgresql/*' --exclude=./usr/share/doc \\
  --exclude=./usr/share/man --exclude=./usr/share/locale --exclude='libLLVM*' --exclude='./dev/*' . >"$3.tar"
$podman import --quiet "$3.tar" localhost/debian
rm "$3.tar"
for image in postgres:15 mariadb:10.11 redis:7.0 wordpress:6.1 adminer:4.8 webdis:0.1; do
  $podman build --quiet --pull=never --network=none --target "\${image%:*}" --tag "localhost/$image" "$2"
done
`;

/** A storage of podman with the images of the applications. It is made once, outside the project. */
export async function applicationImages(): Promise<string> {
  const system = await machineImage(console.error, { release: 'bookworm', packages });
  const files = ['Containerfile', 'entrypoint'].map((name) =>
    readFileSync(join(context, name), 'utf8'),
  );
  const recipe = createHash('sha256').update(JSON.stringify([basename(system), build, files]));
  const storage = join(cacheDirectory(), `applications-${recipe.digest('hex').slice(0, 8)}`);
  await makeOnce(storage, console.error, async (fresh) => {
    const argv = ['unshare', '--mount', 'sh', '-c', build, 'sh', system, context, fresh];
    await runOrThrow(argv, { timeoutMs: 600_000 });
  });
  return storage;
}

/**
 * Gives a host podman with these images. Its own storage is in `/run/lab`, which is the only directory of a host that
 * survives a power-off and is no overlay: with the driver vfs each start would copy a whole image.
 */
export async function installImages(host: Host, storage: string): Promise<void> {
  await installPodman(host);
  const settings = `[storage]
driver = "overlay"
runroot = "/run/containers/storage"
graphroot = "/run/lab/containers"
[storage.options]
additionalimagestores = ["/run/lab/images"]
`;
  await host.writeFile('/etc/containers/storage.conf', settings);
  // A host does not see the cache if that is in a private home directory.
  const link =
    'cp --archive --link "$1" "$2" || cp --archive --force --no-target-directory "$1" "$2"';
  await runOrThrow(['sh', '-c', link, 'sh', storage, join(host.controlDirectory, 'images')]);
}
