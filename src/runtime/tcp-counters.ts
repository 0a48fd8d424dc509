import { readFileSync } from 'node:fs';

/** Counters of the whole host, for IPv4 and IPv6 together. Reading them costs a hundredth of a list of sockets. */
export interface TcpCounters {
  /** Incoming connections since the boot, also those that still wait in an accept queue. */
  readonly opened: number;
  /** Connections in both directions that are open now. */
  readonly established: number;
}

/** Not-a-number where the kernel does not say it, which differs from every earlier value. */
export function tcpCounters(): TcpCounters {
  const counter = countersOf('Tcp');
  return { opened: counter('PassiveOpens'), established: counter('CurrEstab') };
}

export function tracksConnections(): boolean {
  return Number(textOf('sys/net/netfilter/nf_conntrack_count')) > 0;
}

/** Packets that this host has forwarded since the boot, such as those of containers. 0 while it tracks no connection, and so has no NAT. */
export function trackedForwards(): number {
  if (!tracksConnections()) return 0;
  const [, ofIpv6 = 0] = /^Ip6OutForwDatagrams\s+(\d+)/m.exec(textOf('net/snmp6')) ?? [];
  return countersOf('Ip')('ForwDatagrams') + Number(ofIpv6);
}

/** Each protocol has a line of names and a line of values. */
function countersOf(protocol: string): (name: string) => number {
  const lines = textOf('net/snmp').match(new RegExp(`^${protocol}: .*`, 'gm')) ?? [];
  const [names = [], values = []] = lines.map((line) => line.split(' '));
  return (name) => Number(values[names.indexOf(name)]);
}

function textOf(file: string): string {
  try {
    return readFileSync(`/proc/${file}`, 'latin1');
  } catch {
    return ''; // A host without IPv6 has no snmp6.
  }
}
