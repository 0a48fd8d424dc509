import { spawn } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { createInterface } from 'node:readline';
import { isIpv4 } from '../../../model/network/ip-address.ts';
import { type FlowFilter, forgetUdpFlows } from '../../../runtime/conntrack.ts';
import { programPath } from '../../../runtime/run-program.ts';
import type { PublishedPort } from '../model/container.ts';
import { shortAddress } from './container-addresses.ts';

/** A container with published ports on this host. */
export interface UdpServer {
  readonly ports: readonly PublishedPort[];
  readonly addresses: readonly string[];
}

const listMs = 60_000;
const flowPattern =
  /src=(\S+) dst=(\S+) sport=\d+ dport=(\d+) .*?src=(\S+) dst=(\S+) sport=\d+ dport=(\d+)/;

/**
 * Leads the UDP clients of the published ports to this container. The kernel remembers for each client where its first
 * datagram went: to a former container, or to the host while there was no rule.
 * @returns why that has failed
 */
export async function redirectUdpClients(server: UdpServer): Promise<string | undefined> {
  if (!server.ports.some(({ protocol }) => protocol === 'udp')) return undefined;
  const devices = Object.values(networkInterfaces()).flatMap((device) => device ?? []);
  const local = new Set(devices.map(({ address }) => address));
  const filters = new Map<string, FlowFilter>();
  for (const family of new Set(server.addresses.map((it) => (isIpv4(it) ? 'ipv4' : 'ipv6')))) {
    const trouble = await listFlows(family, (line) => {
      const filter = staleFlow(line, server, local);
      if (filter !== undefined) filters.set(JSON.stringify(filter), filter);
    });
    if (trouble !== undefined) return trouble;
  }
  for (const filter of filters.values()) {
    const trouble = await forgetUdpFlows(filter);
    if (trouble !== undefined) return trouble;
  }
  return undefined;
}

/**
 * Selects an entry of `conntrack -L`, if it keeps datagrams for a published port from the container.
 * @param local the addresses of this host
 */
export function staleFlow(
  line: string,
  { ports, addresses }: UdpServer,
  local: ReadonlySet<string>,
): FlowFilter | undefined {
  const [, from = '', to, toPort, answerFrom = '', answerTo = '', answerPort] =
    flowPattern.exec(line) ?? [];
  if (to === undefined || addresses.includes(answerFrom) || addresses.includes(from))
    return undefined;
  const isPublished = (address: string, port: number, isTranslated: boolean): boolean =>
    ports.some((published) => {
      const [first = 0, last = first] = published.hostPort.split('-').map(Number);
      if (published.protocol !== 'udp' || port < first || port > last) return false;
      const wanted = shortAddress(published.address ?? '::');
      const isForAll = wanted === '::' || wanted === '0.0.0.0';
      // A floating address may come after the container.
      return isForAll ? isTranslated || local.has(address) : wanted === address;
    });
  if (isPublished(to, Number(toPort), to !== answerFrom)) {
    return { 'orig-dst': { address: to, port: Number(toPort) } };
  }
  // The former container has sent first, as peers of WireGuard do: then the datagrams of the client count as answers.
  if (from !== answerTo && isPublished(answerTo, Number(answerPort), true)) {
    return { 'reply-dst': { address: answerTo, port: Number(answerPort) } };
  }
  return undefined;
}

/** Line by line, because a DNS server has more entries than fit into the output of `runProgram`. */
function listFlows(family: string, onLine: (line: string) => void): Promise<string | undefined> {
  const child = spawn('conntrack', ['-L', '-f', family, '-p', 'udp'], {
    env: { PATH: programPath },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: listMs,
  });
  createInterface({ input: child.stdout }).on('line', onLine);
  return new Promise((resolve) => {
    child.once('error', () => resolve('conntrack is not installed'));
    child.once('close', (code) => resolve(code === 0 ? undefined : 'conntrack -L has failed'));
  });
}
