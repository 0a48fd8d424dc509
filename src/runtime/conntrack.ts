import { endText } from '../base/program-end.ts';
import { isIpv4 } from '../model/network/ip-address.ts';
import { runProgram } from './run-program.ts';

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Selects entries of the connection tracking by the ends of their first datagram and of the answer to it. */
export type FlowFilter = Readonly<
  Partial<Record<'orig-dst' | 'reply-src' | 'reply-dst', Endpoint | undefined>>
>;

/**
 * Deletes entries for UDP from the connection tracking, so that the next datagram of each client gets the present rules. A
 * client that keeps sending from one port would renew its entry for ever.
 * @returns why that has failed
 */
export async function forgetUdpFlows(filter: FlowFilter): Promise<string | undefined> {
  const ends = Object.entries(filter).flatMap(([name, end]) => (end ? [{ name, ...end }] : []));
  const family = ends.every(({ address }) => isIpv4(address)) ? 'ipv4' : 'ipv6';
  const options = ends.flatMap(({ name, address, port }) => [
    `--${name}`,
    address,
    `--${name.replace('-', '-port-')}`,
    String(port),
  ]);
  const argv = ['conntrack', '-D', '-f', family, '-p', 'udp', ...options];
  const end = await runProgram(argv, { timeoutMs: 60_000 });
  // Its exit code is also 1 if there was nothing to delete.
  return end.stderr.includes('have been deleted') ? undefined : endText(end);
}
