/** What the hosts record in any case, so that reading it does not disturb a trial. */
import { readFileSync } from 'node:fs';
import { labCgroup } from '../../lab/cgroup.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';

/** The processor time of all processes of a host since its boot. */
export function processorMs(lab: Lab, host: Host): number {
  if (host.state === 'off') return 0;
  const text = readFileSync(`${labCgroup(lab.name)}/${host.name}/cpu.stat`, 'utf8');
  return Number(/usage_usec (\d+)/.exec(text)?.[1]) / 1000;
}

/** The lines of all units of the hosts that are on. Each begins with its time in seconds. */
export async function journalSince(lab: Lab, sinceMs: number): Promise<readonly string[]> {
  const argv = ['journalctl', '--quiet', '--output=short-unix', `--since=@${sinceMs / 1000}`];
  const hosts = lab.hosts.filter(({ state }) => state === 'on');
  const texts = await Promise.all(hosts.map((host) => host.execOrThrow(argv)));
  return texts.flatMap((text) => text.match(/^\d.*/gm) ?? []);
}
