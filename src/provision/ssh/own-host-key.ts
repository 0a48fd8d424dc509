import { lookup } from 'node:dns/promises';
import { readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type { HostKey } from './known-hosts.ts';

/**
 * Whether a host is this machine, and shows a key of this machine's sshd. The key alone is not enough, because clones of
 * one image may share it.
 */
export async function isOwnHostKey(
  host: string,
  { type, base64 }: HostKey,
  directory = '/etc/ssh',
): Promise<boolean> {
  try {
    const isOwnKey = readdirSync(directory)
      .filter((name) => /^ssh_host_\w+_key\.pub$/.test(name))
      .map((name) => readFileSync(join(directory, name), 'utf8').trim().split(' '))
      .some((words) => words[0] === type && words[1] === base64);
    if (!isOwnKey) return false;
    const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    // Debian gives the host's name the address 127.0.1.1, which no device lists.
    return (await lookup(host, { all: true })).every(
      ({ address }) => address.startsWith('127.') || own.some((it) => it.address === address),
    );
  } catch {
    return false; // This machine has no sshd, or the name has no address.
  }
}
