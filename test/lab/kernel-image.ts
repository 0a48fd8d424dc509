import { createHash } from 'node:crypto';
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runOrThrow } from './command.ts';
import { LabError } from './lab-error.ts';
import {
  cacheDirectory,
  type DebianRelease,
  type ImageOptions,
  machineImage,
  makeOnce,
} from './machine-image.ts';

const bootPackages: readonly string[] = [
  'linux-image-amd64',
  'udev',
  'kmod',
  'busybox-static',
  'apparmor',
  'e2fsprogs',
  'psmisc',
];

/** For replicated directories, on every release. */
const volumePackages: readonly string[] = ['drbd-utils', 'lvm2', 'mariadb-server', 'rsync'];

/** One image of a release serves all tests, because each further one takes minutes and gigabytes. */
const servicePackages: Partial<Record<DebianRelease, readonly string[]>> = {
  bookworm: ['postgresql-15', 'nfs-kernel-server', 'nfs-common', 'rpcbind'],
  trixie: ['podman', 'crun', 'netavark', 'aardvark-dns', 'catatonit'],
};

const bootModules: readonly string[] = ['virtio_pci', 'virtio_blk', 'virtio_net', 'crc32c', 'ext4'];

/** Runs with mounts of its own. Each lab copies the disk, so drivers of hardware that qemu lacks stay out. */
const makeDisk = `set -eu
mkdir "$1/layer" && mount -t tmpfs tmpfs "$1/layer" && cd "$1/layer" && mkdir upper work root
mount -t overlay overlay -o "lowerdir=$0,upperdir=upper,workdir=work" root
cd root/usr/lib/modules/*/kernel
rm -rf sound drivers/gpu drivers/media drivers/net/wireless drivers/net/ethernet drivers/usb drivers/iio drivers/staging
cd "$1"
mkfs.ext4 -q -E lazy_itable_init=0 -d layer/root root.raw 4G
umount layer/root layer && rmdir layer
`;

/** The files from which hosts with a kernel of their own boot. */
export function imageFiles(image: string): {
  readonly disk: string;
  readonly kernel: string;
  readonly initrd: string;
} {
  const disk = join(image, 'root.raw');
  const kernel = join(image, 'vmlinux');
  return { disk, kernel, initrd: join(image, 'initrd') };
}

/** The directory of `imageFiles`; made at its first use from a system of `machineImage`, and kept beside it. */
export async function kernelImage(
  say: (line: string) => void,
  { release, packages }: ImageOptions,
): Promise<string> {
  const all = [
    ...bootPackages,
    ...volumePackages,
    ...(servicePackages[release] ?? []),
    ...packages,
  ];
  const tree = await machineImage(say, { release, packages: all });
  const recipe = createHash('sha256').update(
    JSON.stringify([basename(tree), makeDisk, bootModules]),
  );
  const image = join(cacheDirectory(), `kernel-${release}-${recipe.digest('hex').slice(0, 8)}`);
  await makeOnce(image, say, async (fresh) => {
    mkdirSync(fresh);
    const [packed] = globSync('boot/vmlinuz-*', { cwd: tree });
    if (packed === undefined) throw new LabError(`${tree} has no kernel`);
    await unpackKernel(join(tree, packed), imageFiles(fresh).kernel);
    await makeInitrd(tree, packed.replace('boot/vmlinuz-', ''), imageFiles(fresh).initrd);
    await runOrThrow(['unshare', '--mount', '/bin/sh', '-c', makeDisk, tree, fresh]);
  });
  return image;
}

/** A kernel that unpacks itself takes seconds in the emulator. The offsets are those of Linux's x86 boot protocol. */
async function unpackKernel(packed: string, file: string): Promise<void> {
  const bytes = readFileSync(packed);
  const start = (bytes.readUInt8(0x1f1) + 1) * 512 + bytes.readUInt32LE(0x248);
  // The last four bytes are the unpacked size.
  const payload = bytes.subarray(start, start + bytes.readUInt32LE(0x24c) - 4);
  const isXz = payload.toString('latin1', 1, 5) === '7zXZ';
  const archive = `${file}.${isXz ? 'xz' : 'zst'}`;
  writeFileSync(archive, payload);
  await runOrThrow(isXz ? ['xz', '-d', archive] : ['zstd', '-d', '--rm', archive]);
}

/** It only loads the drivers of disk and network, and mounts the root. */
async function makeInitrd(tree: string, version: string, file: string): Promise<void> {
  const directory = `${file}.d`;
  for (const part of ['dev', 'root']) mkdirSync(join(directory, part), { recursive: true });
  copyFileSync(join(tree, 'bin/busybox'), join(directory, 'busybox'));
  const modprobe = ['modprobe', '--set-version', version, '--show-depends', '--all'];
  const needed = await runOrThrow(['chroot', tree, ...modprobe, ...bootModules]);
  const modules = new Set([...needed.matchAll(/^insmod (\S+)/gm)].map(([, path = '']) => path));
  const lines = ['#!/busybox sh', '/busybox mount -t devtmpfs dev /dev'];
  for (const module of modules) {
    const copy = join(directory, basename(module));
    copyFileSync(join(tree, module), copy);
    if (copy.endsWith('.xz')) await runOrThrow(['xz', '-d', copy]);
    lines.push(`/busybox insmod /${basename(module, '.xz')}`);
  }
  lines.push(
    '/busybox mount -t ext4 /dev/vda /root && /busybox umount /dev',
    'exec /busybox switch_root /root /sbin/init',
  );
  writeFileSync(join(directory, 'init'), `${lines.join('\n')}\n`, { mode: 0o755 });
  const pack = 'cd "$0" && find . | cpio --quiet --create --format=newc >"$1"';
  await runOrThrow(['/bin/sh', '-c', pack, directory, file]);
  rmSync(directory, { recursive: true });
}
