import type { HostFacts } from '../../../src/provision/remote/host-facts.ts';
import type { PackageFile } from '../../../src/provision/remote/package-file.ts';
import type { SurveyedHost } from '../../../src/provision/remote/preflight.ts';

export const someDeb: PackageFile = {
  kind: 'deb',
  file: '/x.deb',
  version: '1',
  architecture: 'amd64',
  sha256: '',
};

/** A server on which nothing is wrong: number `n` of its kind. */
export function soundFacts(n: number, more: Partial<HostFacts> = {}): HostFacts {
  return {
    hostname: `host${n}`,
    bootId: `boot ${n}`,
    distribution: { id: 'debian', like: '', version: '12' },
    architecture: 'amd64',
    systemd: 252,
    addresses: [
      { device: 'eth0', address: `10.0.0.${n}`, prefix: 24 },
      { device: 'eth1', address: `10.0.1.${n}`, prefix: 24 },
    ],
    mtus: { eth0: 1500, eth1: 1500 },
    dark: [],
    names: { host1: '10.0.0.1', host2: '10.0.0.2', host3: '10.0.0.3' },
    portOwners: [],
    watchdogs: ['/dev/watchdog0'],
    freeMb: { '/usr': 5000, '/var/lib': 5000 },
    readOnly: [],
    unprotected: [],
    member: undefined,
    hasOldLog: false,
    otherStacks: [],
    installed: undefined,
    isActive: false,
    isDpkgBroken: false,
    missing: [],
    ...more,
  };
}

export function sound(n: number, more: Partial<HostFacts> = {}): SurveyedHost {
  return {
    host: `host${n}`,
    node: `host${n}`,
    facts: soundFacts(n, more),
    clock: { aheadMs: 20 * n, toleranceMs: 10 },
    links: [
      { link: 'net0', host: `10.0.0.${n}`, port: 7400 },
      { link: 'net1', host: `10.0.1.${n}`, port: 7400 },
    ],
  };
}
