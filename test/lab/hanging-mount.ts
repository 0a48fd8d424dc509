import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import type { Host } from './host.ts';

/**
 * Makes a directory of a host hang, like NFS without its server: mounts a FUSE file system there that no server answers.
 * Needs root. The returned function ends all waits with an error, and removes the mount.
 */
export async function hangMount(host: Host, directory: string): Promise<() => Promise<void>> {
  const options = 'fd=3,rootmode=40000,user_id=0,group_id=0,allow_other';
  const argv = ['-t', String(host.pid), '-m', 'mount', '-n', '-i', '-t', 'fuse', '-o', options];
  // A host has no such device.
  const device = openSync('/dev/fuse', 'r+');
  const mount = spawn('nsenter', [...argv, 'share', directory], {
    stdio: ['ignore', 'inherit', 'inherit', device],
  });
  const [code] = await once(mount, 'exit');
  let isReleased = false;
  const release = async (): Promise<void> => {
    if (isReleased) return;
    isReleased = true;
    closeSync(device);
    await host.exec(['umount', '-n', '-l', '-c', directory]);
  };
  if (code === 0) return release;
  await release();
  throw new Error(`${directory} cannot be mounted on ${host.name}`);
}
