import { isIP } from 'node:net';
import { assert } from '../../base/assert.ts';
import type { Packet } from '../../core/membership/packet.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { type DatagramCounters, noDatagrams } from './datagram-counters.ts';
import { DatagramLink, type LocalLink } from './datagram-link.ts';
import {
  clusterTag,
  type DatagramHeader,
  type DatagramKey,
  datagramBytesMax,
  open,
  readHeader,
  seal,
  sealBytes,
  writeHeader,
} from './datagram-seal.ts';
import { NodeNumbers } from './node-numbers.ts';
import { decodePacket, encodePacket, packetBytesMax } from './packet-codec.ts';
import { type PeerKey, PeerKeys } from './peer-keys.ts';
import { PortError } from './port-error.ts';

/** Another node and where its heart listens, per link. */
export interface DatagramPeer {
  readonly node: NodeId;
  /** 1 … 65535; not given to another node as long as a key lives under which it was used. */
  readonly number: number;
  readonly addresses: readonly {
    readonly link: LinkId;
    /** Numeric. */
    readonly host: string;
    readonly port: number;
  }[];
  /** The key that only this node and the peer know; undefined until they were connected once. */
  readonly key?: DatagramKey | undefined;
}

/** The members with their keys; replaced as a whole while running. */
export interface DatagramConfiguration {
  readonly peers: readonly DatagramPeer[];
  /** The key of all members; undefined in a cluster that has only keys of pairs. */
  readonly sharedKey: DatagramKey | undefined;
}

export interface DatagramsSettings {
  readonly self: NodeId;
  readonly number: number;
  readonly clusterUuid: string;
  /** Number of this run of the heart, 1 … 2³²-1: never used before by this node, whatever happened. */
  readonly run: number;
  readonly links: readonly LocalLink[];
  readonly onPacket: (from: NodeId, link: LinkId, packet: Packet) => void;
  /** Two machines send in the name of this node. Called again while that lasts. */
  readonly onCopy?: (node: NodeId) => void;
  /** Between two attempts to bind a link whose address is missing. */
  readonly rebindMs?: number;
}

const rebindMsDefault = 250;
/** Other nodes learn of new addresses a moment later: for this time packets to the former ones are accepted. */
const formerLinksMs = 5000;
/** The last datagrams of a run may come after the first ones of the next. */
const lateMs = 2000;
/** An older run is looked at no more often than this. */
const copyCheckMs = 1000;
const counterMax = 0xffff_ffff_ffff;
const runMax = 0xffff_ffff;

/** The reason why a datagram was not accepted. */
type Drop = Extract<keyof DatagramCounters, `drop${string}`>;

interface Destination {
  readonly link: DatagramLink;
  readonly host: string;
  readonly port: number;
}

/** The memory of a peer: its addresses, its run and its keys. */
interface PeerState {
  readonly node: NodeId;
  readonly number: number;
  readonly destinations: ReadonlyMap<LinkId, Destination>;
  /** Newest run of which a genuine datagram came. */
  run: number;
  runSince: number;
  copyCheckedAt: number;
  readonly keys: PeerKeys;
}

/** Sends and receives sealed heart packets on all links. What cannot be sent or is not genuine is counted, no more. */
export class Datagrams {
  readonly #settings: DatagramsSettings;
  readonly #clusterTag: number;
  readonly #counters = noDatagrams();
  #arrivals = 0;
  #links: readonly DatagramLink[];
  /** Sockets of former addresses. */
  readonly #former = new Map<DatagramLink, NodeJS.Timeout>();
  #configuration: DatagramConfiguration | undefined;
  readonly #makeLink: (link: LocalLink) => DatagramLink;
  readonly #plain = Buffer.alloc(datagramBytesMax);
  /** Reused for every datagram in each direction. */
  readonly #outgoing: DatagramHeader;
  readonly #incoming: DatagramHeader;
  #numbers: NodeNumbers;
  #byName = new Map<NodeId, PeerState>();
  #byNumber = new Map<number, PeerState>();

