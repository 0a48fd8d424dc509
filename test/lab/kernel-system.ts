import { copyFileSync, mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from './command.ts';
import { imageFiles } from './kernel-image.ts';
import type { KernelDisk, KernelPlan } from './kernel-plan.ts';
import { apart } from './machine-image.ts';
import { labFile } from './project.ts';
import { sshKeyFile } from './ssh.ts';
import { hostsFile, type LabPlan } from './topology.ts';

const install = `set -eu
mount -o loop "$0" "$1/root"
cp -R "$1/lab" "$1/root/lab"
mount -t proc proc "$1/root/proc"
mount -t tmpfs tmpfs "$1/root/dev"
mknod -m 0666 "$1/root/dev/null" c 1 3
chroot "$1/root" /bin/sh /lab/setup.sh
umount -R "$1/root"
`;

/** What all hosts of a lab with kernels have in common, in its directory. */
export function systemFiles(labDirectory: string): {
  /** The disk of each host is a layer over it. */
  readonly disk: string;
  readonly slowClock: string;
  /** Contains the frequency of this machine's time stamp counter in kHz. */
  readonly frequency: string;
} {
  return {
    disk: join(labDirectory, 'system.raw'),
    slowClock: join(labDirectory, 'slow-clock.so'),
    frequency: join(labDirectory, 'frequency'),
  };
}

/** The file of an extra disk, as one host has it. */
export function diskFile(labDirectory: string, host: string, disk: KernelDisk): string {
  const directory = disk.shared === true ? labDirectory : join(labDirectory, 'hosts', host);
  return join(directory, `disk-${disk.name}.raw`);
}

/** Makes `systemFiles` and the extra disks. The package is installed here, because that takes a minute in the emulator. */
export async function makeKernelSystem(
  labDirectory: string,
  options: {
    readonly plan: LabPlan;
    readonly kernels: KernelPlan;
    readonly image: string;
    readonly deb: string | undefined;
  },
): Promise<void> {
  const { plan, kernels, image, deb } = options;
  const scratch = join(labDirectory, 'setup');
  const given = join(scratch, 'lab');
  for (const path of [given, join(scratch, 'root')]) mkdirSync(path, { recursive: true });
  writeFileSync(join(given, 'hosts'), hostsFile(plan));
  copyFileSync(labFile('kernel-setup.sh'), join(given, 'setup.sh'));
  copyFileSync(`${sshKeyFile(labDirectory)}.pub`, join(given, 'key.pub'));
  if (deb !== undefined) copyFileSync(deb, join(given, 'holdfast.deb'));
  await runOrThrow(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', join(given, 'host-key')]);
  const { disk } = systemFiles(labDirectory);
  await runOrThrow(['cp', '--reflink=auto', imageFiles(image).disk, disk]);
  await runOrThrow([...apart, '/bin/sh', '-c', install, disk, scratch], { env: { LC_ALL: 'C' } });
  if (!kernels.kvm) await makeClock(labDirectory, scratch, kernels.slow);
  rmSync(scratch, { recursive: true });
  for (const host of plan.hosts) {
    mkdirSync(join(labDirectory, 'hosts', host), { recursive: true });
    for (const extra of kernels.disks) {
      const file = diskFile(labDirectory, host, extra);
      writeFileSync(file, '');
      truncateSync(file, extra.sizeMb * 1024 * 1024);
    }
  }
}

async function makeClock(labDirectory: string, scratch: string, slow: number): Promise<void> {
  const { slowClock, frequency } = systemFiles(labDirectory);
  const compile = ['gcc', '-O2', '-U_FORTIFY_SOURCE', labFile('slow-clock.c'), '-o'];
  await runOrThrow([...compile, slowClock, '-shared', '-fPIC', `-DSLOW=${slow}`]);
  await runOrThrow([...compile, join(scratch, 'measure')]);
  writeFileSync(frequency, await runOrThrow([join(scratch, 'measure')]));
}
