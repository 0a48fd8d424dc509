import { BlockList } from 'node:net';
import { isIpv4 } from '../../../model/network/ip-address.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** The programs that show the rules of podman's back ends. CNI uses iptables too. */
export const ruleSources = ['nft', 'iptables', 'ip6tables'] as const;
export type RuleSource = (typeof ruleSources)[number];

/** A rule that podman has put into the firewall. */
export interface FirewallRule {
  readonly source: RuleSource;
  readonly chain: string;
  readonly text: string;
  /** The command that deletes it. */
  readonly deletion: readonly string[];
}

/** Something that the rules do for a container. */
export interface Passage {
  readonly source: RuleSource;
  /** `port 80/tcp`, `outgoing traffic`. */
  readonly name: string;
}

const readMs = 20_000;
const baseChains: readonly string[] = ['PREROUTING', 'FORWARD', 'POSTROUTING'];

/** The rules of podman that packets can reach; undefined: they cannot be read now. */
export async function readRules(source: RuleSource): Promise<readonly FirewallRule[] | undefined> {
  const argv =
    source === 'nft' ? ['nft', '-a', 'list', 'table', 'inet', 'netavark'] : [`${source}-save`];
  const { exitCode, stdout, stderr } = await runProgram(argv, { timeoutMs: readMs });
  if (exitCode === 0) return rulesIn(source, stdout);
  return exitCode === 1 && stderr.includes('No such file or directory') ? [] : undefined;
}

export function rulesIn(source: RuleSource, listing: string): readonly FirewallRule[] {
  const rules = source === 'nft' ? nftRules(listing) : iptablesRules(source, listing);
  const byChain = Map.groupBy(rules, ({ chain }) => chain);
  const reached = new Set(baseChains);
  for (const chain of reached) {
    for (const { text } of byChain.get(chain) ?? []) {
      reached.add(/(?:-j|jump) (\S+)$/.exec(text)?.[1] ?? chain);
    }
  }
  return rules.filter(({ chain }) => reached.has(chain));
}

function nftRules(listing: string): readonly FirewallRule[] {
  return [...listing.matchAll(/^\tchain (\S+) \{.*\n((?:\t\t.*\n)*)/gm)].flatMap(
    ([, chain = '', body = '']) =>
      [...body.matchAll(/^\t\t(.*) # handle (\d+)$/gm)].map(([, text = '', handle = '']) => ({
        source: 'nft',
        chain,
        text,
        deletion: ['nft', 'delete', 'rule', 'inet', 'netavark', chain, 'handle', handle],
      })),
  );
}

function iptablesRules(source: RuleSource, listing: string): readonly FirewallRule[] {
  return [...listing.matchAll(/^-A (\S+) (.*)$/gm)]
    .filter(([line]) => /(?:^-A|-j) (?:NETAVARK|CNI)[-_]/.test(line))
    .map(([, chain = '', text = '']) => ({
      source,
      chain,
      text,
      deletion: [source, '-w', '-t', 'nat', '-D', chain, ...text.split(' ')],
    }));
}

/** What the rules do for the container with these addresses. */
export function passagesOf(
  rules: readonly FirewallRule[],
  addresses: readonly string[],
): readonly Passage[] {
  return rules.flatMap((rule) => {
    const name = passageName(rule, addresses);
    return name === undefined ? [] : [{ source: rule.source, name }];
  });
}

function passageName(rule: FirewallRule, addresses: readonly string[]): string | undefined {
  const forward = forwardIn(rule);
  if (forward !== undefined) return addresses.includes(forward.target) ? forward.name : undefined;
  const [, network, prefix] = /^(?:-s|ip6? saddr) ([\da-f.:]+)\/(\d+) /.exec(rule.text) ?? [];
  if (network === undefined || !isInside(addresses, network, Number(prefix))) return undefined;
  const version = isIpv4(network) ? '' : ' of IPv6';
  if (rule.chain === 'POSTROUTING') return `outgoing traffic${version}`;
  return rule.chain.endsWith('FORWARD') ? `forwarded traffic${version}` : undefined;
}

/**
 * Rules that send a port of this container elsewhere. conmon holds the port, so they are of a container that has ended: a
 * saved firewall brings them back.
 */
export function staleRules(
  rules: readonly FirewallRule[],
  addresses: readonly string[],
): readonly FirewallRule[] {
  const own = new Set(passagesOf(rules, addresses).map(({ name }) => name));
  return rules.filter((rule) => {
    const forward = forwardIn(rule);
    return forward !== undefined && own.has(forward.name) && !addresses.includes(forward.target);
  });
}

/** The published port that a rule forwards, and the address to which. */
function forwardIn({
  text,
}: FirewallRule): { readonly name: string; readonly target: string } | undefined {
  const [, ipv4, target = ipv4] =
    /(?:--to-destination|dnat ip6? to) (?:([\d.]+)|\[(.+?)\])/.exec(text) ?? [];
  const [, protocol, ports] = /\b(tcp|udp) (?:--)?dport (\S+)/.exec(text) ?? [];
  if (target === undefined || ports === undefined) return undefined;
  const address = /(?:^-d|daddr) ([\da-f.:]+)/.exec(text)?.[1];
  const place = address === undefined ? (isIpv4(target) ? '' : ' of IPv6') : ` at ${address}`;
  return { name: `port ${ports.replace(':', '-')}/${protocol}${place}`, target };
}

function isInside(addresses: readonly string[], network: string, prefix: number): boolean {
  const family = isIpv4(network) ? 'ipv4' : 'ipv6';
  const subnet = new BlockList();
  subnet.addSubnet(network, prefix, family);
  return addresses.some(
    (address) => isIpv4(address) === isIpv4(network) && subnet.check(address, family),
  );
}
