import { textHash } from '../../../base/text-hash.ts';
import { type FarmConfig, farmPlace, stickyPortOf } from '../model.ts';

/** A node of a farm with `sticky: address`. */
export interface TablePeer {
  readonly node: string;
  /** The address of the node on its first link. */
  readonly host: string;
  /** The certificate that its balancer has reported; undefined: it has never run. */
  readonly certificate: string | undefined;
  /** The node is a member, and its balancer answers. */
  readonly runs: boolean;
}

/** The balancers that share the table of a farm. */
export interface TablePeers {
  readonly own: Pick<TablePeer, 'node' | 'host'>;
  readonly others: readonly TablePeer[];
}

const SECTION = 'balancers';
/** When the table is full, the oldest clients are forgotten. */
const CLIENTS_MAX = 200_000;

/** The certificates that a balancer accepts beside its own. */
export function trustedCertificates({ others }: TablePeers): string {
  return others.map(({ certificate }) => certificate ?? '').join('');
}

/** The section of HAProxy's file by which it exchanges its table, also with its own next process at a reload. */
export function peersLines(farm: FarmConfig, peers: TablePeers): readonly string[] {
  const { tableKey, tableTrust } = farmPlace(farm.name);
  const port = stickyPortOf(farm);
  const tls = `ssl crt ${tableKey} ca-file ${tableTrust} verify required`;
  const known = peers.others.filter(({ certificate }) => certificate !== undefined);
  return [
    '# The balancers share which back end each client has.',
    `peers ${SECTION}`,
    `    # Version of the accepted certificates: ${textHash(trustedCertificates(peers)).toString(36)}`,
    `    bind ${peers.own.host}:${port} transparent ${tls}`,
    `    default-server ${tls}`,
    `    server ${peers.own.node}`,
    ...known.map(({ node, host }) => `    server ${node} ${host}:${port}`),
    '',
  ];
}

/** The table, for the first section with back ends. One of IPv6 also takes IPv4. */
export function tableLine(expires: string, isShared: boolean): string {
  return `    stick-table type ipv6 size ${CLIENTS_MAX} expire ${expires}${isShared ? ` peers ${SECTION}` : ''}`;
}

export const PEERS_COMMAND = 'show peers';

/** Reads the answer to `PEERS_COMMAND`: the balancers that run, and to which this one has no connection. */
export function unreachedPeers(answer: string, { others }: TablePeers): readonly string[] {
  const reached = [...answer.matchAll(/ id=(\S+)\(remote,active\) .*\blast_status=ESTA\b/g)];
  return others
    .filter(({ node, runs }) => runs && !reached.some(([, name]) => name === node))
    .map(({ node }) => node);
}
