import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/**
 * The IPv4 addresses that the kernel of a host answers for: those of the network of one of its processes, read from
 * outside, whatever the host itself is able to do (proc(5), `/proc/PID/net/fib_trie`).
 */
export function kernelAddresses(pid: number): ReadonlySet<string> {
  try {
    return parseFibTrie(readFileSync(`/proc/${pid}/net/fib_trie`, 'utf8'));
  } catch {
    return new Set(); // It lost its power just now.
  }
}

/** Whether a host only finishes the connections to an address: no device has it, and a rule keeps it out of ARP (ADR 147). */
export function isDraining(pid: number, address: string): boolean {
  const ask = (...argv: readonly string[]): string =>
    spawnSync('nsenter', [`--net=/proc/${pid}/ns/net`, ...argv], { encoding: 'utf8' }).stdout;
  const isSilent = ask('nft', 'list', 'ruleset', 'arp')
    .split('\n')
    .some((rule) => rule.split(/[ ,]/).includes(address) && /operation reply.* drop$/.test(rule));
  return isSilent && ask('ip', '-o', 'address', 'show', 'to', address) === '';
}

/** Each leaf of the trie is a prefix; the lines after it say what it is. */
export function parseFibTrie(text: string): ReadonlySet<string> {
  const local = new Set<string>();
  let prefix = '';
  for (const line of text.split('\n')) {
    prefix = /\|-- ([\d.]+)$/.exec(line)?.[1] ?? prefix;
    if (line.trim().startsWith('/32 host LOCAL')) local.add(prefix);
  }
  return local;
}
