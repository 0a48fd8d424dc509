import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { dnf, zypper } from '../../src/model/package-manager/rpm.ts';
import { packageOf } from '../../src/model/readiness/packages.ts';

/** Each package that holdfast proposes for a program is here, or has another name in `rpm.ts`. */
const sameName = [
  ...['caddy', 'dnsmasq', 'haproxy', 'memcached', 'mosquitto', 'nftables', 'nginx', 'podman'],
  ...['drbd-utils', 'postfix', 'psmisc', 'rsync', 'samba', 'squid', 'unbound'],
];

const table = new URL('../../src/model/readiness/packages.ts', import.meta.url);
const programs = [...readFileSync(table, 'utf8').matchAll(/^ {2}'?([\w.-]+)'?: '/gm)];
const proposed = new Set(programs.flatMap(([, program = '']) => packageOf(program) ?? []));

test.each([
  { manager: dnf, same: ['mariadb-server'] },
  { manager: zypper, same: ['apache2', 'nfs-kernel-server'] },
])('$manager.name has a name for the package of each program', ({ manager, same }) => {
  const unchanged = [...proposed].filter((name) => manager.nameOf(name) === name);
  expect(unchanged.toSorted()).toEqual([...sameName, ...same].toSorted());
});

test.each([dnf, zypper])('$name is asked for BIRD and conntrackd by their names', (manager) => {
  const packages = ['bird', 'conntrackd'].flatMap((program) => packageOf(program) ?? []);
  expect(manager.hint(...packages)).toBe(`${manager.name} install bird conntrack-tools`);
});
