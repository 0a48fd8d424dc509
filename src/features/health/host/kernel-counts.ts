/** What the kernel counts on this host. A number that it does not show is NaN. */

import { readFileSync } from 'node:fs';

/** Packets that have passed netfilter on their way out. Linux before 6.7 counts `OutRequests` at that place. */
export function sentPackets(): number {
  const count = ipCounts();
  const sent = count('OutTransmits');
  return Number.isNaN(sent) ? count('OutRequests') : sent;
}

/** Packets to this host itself, such as the answer of a rule that rejects. */
export function loopedPackets(): number {
  return Number(/^\s*lo:\s*(?:\d+\s+){9}(\d+)/m.exec(read('/proc/net/dev'))?.[1]);
}

/** Packets that have arrived, and were neither delivered nor forwarded. */
export function droppedPackets(): number {
  const count = ipCounts();
  return count('InReceives') - count('InDelivers') - count('ForwDatagrams', 'OutForwDatagrams');
}

/** Tasks that run or wait for a processor now. */
export function runnableTasks(): number {
  return Number(/ (\d+)\//.exec(read('/proc/loadavg'))?.[1]);
}

/** Returns the sum of a counter for IPv4 and IPv6. */
function ipCounts(): (name: string, nameInIpv6?: string) => number {
  const [names = [], values = []] = read('/proc/net/snmp')
    .split('\n', 2)
    .map((line) => line.split(' '));
  const ipv6 = read('/proc/net/snmp6');
  return (name, nameInIpv6 = name) => {
    const [, more = 0] = new RegExp(`^Ip6${nameInIpv6}\\s+(\\d+)`, 'm').exec(ipv6) ?? [];
    return Number(values[names.indexOf(name)]) + Number(more);
  };
}

/** These files are in memory, and packets must be counted within one turn of the event loop. */
function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
