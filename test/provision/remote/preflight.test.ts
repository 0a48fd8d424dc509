import { describe, expect, test } from 'vitest';
import { faultText } from '../../../src/provision/remote/fault.ts';
import type { HostFacts } from '../../../src/provision/remote/host-facts.ts';
import { planInstallation } from '../../../src/provision/remote/installation-plan.ts';
import { preflight, type SurveyedHost } from '../../../src/provision/remote/preflight.ts';
import { reachesOf, reachFaults } from '../../../src/provision/remote/reach-probe.ts';
import { someDeb, sound } from './facts.ts';

const question = {
  port: 7400,
  cluster: 'demo',
  planFor: (facts: HostFacts) => planInstallation(facts, someDeb, 'none'),
} as const;

function faultsOf(...hosts: readonly SurveyedHost[]): readonly string[] {
  return preflight(hosts, question).map(faultText);
}

/** The faults of the second of three hosts with this trouble. */
function withTrouble(more: Partial<HostFacts>): readonly string[] {
  return faultsOf(sound(1), sound(2, more), sound(3));
}

describe('what speaks against a server', () => {
  test('is nothing where all is well', () => {
    expect(faultsOf(sound(1), sound(2), sound(3))).toEqual([]);
  });

  test('a first server with one path is told how to use its other networks', () => {
    const alone = { ...sound(1), links: sound(1).links.slice(0, 1) };
    expect(faultsOf(alone).join()).toMatch(/--link 10.0.0.0\/24 --link 10.0.1.0\/24$/);
    const poor = { ...alone.facts, addresses: alone.facts.addresses.slice(0, 1) };
    expect(faultsOf({ ...alone, facts: poor }).join()).toContain('add a second network card');
  });

  test.each<[string, Partial<HostFacts>, RegExp]>([
    [
      'another distribution',
      { distribution: { id: 'fedora', like: 'rhel', version: '40' } },
      /^host2: runs fedora 40, which cannot install the deb; fix: take the rpm/,
    ],
    [
      'a distribution without a package',
      { distribution: { id: 'arch', like: '', version: '' } },
      /fix: use the tarball/,
    ],
    [
      'an old Debian',
      { distribution: { id: 'debian', like: '', version: '10' } },
      /Debian 10, which is too old/,
    ],
    [
      'a kernel without a freezer',
      { unprotected: ['freezer'] },
      /^host2: warning: .* a network cut stops services/,
    ],
    [
      'another architecture than that of the package',
      { architecture: 'arm64' },
      /is arm64, and the package is for amd64/,
    ],
    ['another init', { systemd: undefined }, /was not booted by systemd/],
    [
      'a name that means something else',
      { names: { host1: '10.0.0.1', host3: '192.0.2.9' } },
      /resolves the name host3 to 192\.0\.2\.9/,
    ],
    ['the port in use', { portOwners: ['nginx'] }, /port 7400 is in use by nginx/],
    [
      'another MTU',
      { mtus: { eth0: 1400, eth1: 1500 } },
      /eth0 \(net0\) has MTU 1400, and host1 has 1500; fix: ip link set eth0 mtu 1500/,
    ],
    ['a cable that is out', { dark: ['eth1'] }, /eth1 \(net1, 10\.0\.1\.2\) is down/],
    ['a full disk', { freeMb: { '/usr': 5000, '/var/lib': 3 } }, /\/var\/lib has 3 MB left/],
    ['a disk that cannot be written', { readOnly: ['/usr'] }, /\/usr cannot be written/],
    [
      'another cluster manager',
      { otherStacks: ['pacemaker'] },
      /pacemaker is running; fix: holdfast adopt pacemaker .*; or systemctl disable --now pacemaker/,
    ],
    [
      'what is left of a node',
      { hasOldLog: true },
      /has the log of a former node; fix: on host2: .*mv .*\/var\/lib\/holdfast/,
    ],
    [
      'another cluster',
      { member: { cluster: 'old', clusterId: 'x', node: 'host2' } },
      /is node host2 of cluster old/,
    ],
    ['an interrupted installation', { isDpkgBroken: true }, /fix: dpkg --configure -a/],
    [
      'a missing program',
      { missing: ['systemd:nginx'] },
      /lacks systemd:nginx.*; fix: apt-get install nginx/,
    ],
    ['no watchdog', { watchdogs: [] }, /^host2: warning: has no watchdog/],
  ])('%s', (_, more, expected) => {
    const faults = withTrouble(more);
    expect(faults).toHaveLength(1);
    expect(faults[0]).toMatch(expected);
  });

  test('services that write no shared data need no watchdog, and missing packages are installed on request', () => {
    const host = sound(2);
    const facts = {
      ...host.facts,
      watchdogs: [],
      missing: ['systemd:nginx', 'systemd:nginx.service'],
    };
    const bare = { ...host, facts };
    const planFor = (about: HostFacts) => planInstallation(about, someDeb, 'all');
    const asked = { ...question, planFor, isStateless: true };
    expect(preflight([sound(1), bare], asked)).toEqual([]);
    expect(planFor(facts).services).toEqual(['nginx']);
  });

  test('a clock is held against the others, not against this machine', () => {
    const late = { ...sound(2), clock: { aheadMs: -90_000, toleranceMs: 10 } };
    expect(faultsOf(sound(1), late, sound(3))).toEqual([
      expect.stringMatching(/^host2: its clock is 90 s behind that of host1; fix: timedatectl/),
    ]);
    const all = [1, 2, 3].map((n) => ({
      ...sound(n),
      clock: { aheadMs: 3_600_000, toleranceMs: 10 },
    }));
    expect(faultsOf(...all)).toEqual([]);
  });

  test('one machine under two names is told once', () => {
    const twin = { ...sound(2, { bootId: 'boot 1' }), host: 'twin' };
    expect(faultsOf(sound(1), twin)).toContain(
      'twin: is the same machine as host1; fix: name each machine once',
    );
  });

  test('a node of this very cluster may have the port, and is no leftover', () => {
    const member = (n: number) => ({ cluster: 'demo', clusterId: 'x', node: `host${n}` });
    const hosts = [1, 2].map((n) =>
      sound(n, { member: member(n), portOwners: ['node'], installed: '1', isActive: true }),
    );
    expect(faultsOf(...hosts, sound(3))).toEqual([]);
  });

  test('an equal name does not make it the same cluster', () => {
    const member = (n: number) => ({ cluster: 'demo', clusterId: `id${n}`, node: `host${n}` });
    expect(faultsOf(sound(1, { member: member(1) }), sound(2, { member: member(2) }))).toEqual([
      expect.stringContaining('host2: is node host2 of another cluster with the same name, demo'),
    ]);
  });

  test('all of it is told simultaneously', () => {
    const faults = withTrouble({
      systemd: 200,
      readOnly: ['/usr'],
      portOwners: ['x'],
      hasOldLog: true,
    });
    expect(faults).toHaveLength(4);
  });
});

