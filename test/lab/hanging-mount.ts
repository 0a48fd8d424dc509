import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, read, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import type { Host } from './host.ts';

/**
 * Makes a directory of a host hang, like NFS without its server: mounts a FUSE file system there that no server answers.
 * Needs root. The returned function ends all waits with an error, and removes the mount.
 */
export async function hangMount(host: Host, directory: string): Promise<() => Promise<void>> {
  return (await mountFuse(host, directory)).release;
}

/**
 * The same, but the server takes the first request, so that its process cannot even be killed (state D). `access` must make
 * a process touch the directory. The host cannot end before the release.
 */
export async function holdProcess(
  host: Host,
  directory: string,
  access: () => Promise<unknown>,
): Promise<() => Promise<void>> {
  const { device, release } = await mountFuse(host, directory);
  const request = Buffer.alloc(1 << 20);
  const take = () => promisify(read)(device, request, 0, request.length, null);
  await take();
  // The answer to FUSE_INIT, as in the kernel's fuse.h: length, number of the request, version 7.31.
  const answer = Buffer.alloc(80);
  answer.writeUInt32LE(answer.length, 0);
  request.copy(answer, 8, 8, 16);
  answer.writeUInt32LE(7, 16);
  answer.writeUInt32LE(31, 20);
  writeSync(device, answer);
  await Promise.all([take(), access()]);
  return release;
}

async function mountFuse(
  host: Host,
  directory: string,
): Promise<{ readonly device: number; readonly release: () => Promise<void> }> {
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
  if (code === 0) return { device, release };
  await release();
  throw new Error(`${directory} cannot be mounted on ${host.name}`);
}
