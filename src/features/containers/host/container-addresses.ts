import { SocketAddress } from 'node:net';
import { readText } from '../../../runtime/gate/proc.ts';

/** The addresses in the network namespace of a process, without those of the loopback and of links. */
export function addressesOf(pid: number): readonly string[] {
  const routes = readText(`/proc/${pid}/net/fib_trie`) ?? '';
  const ipv4 = routes.match(/(?<=-- )(?!127\.)[\d.]+(?=\n +\/32 host LOCAL)/g) ?? [];
  const global = readText(`/proc/${pid}/net/if_inet6`)?.match(/^\w{32}(?= \w+ \w+ 00 )/gm) ?? [];
  const ipv6 = global.map((digits) => shortAddress(digits.replace(/.{4}(?!$)/g, '$&:')));
  return [...new Set([...ipv4, ...ipv6])];
}

/** An address as the tools of the firewall print it. */
export function shortAddress(text: string): string {
  const address = text.replace(/^\[|\]$/g, '');
  return address.includes(':') ? new SocketAddress({ address, family: 'ipv6' }).address : address;
}