  constructor(settings: DatagramsSettings) {
    const { run, number, links } = settings;
    assert(Number.isInteger(run) && run > 0 && run <= runMax, `run ${run}`);
    for (const { host, port } of links) {
      if (isIP(host) === 0) throw new PortError('bad-address', 'UDP', host, port);
    }
    this.#settings = settings;
    this.#clusterTag = clusterTag(settings.clusterUuid);
    this.#numbers = new NodeNumbers([[settings.self, number]]);
    this.#outgoing = { ...emptyHeader, clusterTag: this.#clusterTag, sender: number, run };
    this.#incoming = { ...emptyHeader };
    const onDatagram = (datagram: Buffer, link: LocalLink): void => this.#receive(datagram, link);
    this.#makeLink = (link) =>
      new DatagramLink(link, this.#counters, settings.rebindMs ?? rebindMsDefault, onDatagram);
    this.#links = links.map(this.#makeLink);
  }

  /** Binds all links. Rejects with a `PortError` where a port is taken; a missing address is no error. */
  async start(): Promise<void> {
    try {
      await Promise.all(this.#links.map((link) => link.start()));
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** This node is reached at these addresses from now on; a socket whose address stays is not touched. */
  relink(links: readonly LocalLink[]): void {
    const isKept = ({ local }: DatagramLink): boolean => links.some((link) => isSame(link, local));
    const former = this.#links.filter((link) => !isKept(link));
    const next = links.map(
      (link) => this.#links.find(({ local }) => isSame(link, local)) ?? this.#makeLink(link),
    );
    const isNew = (link: DatagramLink): boolean => !this.#links.includes(link);
    if (former.length === 0 && !next.some(isNew)) return;
    for (const link of former) this.#retire(link, next);
    for (const link of next.filter(isNew)) void link.begin();
    this.#links = next;
    if (this.#configuration !== undefined) this.configure(this.#configuration);
  }

  /** Closed after a while, or immediately if another path takes its port. */
  #retire(link: DatagramLink, next: readonly DatagramLink[]): void {
    const { host, port } = link.local;
    const isWanted = next.some(({ local }) => local.host === host && local.port === port);
    const end = (): void => {
      this.#former.delete(link);
      void link.close();
    };
    this.#former.set(link, setTimeout(end, isWanted ? 0 : formerLinksMs));
  }

  /** The known runs and counters of peers that stay are kept, and their replaced keys for a while. */
  configure(configuration: DatagramConfiguration): void {
    this.#configuration = configuration;
    const { self, number } = this.#settings;
    const peers = configuration.peers.filter((peer) => peer.node !== self);
    assert(sealBytes + packetBytesMax(peers.length + 1) <= datagramBytesMax, 'too many nodes');
    this.#numbers = new NodeNumbers([
      [self, number],
      ...peers.map((peer): [NodeId, number] => [peer.node, peer.number]),
    ]);
    const states = peers.map((peer) => this.#stateOf(peer, configuration.sharedKey));
    this.#byName = new Map(states.map((state) => [state.node, state]));
    this.#byNumber = new Map(states.map((state) => [state.number, state]));
  }

  /** Seals a packet and hands it to the kernel. Whatever hinders that is counted. */
  send(to: NodeId, link: LinkId, packet: Packet): void {
    const peer = this.#byName.get(to);
    const destination = peer?.destinations.get(link);
    const keys = peer?.keys.sealing(performance.now()) ?? [];
    if (!peer || !destination || keys.length === 0) {
      this.#counters.notSent += 1;
      return;
    }
    const header = this.#outgoing;
    header.counter += 1;
    assert(header.counter <= counterMax, 'datagram counter is used up');
    header.link = destination.link.local.number;
    header.receiver = peer.number;
    const plain = this.#plain.subarray(0, encodePacket(packet, this.#numbers, this.#plain, 0));
    // Both copies have one counter, so an older version that accepts both keys takes the packet once.
    for (const { key } of keys) {
      const datagram = destination.link.buffer();
      if (datagram === undefined) return;
      header.generation = key.generation;
      writeHeader(header, datagram);
      const length = seal(key.key, plain, datagram);
      destination.link.send(datagram, length, destination.host, destination.port);
    }
  }

  counters(): Readonly<DatagramCounters> {
    return { ...this.#counters };
  }

  /** Number of datagrams that have arrived, whether they were genuine or not. */
  get arrivals(): number {
    return this.#arrivals;
  }

  /** Links whose socket is bound at present. */
  boundLinks(): readonly LinkId[] {
    return this.#links.filter((link) => link.bound).map((link) => link.local.link);
  }

  async close(): Promise<void> {
    for (const timer of this.#former.values()) clearTimeout(timer);
    const all = [...this.#links, ...this.#former.keys()];
    this.#former.clear();
    await Promise.all(all.map((link) => link.close()));
  }

  #stateOf(peer: DatagramPeer, sharedKey: DatagramKey | undefined): PeerState {
    const destinations = new Map<LinkId, Destination>();
    for (const { link: id, host, port } of peer.addresses) {
      const link = this.#links.find(({ local }) => local.link === id);
      if (link !== undefined && isIP(host) !== 0) destinations.set(id, { link, host, port });
    }
    const known = this.#byNumber.get(peer.number);
    const kept = known?.node === peer.node ? known : undefined;
    const keys = kept?.keys ?? new PeerKeys();
    keys.configure(sharedKey, peer.key, performance.now());
    return {
      node: peer.node,
      number: peer.number,
      destinations,
      run: kept?.run ?? 0,
      runSince: kept?.runSince ?? 0,
      copyCheckedAt: kept?.copyCheckedAt ?? 0,
      keys,
    };
  }

  #receive(datagram: Buffer, link: LocalLink): void {
    const counters = this.#counters;
    const header = this.#incoming;
    this.#arrivals += 1;
    if (!readHeader(datagram, header)) {
      counters.dropMalformed += 1;
    } else if (header.clusterTag !== this.#clusterTag) {
      counters.dropForeignCluster += 1;
    } else if (header.receiver !== this.#settings.number) {
      counters.dropMisaddressed += 1;
    } else if (header.link !== link.number) {
      counters.dropWrongLink += 1;
    } else {
      this.#open(datagram, header, link);
    }
  }

  #open(datagram: Buffer, header: DatagramHeader, link: LocalLink): void {
    const peer = this.#byNumber.get(header.sender);
    if (peer === undefined) {
      this.#counters.dropUnknownSender += 1;
      return;
    }
    const now = performance.now();
    let outcome: Packet | Drop = 'dropUnknownKey';
    // Two keys have one generation when the certificate of a member has changed.
    for (const key of peer.keys.opening(now)) {
      if (key.key.generation !== header.generation) continue;
      outcome = this.#openWith(key, peer, datagram, now);
      if (typeof outcome !== 'string') break;
    }
    if (typeof outcome === 'string') {
      this.#counters[outcome] += 1;
      return;
    }
    this.#counters.received += 1;
    this.#settings.onPacket(peer.node, link.link, outcome);
  }

  /** Only a genuine datagram changes what is known of the peer. */
  #openWith(key: PeerKey, peer: PeerState, datagram: Buffer, now: number): Packet | Drop {
    const { run, link, counter } = this.#incoming;
    const isReplaced = peer.keys.isReplaced(key);
    if (run < peer.run) {
      if (!isReplaced) this.#checkCopy(peer, key.key, datagram, now);
      return 'dropOldRun';
    }
    if (run > peer.run && isReplaced) return 'dropReplacedKey';
    const window = key.window(link);
    if (run === peer.run && !window.admits(counter)) return 'dropReplayed';
    const plain = open(key.key.key, datagram);
    if (plain === undefined) return 'dropForged';
    const packet = decodePacket(plain, this.#numbers);
    if (typeof packet === 'string') return 'dropUndecodable';
    // The heart takes the run from the packet.
    if (run !== (packet.kind === 'ack' ? packet.voterRun : packet.run)) return 'dropForged';
    if (run > peer.run) {
      peer.run = run;
      peer.runSince = now;
      peer.keys.reset();
    }
    window.mark(counter);
    peer.keys.heard(key, now);
    return packet;
  }

  /** A run that goes on after the next one has begun is another machine, if the datagram is genuine. */
  #checkCopy(peer: PeerState, key: DatagramKey, datagram: Buffer, now: number): void {
    if (now - peer.runSince < lateMs || now - peer.copyCheckedAt < copyCheckMs) return;
    peer.copyCheckedAt = now;
    if (open(key.key, datagram) !== undefined) this.#settings.onCopy?.(peer.node);
  }
}

const emptyHeader: DatagramHeader = {
  link: 0,
  clusterTag: 0,
  generation: 0,
  receiver: 0,
  sender: 0,
  run: 0,
  counter: 0,
};

function isSame(a: LocalLink, b: LocalLink): boolean {
  return a.link === b.link && a.number === b.number && a.host === b.host && a.port === b.port;
}
