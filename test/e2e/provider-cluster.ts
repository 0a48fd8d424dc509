import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Dialect } from '../features/providers/support/provider-api.ts';
import { credentials, ProviderApi } from '../features/providers/support/provider-api.ts';
import type { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { clientName, defaultHostNames, stationAddress } from '../lab/topology.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';

const API_PORT = 8080;

/** Brings the connections to a port in the network of the client to a socket of this process. */
const forwarder = `const net = require('node:net');
net.createServer((outer) => {
  const inner = net.connect(process.argv[1]);
  for (const [from, to] of [[outer, inner], [inner, outer]]) from.on('error', () => to.destroy()).pipe(to);
}).listen(${API_PORT}, () => console.log('listening'));`;

export interface ProviderCluster {
  readonly cluster: TestCluster;
  readonly api: ProviderApi;
  readonly down: () => Promise<void>;
}

/**
 * nginx behind an address that a provider assigns. Its API is in the network of the client, whose route to the address leads to
 * the assigned host and nowhere else. `site`: further settings of the group.
 */
export async function providerCluster(
  name: string,
  via: Exclude<Dialect, 'ovh'>,
  hosts: number,
  site = '',
): Promise<ProviderCluster> {
  const api = new ProviderApi(via, floatingIp, defaultHostNames(hosts));
  const configFor = (lab: Lab): string => {
    const endpoint = `http://${stationAddress(lab.plan, clientName, 0)}:${API_PORT}${api.base}`;
    return webConfig('default')
      .replace('/24 }', `/32, via: ${via}, token: secret://cloud, endpoint: "${endpoint}" }`)
      .replace('[ip, web]', `[ip, web]${site}`);
  };
  const config = 'cluster: lab\n';
  const cluster = await TestCluster.up({ name, hosts, config, outside: (lab) => serve(api, lab) });
  const down = async (): Promise<void> => {
    api.close();
    await cluster.down();
  };
  try {
    await holdfast(cluster.host('alpha'), ['secret', 'set', 'cloud'], { input: credentials.token });
    await cluster.configure(configFor(cluster.lab));
    await untilAssigned(cluster);
    return { cluster, api, down };
  } catch (error) {
    await down();
    throw error;
  }
}

/** Returns the node that has the address. */
export async function untilAssigned(cluster: TestCluster): Promise<string> {
  const { providerAddresses } = await cluster.until('the address is assigned', (status) => {
    const { holder } = status.providerAddresses?.[0] ?? {};
    return holder?.destination.kind === 'here' && cluster.host(holder.node).state === 'on';
  });
  return providerAddresses?.[0]?.holder?.node ?? '';
}

async function serve(api: ProviderApi, lab: Lab): Promise<void> {
  const route = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await lab.execOutside(['ip', 'route', 'replace', ...words]);
    if (exitCode !== 0) throw new Error(`no route: ${stderr}`);
  };
  await route('unreachable', floatingIp);
  api.route = (server) => route(floatingIp, 'via', lab.host(server).address());
  const socket = join(lab.directory, 'provider.sock');
  await once(api.server.listen(socket), 'listening');
  const { argv, env } = lab.outsideCommand(
    clientName,
    [nodePath, '-e', forwarder, socket],
    'provider',
  );
  const [program = '', ...words] = argv;
  await once(spawn(program, words, { env, stdio: ['ignore', 'pipe', 'inherit'] }).stdout, 'data');
}
