import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { runOrThrow } from './command.ts';
import type { Host } from './host.ts';
import { LabError } from './lab-error.ts';

const loopMajor = 7;

/** Gives a directory of a host a real file system of its own, which ends with the host. */
export async function mountLoopDisk(
  host: Host,
  directory: string,
  mkfsFlags: readonly string[] = [],
): Promise<void> {
  const name = `disk${directory.replaceAll('/', '-')}`;
  await host.execOrThrow(['truncate', '--size=32M', `/var/${name}`]);
  const image = host.diskPath(`/var/${name}`);
  await runOrThrow(['mkfs.ext4', '-q', '-e', 'continue', ...mkfsFlags, image]);
  const device = (await runOrThrow(['losetup', '--find', '--show', image])).trim();
  try {
    const script = `mknod /dev/${name} b ${loopMajor} ${device.replace('/dev/loop', '')}
      mkdir -p "$0" && mount /dev/${name} "$0" && rmdir "$0/lost+found"`;
    await host.execOrThrow(['sh', '-ec', script, directory]);
  } finally {
    // The kernel detaches it when the mount has ended.
    await runOrThrow(['losetup', '--detach', device]);
  }
}

/** Gives a directory of a booted machine an empty file system that survives power-offs for as long as this process runs. */
export async function mountLastingDisk(host: Host, directory: string, mb: number): Promise<void> {
  const id = randomUUID();
  const image = `${host.controlDirectory}/${id}`;
  await runOrThrow(['mkfs.ext4', '-q', '-m', '0', '-U', id, image, `${mb}M`]);
  const device = (await runOrThrow(['losetup', '--find', '--show', image])).trim();
  // The kernel detaches the device when its last user has closed it. Its number may then be reused, so the unit checks the UUID.
  openSync(device, 'r');
  await runOrThrow(['losetup', '--detach', device]);
  await host.writeFile(
    `/etc/systemd/system/disk-${id}.service`,
    `[Unit]
DefaultDependencies=no
Before=local-fs.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mknod /dev/${id} b ${loopMajor} ${device.replace('/dev/loop', '')}
ExecStart=sh -c 'blkid --probe /dev/${id} | grep -q UUID=.${id}'
ExecStart=mount /dev/${id} ${directory}
[Install]
WantedBy=sysinit.target
`,
  );
  await host.execOrThrow(['systemctl', 'enable', '--now', `disk-${id}`]);
}

/**
 * Makes all writes to such a file system wait, and returns what ends that. A process that waits cannot be killed, so the
 * returned function works without the host, and is also called when this process ends.
 */
export async function freezeLoopDisk(host: Host, directory: string): Promise<() => void> {
  const device = await host.execOrThrow(['findmnt', '-nro', 'MAJ:MIN', '--mountpoint', directory]);
  if (!device.startsWith(`${loopMajor}:`)) throw new LabError(`${directory} is no loop disk`);
  const descriptor = openSync(`/proc/${host.pid}/root${directory}`, 'r');
  const path = `/proc/${process.pid}/fd/${descriptor}`;
  const thaw = (): void => {
    if (!process.listeners('exit').includes(thaw)) return;
    process.off('exit', thaw);
    execFileSync('fsfreeze', ['--unfreeze', path]);
    closeSync(descriptor);
  };
  await runOrThrow(['fsfreeze', '--freeze', path]);
  process.on('exit', thaw);
  return thaw;
}
