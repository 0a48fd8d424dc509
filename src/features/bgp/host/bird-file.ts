import { type Family, familyOf, type PeerConfig } from '../model.ts';

/** A peer with the value of its password. */
export interface BirdPeer extends PeerConfig {
  /** The address of this node, which BIRD demands for BFD over several hops. */
  readonly source?: string | undefined;
}

export interface BirdSettings {
  readonly routerId: string;
  readonly peers: readonly BirdPeer[];
  /** The routes that may be announced. */
  readonly prefixes: readonly string[];
  /** BIRD 3.1 warns of a password without `authentication`, and BIRD 2.0 does not know that word. */
  readonly namesMethod?: boolean;
}

const routesMark = '# routes:';
export const methodLine = 'authentication md5;';

/** The name of a peer in BIRD, which has words of its own. */
export function protocolName(peer: string): string {
  return `peer-${peer}`;
}

/**
 * The file for BIRD 2 and 3. BIRD announces an address while the kernel has it on lo, so the end of the lease withdraws the
 * route without any help. It imports nothing, and has no protocol that writes to the routing table of the host.
 */
export function birdFileText({
  routerId,
  peers,
  prefixes,
  namesMethod = false,
}: BirdSettings): string {
  return [
    '# Written by holdfast from `bgp:` of the configuration. Changes are lost.',
    [routesMark, ...prefixes].join(' '),
    'log stderr { info, remote, warning, error, auth, fatal, bug };',
    `router id ${routerId};`,
    'protocol device {}',
    // It has no filter: BIRD would restart it for each change of one, and withdraw all routes for a moment.
    'protocol direct floating { interface "lo"; ipv4; ipv6; }',
    ...(peers.some(({ bfdMs }) => bfdMs > 0) ? ['protocol bfd {}'] : []),
    ...peers.flatMap((peer) => peerLines(peer, prefixes, namesMethod)),
    '',
  ].join('\n');
}

/** The routes of a file that `birdFileText` has made. */
export function prefixesIn(text: string): readonly string[] {
  const line = text.split('\n').find((it) => it.startsWith(routesMark)) ?? routesMark;
  return line.slice(routesMark.length).split(' ').filter(Boolean);
}

/** Why BIRD or the kernel cannot use a password; undefined: they can. */
export function passwordFault(password: string): string | undefined {
  const isSound = /^[\x20-\x7e]{1,80}$/.test(password) && !password.includes('"');
  return isSound ? undefined : 'must have 1 to 80 characters of ASCII, without `"`';
}

function filterOf(prefixes: readonly string[], family: Family): string {
  const own = prefixes.filter((prefix) => familyOf(prefix) === family);
  return own.length === 0 ? 'none' : `where net ~ [ ${own.join(', ')} ]`;
}

function peerLines(
  peer: BirdPeer,
  prefixes: readonly string[],
  namesMethod: boolean,
): readonly string[] {
  const { name, at, as, localAs, password, bfdMs, holdMs, multihop, source } = peer;
  const lines = [
    `local ${source === undefined ? '' : `${source} `}as ${localAs};`,
    `neighbor ${at} as ${as};`,
    multihop === undefined ? 'direct;' : `multihop ${multihop};`,
    ...(password !== undefined && namesMethod ? [methodLine] : []),
    ...(password === undefined ? [] : [`password "${password}";`]),
    ...(bfdMs === 0 ? [] : [`bfd { interval ${bfdMs} ms; multiplier 3; };`]),
    `hold time ${Math.round(holdMs / 1000)};`,
    // With it, the router would keep the routes of a dead node.
    'graceful restart off;',
    // By default a session returns minutes after an error.
    'connect delay time 1;',
    'connect retry time 2;',
    'error wait time 1, 4;',
    `${familyOf(at)} { import none; export ${filterOf(prefixes, familyOf(at))}; next hop self; };`,
  ];
  return [`protocol bgp '${protocolName(name)}' {`, ...lines.map((line) => `  ${line}`), '}'];
}
