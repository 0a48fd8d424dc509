import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { webConfiguration } from '../lab/web.ts';
import { TestCluster } from './cluster.ts';

/**
 * The client has these on the second path, and reaches them only through the router. The observer accepts no address outside the
 * networks of the lab.
 */
export const routedIp = '10.77.1.100';
export const routedIp6 = 'fd77:0:0:1::100';
export const anycastIp = '10.77.1.101';

const routerFile = '/etc/bird/router.conf';
const routerSocket = '/run/router.ctl';
const nodes: readonly string[] = ['alpha', 'beta', 'gamma'];

/** Three nodes behind a host on which Debian's BIRD is the router: AS 65000 for IPv4 and IPv6, with BFD. */
export class RoutedCluster {
  readonly cluster: TestCluster;
  readonly router: Host;

  private constructor(cluster: TestCluster, router: Host) {
    this.cluster = cluster;
    this.router = router;
  }

  /** `config` gets the entries of `bgp:` for the router. */
  static async up(name: string, config: (peers: Peers) => string): Promise<RoutedCluster> {
    const lab = await Lab.up({ name, hosts: [...nodes, 'router'], owned: true });
    try {
      const router = lab.host('router');
      await router.execOrThrow(['sh', '-ec', forwarding]);
      await router.writeFile(routerFile, routerConfig(lab, ''));
      const argv = ['bird', '-f', '-c', routerFile, '-s', routerSocket];
      await router.startUnit({ name: 'router', argv });
      await lab.execOutside(['sh', '-ec', clientRoutes(router)]);
      const cluster = await TestCluster.among(lab, nodes, config(peersOf(router)));
      return new RoutedCluster(cluster, router);
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  get peers(): Peers {
    return peersOf(this.router);
  }

  async ask(...command: readonly string[]): Promise<string> {
    return await this.router.execOrThrow(['birdc', '-s', routerSocket, ...command]);
  }

  /** Gives each session of the router these lines. */
  async configureRouter(lines: string, isBfdOn = true): Promise<void> {
    await this.router.writeFile(routerFile, routerConfig(this.cluster.lab, lines, isBfdOn));
    await this.ask('configure');
  }

  /** The nodes from which the router has a route to an address. */
  async announcers(address: string): Promise<readonly string[]> {
    const prefix = `${address}/${address.includes(':') ? 128 : 32}`;
    const argv = ['birdc', '-s', routerSocket, 'show', 'route', prefix];
    const { stdout } = await this.router.exec(argv);
    return nodes.filter((node) => stdout.includes(`[${node}`));
  }

  /** Resolves when every node that is on has had its sessions for long enough to get an address. */
  async untilConnected(): Promise<void> {
    await this.cluster.until('all nodes have steady sessions', ({ facts }) =>
      this.cluster.running.every(({ name }) =>
        facts.members.some((it) => it.node === name && it.attributes?.['bgp-ipv4'] === 'up'),
      ),
    );
  }
}

/** A web server that waits on every node, behind one address of each family. */
export function routedSite({ four, six }: Peers): string {
  return `cluster: lab
options: { loss-limit: 0 }
bgp:
  router: { ${four} }
  router6: { ${six} }
resources:
  ip: { agent: address, with: { ip: "${routedIp}, ${routedIp6}", via: bgp } }
  web: { agent: process, with: { command: "nginx -g 'daemon off;' -c ${webConfiguration}", ready: 80 } }
groups:
  site: { members: [ip, web], warm-standby: true }
`;
}

/** The settings of the two peers, without braces. */
export interface Peers {
  readonly four: string;
  readonly six: string;
}

function peersOf(router: Host): Peers {
  const numbers = 'as: 65000, local-as: 65010';
  return {
    four: `at: ${router.address()}, ${numbers}`,
    six: `at: "${router.address6()}", ${numbers}`,
  };
}

/** Without a route from BGP the router drops the packets. It would find the nodes by ARP on the second path. */
const forwarding = `sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.fib_multipath_hash_policy=1
for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $f; done
ip route add blackhole ${routedIp}/31 metric 1000
ip route add blackhole ${routedIp6}/128 metric 1000`;

function clientRoutes(router: Host): string {
  return `ip route add ${routedIp}/31 via ${router.address(1)}
ip route add ${routedIp6}/128 via ${router.address6(1)}`;
}

/** The settings of the router in the manual, between those with its addresses. */
const manualLines = /bfd on;\n(.*?)\n *ipv4 \{/s.exec(
  readFileSync(join(import.meta.dirname, '../../docs/guides/bgp.md'), 'utf8'),
)?.[1];

function routerConfig(lab: Lab, lines: string, isBfdOn = true): string {
  const router = lab.host('router');
  const sessions = nodes.flatMap((node) =>
    [
      [`${node}4`, lab.host(node).address(), 'ipv4', router.address()],
      [`${node}6`, lab.host(node).address6(), 'ipv6', router.address6()],
    ].map(
      ([name, address, family, own]) => `protocol bgp ${name} {
  local ${own} as 65000; neighbor ${address} as 65010; passive; bfd ${isBfdOn ? 'on' : 'off'}; ${manualLines} ${lines}
  ${family} { import all; export none; };
}`,
    ),
  );
  return `log stderr all;
router id ${router.address()};
protocol device {}
protocol kernel { merge paths on; ipv4 { export all; }; }
protocol kernel { merge paths on; ipv6 { export all; }; }
${isBfdOn ? 'protocol bfd {}' : ''}
${sessions.join('\n')}
`;
}
