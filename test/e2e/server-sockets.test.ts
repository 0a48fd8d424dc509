/** Debian's servers with the common first mistakes behind a floating address. */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { follow } from '../remedies/follow.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const config = `cluster: lab
options: { loss-limit: 0 }
resources:
  names-ip: { agent: address, with: { ip: 10.77.0.100/24 } }
  dnsmasq: { agent: process, with: { command: "dnsmasq -k -C /etc/lab-dnsmasq.conf" } }
  resolver-ip: { agent: address, with: { ip: 10.77.0.101/24 } }
  unbound: { agent: process, with: { command: "unbound -d -c /etc/lab-unbound.conf" } }
  relay-ip: { agent: address, with: { ip: 10.77.0.103/24 } }
  relay: { agent: process, with: { command: "dnsmasq -k -C /etc/lab-relay.conf" } }
  cache-ip: { agent: address, with: { ip: 10.77.0.102/24 } }
  cache: { agent: process, with: { command: "dnsmasq -k -C /etc/lab-cache.conf" } }
groups:
  names: { members: [names-ip, dnsmasq], overlap: allowed, warm-standby: true }
  resolver: { members: [resolver-ip, unbound] }
  relays: { members: [relay-ip, relay], warm-standby: true }
  local: { members: [cache-ip, cache] }
`;

const dnsmasq = (...lines: readonly string[]): string =>
  ['no-resolv', 'no-hosts', 'pid-file=', 'user=root', 'log-facility=-', ...lines, ''].join('\n');

const unbound = (line: string): string => `server:
  ${line}
  do-ip6: no
  access-control: 10.77.0.0/24 allow
  local-zone: "." static
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
`;

let cluster: TestCluster;

beforeAll(async () => {
  const prepare = async (host: Host): Promise<void> => {
    await host.writeFile('/etc/lab-dnsmasq.conf', dnsmasq('port=5353', 'bind-interfaces'));
    await host.writeFile('/etc/lab-relay.conf', dnsmasq('port=5355'));
    await host.writeFile(
      '/etc/lab-cache.conf',
      dnsmasq('port=5354', 'bind-interfaces', 'listen-address=127.0.0.1'),
    );
    await host.writeFile('/etc/lab-unbound.conf', unbound('interface: 0.0.0.0'));
  };
  cluster = await TestCluster.up({
    name: `socks-${process.pid % 100_000}`,
    hosts: 2,
    config,
    prepare,
  });
});
afterAll(() => cluster?.down());

function warnings(status: StatusReport): readonly string[] {
  return problemsOf(status).flatMap(({ code, text }) => (code === 'port-fails' ? text : []));
}

async function writeEverywhere(path: string, text: string): Promise<void> {
  await Promise.all(cluster.hosts.map((host) => host.writeFile(path, text)));
}

it('status reports a server that listens only at loopback, until it is repaired', async () => {
  const warning = 'does not listen at 10.77.0.102, only at 127.0.0.1:5354 (TCP, UDP)';
  await cluster.until('the warning', (status) => warnings(status).join().includes(warning));
  await follow(await cluster.activeHost('cache'), {
    code: 'port-fails',
    first: () => writeEverywhere('/etc/lab-cache.conf', dnsmasq('port=5354')),
    proposes: 'holdfast resource restart cache',
  });
});

it('status reports a dnsmasq that has started before its address came, until it is repaired', async () => {
  const first = await cluster.activeHost('names-ip');
  const next = cluster.hosts.find((host) => host !== first) ?? expect.fail('no other host');
  await holdfast(first, ['resource', 'move', 'names', next.name, '--wait']);
  const isWarned = (status: StatusReport): boolean => warnings(status).join().includes(next.name);
  const status = await cluster.until('the warning', isWarned, { host: first });
  expect(warnings(status)).toEqual([
    expect.stringContaining(
      `dnsmasq runs on ${next.name}, but does not listen at 10.77.0.100, only at ${next.address(0)}:5353 (TCP, UDP)`,
    ),
  ]);
  await follow(first, {
    code: 'port-fails',
    first: () => writeEverywhere('/etc/lab-dnsmasq.conf', dnsmasq('port=5353')),
    proposes: 'holdfast resource restart dnsmasq',
  });
  const repaired = await cluster.until('dnsmasq serves the address', ({ bindings = [] }) =>
    bindings.some(({ server, kind }) => server === 'dnsmasq' && kind === 'udp'),
  );
  expect(warnings(repaired)).toEqual([]);
});

it('doctor proposes a DNS check for Unbound, and that check names the address of its replies', async () => {
  const holder = await cluster.activeHost('unbound');
  const other = cluster.hosts.find((host) => host !== holder) ?? expect.fail('no other host');
  const cli = [nodePath, join(await builtPrograms(), 'cli.js')];
  const reply = `the reply comes from ${holder.address(0)} instead of 10.77.0.101`;
  const line = ['resource', 'set', 'unbound', 'health.check=dns', 'health.timeout=5s', '--dry-run'];
  expect((await other.exec([...cli, ...line])).stderr).toContain(
    `${reply}, so clients discard it; let the server reply from the address that was asked`,
  );
  await follow(holder, {
    doctor: /unbound listens at UDP port 53 .* may reply from the node's own address/,
    proposes: 'holdfast resource set unbound health=dns',
  });
  await cluster.until('status names the address', (status) =>
    problemsOf(status).some(({ text }) => text.includes(reply)),
  );
  await writeEverywhere('/etc/lab-unbound.conf', unbound('interface-automatic: yes'));
  await holdfast(holder, ['resource', 'restart', 'unbound']);
  await cluster.until('the check passes', ({ checks = [] }) =>
    checks.some(({ passed }) => passed.includes('others')),
  );
});

it('a server that binds each address of its host is repaired by the end of its warm standby', async () => {
  const host = await cluster.activeHost('relay-ip');
  await writeEverywhere('/etc/lab-relay.conf', dnsmasq('port=5355', 'bind-interfaces'));
  await holdfast(host, ['resource', 'restart', 'relay', '--wait']);
  await cluster.until('the warning', (status) => warnings(status).join().includes('relay runs on'));
  await follow(host, {
    code: 'port-fails',
    proposes: 'holdfast resource set relays warm-standby=false',
  });
  await cluster.until('relay serves the address', ({ bindings = [] }) =>
    bindings.some(({ server, kind }) => server === 'relay' && kind === 'udp'),
  );
});
