/** A planned move on devices that hosts without a kernel of their own lack. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';
import { script } from './script.ts';

const onBond = '10.77.6.100';
const onVlan = '10.77.7.100';

/** Answers each line with the name of its host. */
const server = `use IO::Socket::INET; $SIG{CHLD} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalPort => 7, Listen => 16, ReuseAddr => 1);
while (my $client = $listener->accept) { next if fork; print $client \`hostname\` while <$client>; exit }
`;

/** Holds a connection until new ones reach another host, and prints who answers on both. */
const client = (address: string): string => `ask() { echo >&$1; read -r -t 20 -u $1 name; }
exec 3<>/dev/tcp/${address}/7; ask 3; first=$name; touch /run/connected
while [ "$name" = "$first" ]; do sleep 0.2; exec 4<>/dev/tcp/${address}/7; ask 4; exec 4>&-; done
next=$name; sleep 2; ask 3; echo "$first $next $name"`;

let cluster: KernelCluster;

beforeAll(async () => {
  cluster = await KernelCluster.up({
    name: `move-${process.pid % 100_000}`,
    hosts: 3,
    nodes: ['alpha', 'beta'],
    links: 4,
    prepare: (host) => host.writeFile('/srv/server.pl', server),
  });
  await cluster.lab.joinLinks(2, 3);
  await Promise.all(cluster.lab.hosts.map(addDevices));
});
afterAll(() => cluster?.down());

function addDevices(host: Host): Promise<string> {
  const inNetwork = (number: number): string =>
    `${host.address().replace('10.77.0.', `10.77.${number}.`)}/24`;
  return script(
    host,
    `modprobe bonding max_bonds=0
    ip link add bond0 up type bond mode active-backup miimon 100
    for port in net2 net3; do ip address flush dev $port; ip link set $port down; ip link set $port master bond0; done
    ip link add link bond0 name bond0.7 up type vlan id 7
    ip address add ${inNetwork(6)} dev bond0
    ip address add ${inNetwork(7)} dev bond0.7`,
  );
}

it.each([
  ['a bond', onBond],
  ['a VLAN of a bond', onVlan],
])('the former owner of an address on %s finishes its connection', async (_, address) => {
  const alpha = cluster.lab.host('alpha');
  const outside = cluster.lab.host('gamma');
  await cluster.apply(`cluster: kernels
options:
${slowOptions}resources:
  ip: { agent: address, with: { ip: ${address}/24 } }
  echo: { agent: process, with: { command: perl /srv/server.pl, ready: "7" } }
groups:
  site: { members: [ip, echo], warm-standby: true }
`);
  // A move to a node whose server is still starting is refused.
  await cluster.until('the address and both servers run', async () => {
    const { instances } = (await cluster.status()).facts;
    return instances.filter(({ role }) => role === 'started').length === 3;
  });
  const move = (to: string) => cluster.holdfast(alpha, 'resource', 'move', 'site', to, '--wait');
  await move('alpha');
  for (const [from, to] of [
    ['alpha', 'beta'],
    ['beta', 'alpha'],
  ]) {
    await script(outside, 'rm -f /run/connected');
    const answers = outside.execOrThrow(['bash', '-ec', client(address)]);
    await cluster.until('the client is connected', async () => {
      return (await outside.exec(['test', '-e', '/run/connected'])).exitCode === 0;
    });
    await move(to);
    expect((await answers).trim()).toBe(`${from} ${to} ${from}`);
  }
});
