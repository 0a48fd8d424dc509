import { syncDirectory, syncLock } from '../model.ts';

export interface SyncPlan {
  /** The address of this node on the link, and its device. */
  readonly own: string;
  readonly device: string;
  /** The other nodes on that link. */
  readonly peers: readonly string[];
  readonly port: number;
  /** The addresses of all nodes. Their connections are the nodes' own, and end with them. */
  readonly ignored: readonly string[];
}

/** Switches forward these groups without IGMP or MLD, and routers do not. Both are reserved for experiments (RFC 4727). */
const groups = { IPv4: '224.0.0.254', IPv6: 'ff02::114' } as const;
/** Enough for the burst of a resynchronisation, and for bursts of events. */
const BUFFER_BYTES = 8 << 20;

/**
 * The file for conntrackd. A standby keeps the connections outside its kernel, where they would expire, until it takes over.
 * The protocol that repeats lost messages knows only one peer, so more nodes use multicast without it.
 */
export function syncFileText({ own, device, peers, port, ignored }: SyncPlan): string {
  const family = familyOf(own);
  const isPair = peers.length <= 1;
  const transport = isPair
    ? [
        `${family}_address ${own}`,
        `${family}_Destination_Address ${peers[0] ?? own}`,
        `Port ${port}`,
      ]
    : [
        `${family}_address ${groups[family]}`,
        `Group ${port}`,
        ...(family === 'IPv4' ? [`IPv4_interface ${own}`] : []),
      ];
  const buffers = [`SndSocketBuffer ${BUFFER_BYTES}`, `RcvSocketBuffer ${BUFFER_BYTES}`];
  return [
    '# Written by holdfast for `keep-connections`. Changes are lost.',
    ...block('Sync', [
      ...block(`Mode ${isPair ? 'FTFW' : 'NOTRACK'}`, ['StartupResync yes']),
      ...block(isPair ? 'UDP' : 'Multicast', [
        ...transport,
        `Interface ${device}`,
        ...buffers,
        'Checksum yes',
      ]),
    ]),
    ...generalLines(syncLock, `${syncDirectory}/control`, ignored),
    '',
  ].join('\n');
}

/** The file for a conntrackd that only flushes the table of the kernel. `base`: the path of its files without their endings. */
export function purgeFileText(base: string, spared: readonly string[]): string {
  const general = generalLines(`${base}.lock`, `${base}.control`, spared);
  return [...block('Stats', ['LogFile no']), ...general, ''].join('\n');
}

function generalLines(lock: string, socket: string, ignored: readonly string[]): readonly string[] {
  const addresses = [...new Set(['127.0.0.0/8', '::1', ...ignored])].map(
    (it) => `${familyOf(it)}_address ${it}`,
  );
  return block('General', [
    'Systemd no',
    'HashSize 32768',
    'HashLimit 2097152',
    `LockFile ${lock}`,
    ...block('UNIX', [`Path ${socket}`]),
    // By default it has the highest priority, and would delay the heartbeats.
    ...block('Scheduler', ['Type RR', 'Priority 1']),
    `NetlinkBufferSize ${BUFFER_BYTES}`,
    `NetlinkBufferSizeMaxGrowth ${4 * BUFFER_BYTES}`,
    ...block('Filter From Userspace', block('Address Ignore', addresses)),
  ]);
}

/** The number of packets that conntrackd has received, in the output of `conntrackd -s`. */
export function receivedIn(statistics: string): number | undefined {
  const count = /(\d+) Pckts recv/.exec(statistics)?.[1];
  return count === undefined ? undefined : Number(count);
}

function familyOf(address: string): keyof typeof groups {
  return address.includes(':') ? 'IPv6' : 'IPv4';
}

function block(name: string, lines: readonly string[]): readonly string[] {
  return [`${name} {`, ...lines.map((line) => `  ${line}`), '}'];
}
