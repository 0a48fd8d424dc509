// The IPv6 routers of docs/guides/gateways.md in the lab.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { projectRoot } from '../../lab/project.ts';
import type { Unit } from '../../lab/unit.ts';

const page = readFileSync(join(projectRoot, 'docs/guides/gateways.md'), 'utf8');

function blockWith(word: string): string {
  const blocks = [...page.matchAll(/^```\w+\n([^`]*)^```/gm)].map(([, text = '']) => text);
  const found = blocks.find((text) => text.includes(word));
  if (found === undefined) throw new Error(`docs/guides/gateways.md has no block with ${word}`);
  return found;
}

/** `stem` and the number of a path are the name of the device that has the address. */
export const routerKinds = [
  { kind: 'with the MAC addresses of the nodes', stem: 'net' },
  { kind: 'with virtual MACs', stem: 'gw' },
] as const;

/** `office` is on the path 0, and `guests` on the path 1. */
export function routersConfig(stem: string): string {
  const mac = stem === 'net' ? '' : `, mac: virtual, mac-device: ${stem}$1`;
  return `options: { loss-limit: 0 }\n${blockWith('cluster: routers').replaceAll(/eth(\d)/g, `net$1${mac}`)}`;
}

/** Starts radvd for these devices, and returns its unit. */
export async function startRadvd(host: Host, devices: readonly string[]): Promise<Unit> {
  const blocks = devices.map((device, path) =>
    blockWith('AdvSendAdvert').replace('eth0', device).replace('2001:db8:1:', `fd77:0:0:${path}:`),
  );
  await host.writeFile('/etc/radvd.conf', blocks.join(''));
  const [forwarding] = /net\.ipv6\.\S+forwarding=1/.exec(page) ?? [];
  const script = `sysctl -qw ${forwarding}; exec radvd --nodaemon --logmethod stderr`;
  const unit = { name: 'radvd', argv: ['sh', '-ec', script] };
  await host.startUnit(unit);
  return unit;
}

/** The default routes that the client has from router advertisements: `fe80::1 dev net0`. */
export async function advertisedRoutes(lab: Lab): Promise<readonly string[]> {
  const { stdout } = await lab.execOutside(['ip', '-6', 'route', 'show', 'default', 'proto', 'ra']);
  return (stdout.match(/fe80\S+ dev \S+/g) ?? []).toSorted();
}
