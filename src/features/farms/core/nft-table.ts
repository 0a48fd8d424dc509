import { textHash } from '../../../base/text-hash.ts';
import type { AddressPort } from '../../../model/network/address-port.ts';
import { isIpv4 } from '../../../model/network/ip-address.ts';
import { serverAddress, type UdpPlan, type UdpServer } from './udp-plan.ts';

/** nftables has other words for each version of IP. */
const families = [
  { ip: 'ip', type: 'ipv4_addr', icmp: 'icmp', isMember: isIpv4 },
  { ip: 'ip6', type: 'ipv6_addr', icmp: 'icmpv6', isMember: (text: string) => !isIpv4(text) },
] as const;
type Family = (typeof families)[number];

/** With `algorithm: hash`, the addresses of clients fall into so many slots, and each slot has a back end. */
const SLOTS = 256;
/** How long the kernel remembers a refusal: the balancer must look more often. */
export const REFUSAL_KEPT_MS = 1000;

const tableOf = (farm: string): string => `inet holdfast-farm-${farm}`;

/**
 * Replaces the table of a farm in one step. `working` are the back ends that may get clients. The table belongs to the process
 * that has made it: it ends with that process, and `nft flush ruleset` leaves it alone.
 */
export function tableText(plan: UdpPlan, working: readonly UdpServer[]): string {
  const table = tableOf(plan.farm);
  const protocols = `meta l4proto ${plan.alsoTcp ? '{ udp, tcp }' : 'udp'}`;
  const eachListener = (rule: (listener: AddressPort, family: Family) => string): string[] =>
    families.flatMap((family) =>
      plan.listeners
        .filter(({ address }) => family.isMember(address))
        .map((it) => rule(it, family)),
    );
  const balance = eachListener(({ address, port }, family) => {
    const choice = choiceText(plan, usable(working, family), family);
    return `${family.ip} daddr ${address} ${protocols} th dport ${port} ${choice}`;
  });
  const ofFarm = ({ address }: AddressPort, { ip }: Family): string =>
    `ct status dnat ct original ${ip} daddr ${address}`;
  // A client that no longer waits for its answer sends the same message, in the other direction.
  const refusals = eachListener(
    (listener, family) =>
      `${family.icmp} type destination-unreachable ct direction reply ct protocol udp ${ofFarm(listener, family)} ` +
      `update @refused-${family.ip} { ct reply ${family.ip} saddr . ct reply proto-src }`,
  );
  const masquerade = eachListener((listener, family) => `${ofFarm(listener, family)} masquerade`);
  return [
    `table ${table} { flags owner; }`,
    `delete table ${table}`,
    `table ${table} {`,
    '  flags owner',
    ...families.map(
      ({ ip, type }) =>
        `  set refused-${ip} { type ${type} . inet_service; flags dynamic, timeout; timeout ${REFUSAL_KEPT_MS}ms; size 4096; }`,
    ),
    ...chain('balance', undefined, balance),
    ...chain('clients', 'nat hook prerouting priority -100', ['jump balance']),
    ...chain('local-clients', 'nat hook output priority -100', ['jump balance']),
    ...chain('refusals', undefined, refusals),
    ...chain('answers', 'filter hook prerouting priority -150', ['ct state related jump refusals']),
    ...chain('local-answers', 'filter hook output priority -150', [
      'ct state related jump refusals',
    ]),
    ...(plan.keepsSource ? [] : chain('source', 'nat hook postrouting priority 100', masquerade)),
    '}',
    '',
  ].join('\n');
}

function chain(name: string, type: string | undefined, rules: readonly string[]): string[] {
  const lines = [
    ...(type === undefined ? [] : [`type ${type}; policy accept;`]),
    ...new Set(rules),
  ];
  return [`  chain ${name} {`, ...lines.map((line) => `    ${line}`), '  }'];
}

/** The kernel cannot pass a packet on in the other version of IP. */
function usable(working: readonly UdpServer[], family: Family): readonly UdpServer[] {
  const same = working.filter(({ name }) => family.isMember(serverAddress(name).address));
  const usual = same.filter(({ isFallback }) => !isFallback);
  return usual.length > 0 ? usual : same;
}

function choiceText({ algorithm }: UdpPlan, all: readonly UdpServer[], { ip }: Family): string {
  // The kernel does not remember a dropped packet, so the next one of this client gets a back end as soon as one works.
  if (all.length === 0) return 'drop';
  const servers = algorithm === 'first' ? all.slice(0, 1) : all;
  const target = ({ name }: UdpServer): string => {
    const { address, port } = serverAddress(name);
    return `${address} . ${port}`;
  };
  if (algorithm === 'hash') {
    const slots = Array.from({ length: SLOTS }, (_, at) => `${at} : ${target(owner(at, servers))}`);
    // With a fixed seed, all balancers choose alike.
    return `dnat ${ip} to jhash ${ip} saddr mod ${SLOTS} seed 1 map { ${slots.join(', ')} }`;
  }
  let sum = 0;
  const ranges = servers.map((server) => {
    const first = sum;
    sum += server.share;
    return `${server.share === 1 ? first : `${first}-${sum - 1}`} : ${target(server)}`;
  });
  const numbers = `numgen ${algorithm === 'random' ? 'random' : 'inc'} mod ${sum}`;
  return `dnat ${ip} to ${numbers} map { ${ranges.join(', ')} }`;
}

/** Rendezvous hashing with weights: when a back end comes or goes, only its own slots change. */
function owner(slot: number, servers: readonly UdpServer[]): UdpServer {
  const draw = ({ name, share }: UdpServer): number =>
    -share / Math.log((mixed(textHash(`${slot} ${name}`)) + 1) / (2 ** 32 + 1));
  const draws = servers.map((server) => ({ server, value: draw(server) }));
  return draws.reduce((best, next) => (next.value > best.value ? next : best)).server;
}

/** Names differ in their last characters, which must change the highest bits too. */
function mixed(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2_ae35);
  return (twice ^ (twice >>> 16)) >>> 0;
}

/** Asks nft which back ends have refused a datagram of a client lately. */
export function refusalsCommand(farm: string): string {
  return families.map(({ ip }) => `list set ${tableOf(farm)} refused-${ip}`).join('; ');
}

/** The names of the back ends in the answer to `refusalsCommand`. */
export function readRefusals(answer: string): readonly string[] {
  return [...answer.matchAll(/([\da-f.:]+) \. (\d+) expires/g)].map(
    ([, address, port]) => `${address}:${port}`,
  );
}
