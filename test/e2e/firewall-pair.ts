import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { virtualMacOf } from '../../src/model/network/virtual-mac.ts';
import type { Host } from '../lab/host.ts';
import { byFamily, inFamily } from '../lab/ip-family.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { clientName } from '../lab/topology.ts';
import type { Unit } from '../lab/unit.ts';
import { agentUnit, TestCluster } from './cluster.ts';
import { startRadvd } from './ipv6/manual-routers.ts';
import { exampleFile } from './services/example.ts';
import type { StreamReport } from './stream-peers.ts';

export const lanIp: string = inFamily('10.77.0.100');
export const wanIp: string = inFamily('10.77.2.100');
export const lanMac: string = byFamily(
  '02:68:0a:4d:00:64',
  virtualMacOf({ ip: lanIp, mac: 'virtual' })?.mac ?? '',
);
/** In no network of the client, which reaches it through the gateway alone. */
const serverIp = inFamily('10.99.0.1');
const peers = [nodePath, join(import.meta.dirname, 'stream-peers.ts')];

/** A file of examples/firewall-pair in the lab, whose first two paths are the links of the cluster. */
export function pairFile(file: string): string {
  const text = exampleFile('firewall-pair', file)
    .replaceAll('203.0.113.', '10.77.2.')
    .replaceAll('eth0', 'net0')
    .replaceAll('eth1', 'net2')
    .replaceAll('eth2', 'net1');
  const six = inFamily(text)
    .replace(`${lanIp}/64`, '"$&, fe80::1/64"')
    .replace(/, label: "[^"]*"/, '')
    .replaceAll(/\bip (?=saddr|to)/g, 'ip6 ');
  return byFamily(text, six);
}

/** The example between a client with a fixed ARP entry for its gateway, and a server. With IPv6 the client has its route from radvd. */
export class FirewallPair {
  readonly cluster: TestCluster;

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  /** `spares`: further hosts that are set up as firewalls, and are no members. */
  static async up(
    name: string,
    config: string,
    spares: readonly string[] = [],
  ): Promise<FirewallPair> {
    const nodes = ['alpha', 'bravo'];
    const lab = await Lab.up({
      name,
      hosts: [...nodes, ...spares, 'server'],
      links: 3,
      owned: true,
    });
    try {
      const server = lab.host('server');
      await server.execOrThrow(['ip', 'address', 'add', serverIp, 'dev', 'lo']);
      await server.startUnit({ name: 'stream', argv: [...peers, 'serve', serverIp] });
      const fixed = `ip neigh replace ${byFamily(lanIp, 'fe80::1')} lladdr ${lanMac} dev net0 nud permanent`;
      await lab.execOutside(['sh', '-ec', fixed]);
      let routers: readonly Unit[] = [];
      const setUp = firewallUnit(server);
      for (const host of [...nodes, ...spares].map((node) => lab.host(node))) {
        await host.writeFile('/etc/nftables.conf', pairFile('nftables.conf'));
        await host.execOrThrow(setUp.argv);
        if (byFamily(false, true)) routers = [await startRadvd(host, ['gw-lan'])];
      }
      const cluster = await TestCluster.among(lab, nodes, config);
      for (const host of cluster.hosts) host.enableUnits([setUp, ...routers, await agentUnit()]);
      const route = byFamily(
        `ip route add ${serverIp} via ${lanIp}`,
        `until ip route get ${serverIp}; do sleep 0.2; done`,
      );
      await lab.execOutside(['timeout', '25', 'sh', '-c', route]);
      return new FirewallPair(cluster);
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  /** Resolves when the conntrackd of a standby knows the download. */
  async untilSynced(host: Host): Promise<void> {
    const list = 'conntrackd -C /run/holdfast/conntrackd/conntrackd.conf -e';
    const script = `until ${list} | grep -q 'tcp.*ESTABLISHED.*dport=9000'; do sleep 0.2; done`;
    await host.execOrThrow(['timeout', '25', 'sh', '-c', script]);
  }

  /** Resolves when it runs. */
  async download(): Promise<Download> {
    const argv = [...peers, 'fetch', serverIp];
    const download = new Download(this.cluster.lab.outsideCommand(clientName, argv, 'download'));
    const { error } = await download.report();
    if (error !== undefined) throw new Error(`the download does not begin: ${error}`);
    return download;
  }
}

/** With a strict filter of the reverse path, as some distributions have it. */
function firewallUnit(server: Host): Unit {
  const script = `sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=1
nft -f /etc/nftables.conf
ip route add ${serverIp} via ${inFamily(server.address(2))}`;
  return { name: 'firewall', argv: ['sh', '-ec', script] };
}

export class Download {
  readonly #child: ChildProcess;
  readonly #lines: Interface;

  constructor({ argv: [file = '', ...words], env }: ReturnType<Lab['outsideCommand']>) {
    const child = spawn(file, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout });
  }

  /** Waits for the next data, and says what has happened since the last report. */
  async report(): Promise<StreamReport> {
    this.#child.stdin?.write('\n');
    const [line] = await once(this.#lines, 'line');
    return JSON.parse(line) as StreamReport;
  }

  stop(): void {
    this.#child.stdin?.end();
  }
}