describe('ways between servers', () => {
  const hosts = [sound(1), sound(2)];
  const reaches = reachesOf(hosts);

  test('are tried in both directions on every path, but not to the port of a node', () => {
    expect(reaches.map(({ from, to, link }) => `${from} ${to} ${link}`)).toEqual([
      'host1 host2 net0',
      'host1 host2 net1',
      'host2 host1 net0',
      'host2 host1 net1',
    ]);
    expect(reachesOf([sound(1), sound(2, { portOwners: ['node'] })])).toEqual([]);
  });

  test.each([
    [
      { udp: false, large: false, tcp: false },
      /does not reach host2 on net0 \(10\.0\.0\.2 port 7400\)/,
    ],
    [{ udp: false, large: false, tcp: true }, /does not reach UDP port 7400/],
    [
      { udp: true, large: true, tcp: false },
      /does not reach TCP port 7400 .*tcp dport 7400 accept, on host2/,
    ],
    [
      { udp: true, large: false, tcp: true },
      /packets of 1500 bytes \(its MTU\) do not reach host2/,
    ],
  ])('that do not work are faults: %j', (result, expected) => {
    const results = new Map(reaches.slice(0, 1).map((reach) => [reach, result]));
    const faults = reachFaults(reaches, results).map(faultText);
    expect(faults).toHaveLength(1);
    expect(faults[0]).toMatch(expected);
  });

  test('names the packages of the distribution for missing agents', () => {
    const missing = ['ocf:heartbeat:nginx'];
    const installed = someDeb.version;
    const ubuntu = (version: string) => ({ id: 'ubuntu', like: 'debian', version });
    expect(withTrouble({ missing, installed })[0]).toMatch(
      /apt-get install resource-agents, or --install$/,
    );
    expect(withTrouble({ missing, installed, distribution: ubuntu('22.04') })[0]).toMatch(
      /apt-get install resource-agents, or --install$/,
    );
    expect(withTrouble({ missing, installed, distribution: ubuntu('24.04') })[0]).toMatch(
      /apt-get install resource-agents-base resource-agents-extra, or --install$/,
    );
  });
});
