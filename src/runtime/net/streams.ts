import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { BUSY_MAX_MS } from '../../model/nodes/progress.ts';
import type { NodeCredentials } from '../pki/node-credentials.ts';
import { everySecond } from '../time/every-second.ts';
import { encodeFrame, FrameReader, parseBody } from './frames.ts';
import { HandshakeTurns } from './handshake-turns.ts';
import { type CertificateVerdict, judgePeer } from './peer-certificate.ts';
import { StreamConnection } from './stream-connection.ts';
import {
  defaultStreamLimits,
  frameType,
  joinBytesMax,
  joinMs,
  joinProtocol,
  type StreamCounters,
  type StreamEnd,
  type StreamLimits,
  type StreamLink,
  type StreamMember,
  type StreamRefusal,
  type StreamRefused,
  type StreamsSettings,
  streamProtocol,
} from './stream-contract.ts';
import { StreamListener, secureOptions } from './stream-listener.ts';
import { type Dial, StreamPeer } from './stream-peer.ts';
import { StreamPlaces } from './stream-places.ts';

const checkMs = 1000;
/** Other nodes learn of new addresses a moment later: for this time they may call the former ones. */
const formerLinksMs = 5000;
/** The time for what waits to be sent when this node ends. */
const farewellMs = 500;

/** A connection whose peer is not known yet, while its fate is open. */
type Refusing = Omit<StreamRefused, 'refusal' | 'claimed'>;

/**
 * Mutually authenticated streams to the members: one per peer, on the best link that is up; between two workers only on demand. Messages are best effort;
 * those to one peer keep their order as long as its stream lasts.
 */

export class Streams {
  readonly #settings: StreamsSettings;
  readonly #limits: StreamLimits;
  readonly #protocol: string;
  readonly #counters = noStreams();
  #refusals = 0;
  readonly #places: StreamPlaces;
  readonly #turns = new HandshakeTurns();
  #listeners: readonly StreamListener[];
  /** The listeners of former addresses. */
  readonly #former = new Map<StreamListener, NodeJS.Timeout>();
  readonly #peers = new Map<NodeId, StreamPeer>();
  /** Sockets of which nothing is proven yet. */
  readonly #strangers = new Set<TLSSocket>();
  #members: ReadonlyMap<NodeId, StreamMember> = new Map();
  #credentials: NodeCredentials;
  /** One context for all calls, because it takes time and memory to create. */
  #callContext: SecureContext | undefined;
  #endChecks: (() => void) | undefined;
  #delayed: readonly NodeId[] = [];
  #checkedAtMs = 0;
  #closed = false;

  constructor(settings: StreamsSettings) {
    this.#settings = settings;
    this.#limits = { ...defaultStreamLimits, ...settings.limits };
    this.#protocol = settings.protocol ?? streamProtocol;
    this.#credentials = settings.credentials;
    this.#places = new StreamPlaces(this.#limits);
    this.#listeners = settings.links.map((link) => this.#makeListener(link));
  }

  /** Listens on all links. Rejects with a `PortError` where a port is taken; a missing address is no error. */
  async start(): Promise<void> {
    try {
      await Promise.all(this.#listeners.map((listener) => listener.start()));
    } catch (error) {
      await this.close();
      throw error;
    }
    this.#checkedAtMs = performance.now();
    this.#endChecks = everySecond(() => this.#check());
  }

  /** The present members; this node among them or not. Streams to all others end, streams to new ones begin. */
  configure(members: readonly StreamMember[]): void {
    const others = members.filter(({ node }) => node !== this.#settings.self);
    const self = members.find(({ node }) => node === this.#settings.self) ?? {
      node: this.#settings.self,
    };
    this.#members = new Map(others.map((member) => [member.node, member]));
    this.#places.configure(others);
    for (const [node, peer] of this.#peers) {
      if (this.#members.has(node)) continue;
      const wasUp = peer.active !== undefined;
      this.#peers.delete(node);
      peer.close('removed');
      if (wasUp) this.#settings.onDown(node, 'removed');
    }
    for (const member of others) {
      const peer = this.#peers.get(member.node);
      if (peer !== undefined) peer.update(self, member);
      else this.#addPeer(self, member);
    }
  }

  /** This node is reached at these addresses from now on; streams on those that are gone move. */
  relink(links: readonly StreamLink[]): void {
    const former = this.#listeners.filter(
      ({ local }) => !links.some((link) => isSameLink(link, local)),
    );
    const next = links.map(
      (link) =>
        this.#listeners.find(({ local }) => isSameLink(link, local)) ?? this.#makeListener(link),
    );
    const added = next.filter((listener) => !this.#listeners.includes(listener));
    for (const listener of former) {
      const { host, port } = listener.local;
      const isWanted = links.some((link) => link.host === host && link.port === port);
      const end = (): void => {
        this.#former.delete(listener);
        listener.close();
      };
      this.#former.set(listener, setTimeout(end, isWanted ? 0 : formerLinksMs));
    }
    for (const listener of added) void listener.begin();
    this.#listeners = next;
    const changed = new Set([...former, ...added].map(({ local }) => local.link));
    for (const peer of this.#peers.values()) peer.outdated(changed);
  }

  /** The state of a link, from the heart: a stream leaves a link immediately when it is down. */
  linkState(
    peer: NodeId,
    link: LinkId,
    up: boolean,
    rttMs: number | undefined,
    lossPercent = 0,
  ): void {
    this.#peers.get(peer)?.linkState(link, up, rttMs, lossPercent);
  }

  /** Load delays the answers of exactly these peers, so their streams may be silent for longer. */
  setDelayed(peers: readonly NodeId[]): void {
    this.#delayed = peers;
  }

  /** Queues a message to a peer, as it is if it is a `Uint8Array` and otherwise as JSON; false where there is no stream to it at present, or it is too large. */
  send(peer: NodeId, message: unknown): boolean {
    const sent = this.#peers.get(peer)?.send(message) ?? false;
    if (sent) this.#counters.messagesSent += 1;
    else this.#counters.messagesDropped += 1;
    return sent;
  }

  /** The link that the stream to a peer uses; undefined without a stream. */
  linkOf(peer: NodeId): LinkId | undefined {
    return this.#peers.get(peer)?.active?.link;
  }

  /** A new certificate of this node, for connections to come. */
  setCredentials(credentials: NodeCredentials): void {
    this.#credentials = credentials;
    this.#callContext = undefined;
    for (const listener of this.#listeners) listener.setCredentials(credentials);
  }

  counters(): StreamCounters {
    return structuredClone(this.#counters);
  }

  /** Number of messages and connections that have arrived, whether they were genuine or not. */
  get arrivals(): number {
    const { messagesReceived, accepted, joinRequests, handshakeFailed } = this.#counters;
    return messagesReceived + accepted + joinRequests + handshakeFailed + this.#refusals;
  }

  /** Sends what waits, for a moment at most, and ends all. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#endChecks?.();
    for (const timer of this.#former.values()) clearTimeout(timer);
    for (const listener of [...this.#listeners, ...this.#former.keys()]) listener.close();
    this.#former.clear();
    for (const socket of this.#strangers) socket.destroy();
    for (const peer of this.#peers.values()) peer.close('shutdown');
    const end = performance.now() + farewellMs;
    while (performance.now() < end && this.#busy()) {
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    for (const peer of this.#peers.values()) peer.abandon();
  }

  #makeListener(link: StreamLink): StreamListener {
    const { onJoin, joinIdentity: identity } = this.#settings;
    const protocols = [
      { name: this.#protocol },
      ...(onJoin === undefined ? [] : [{ name: joinProtocol, identity }]),
    ];
    return new StreamListener(
      ...([link, this.#credentials, this.#limits, this.#counters, protocols] as const),
      this.#places,
      this.#turns,
      (socket, on) => this.#accept(socket, on),
    );
  }

  #busy(): boolean {
    return [...this.#peers.values()].some((peer) => peer.open);
  }

  #addPeer(self: Pick<StreamMember, 'node' | 'isWorker'>, member: StreamMember): void {
    const { node } = member;
    const peer = new StreamPeer(self, member, this.#limits, {
      dial: (to) => this.#dial(peer, to),
      inTurn: (begin) => this.#turns.take(begin),
      onUp: (link) => this.#settings.onUp(node, link),
      onDown: (end) => this.#settings.onDown(node, end),
    });
    this.#peers.set(node, peer);
    peer.start();
  }

  #check(): void {
    const nowMs = performance.now();
    const stalled = nowMs - this.#checkedAtMs > 2 * checkMs;
    this.#checkedAtMs = nowMs;
    for (const [node, peer] of this.#peers)
      peer.check(nowMs, stalled, this.#delayed.includes(node) ? BUSY_MAX_MS : 0);
  }

  #judge(socket: TLSSocket, expected: NodeId | undefined): CertificateVerdict {
    if (socket.alpnProtocol !== this.#protocol) {
      return { kind: 'refused', refusal: 'wrong-protocol', claimed: undefined };
    }
    const { self, clusterUuid, isForCoordination = false } = this.#settings;
    const { authorityPem } = this.#credentials;
    const rules = { self, clusterUuid, authorityPem, members: this.#members, expected };
    const verdict = judgePeer(socket, {
      ...rules,
      isForCoordination,
      removed: this.#settings.removed?.(),
    });
    if (verdict.kind === 'accepted')
      this.#settings.onCertificate?.(verdict.node, verdict.certificate);
    return verdict;
  }

  #refused(about: Refusing, verdict: CertificateVerdict & { readonly kind: 'refused' }): void {
    const { refusal, claimed } = verdict;
    count(this.#counters.refused, refusal);
    this.#refusals += 1;
    this.#settings.onRefused({ ...about, refusal, claimed });
  }

  /** Takes an incoming connection. */
  #accept(socket: TLSSocket, local: StreamLink): void {
    this.#watchStranger(socket);
    const { onJoin } = this.#settings;
    if (onJoin !== undefined && socket.alpnProtocol === joinProtocol) {
      this.#counters.joinRequests += 1;
      serveJoin(socket, onJoin);
      return;
    }
    const verdict = this.#judge(socket, undefined);
    const peer = verdict.kind === 'accepted' ? this.#peers.get(verdict.node) : undefined;
    if (verdict.kind === 'refused' || peer === undefined || this.#closed) {
      if (verdict.kind === 'refused') this.#turnAway(socket, local, verdict);
      else socket.destroy();
      return;
    }
    this.#strangers.delete(socket);
    this.#places.recognize(socket);
    this.#counters.accepted += 1;
    const about = { peer: peer.node, link: local.link, fingerprint: verdict.fingerprint };
    peer.accepted(this.#connection(socket, about, peer));
  }

  #turnAway(
    socket: TLSSocket,
    local: StreamLink,
    verdict: CertificateVerdict & { readonly kind: 'refused' },
  ): void {
    const host = socket.remoteAddress ?? '';
    this.#refused({ called: undefined, link: local.link, host }, verdict);
    socket.end(encodeFrame(frameType.refused, verdict.refusal));
    // Closes it even if data keeps arriving.
    setTimeout(() => socket.destroy(), farewellMs).unref();
    socket.resume();
  }

  #watchStranger(socket: TLSSocket): void {
    this.#strangers.add(socket);
    socket.setNoDelay(true);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#strangers.delete(socket));
  }

  #connection(
    socket: TLSSocket,
    about: { readonly peer: NodeId; readonly link: LinkId; readonly fingerprint: string },
    peer: StreamPeer,
    call?: { readonly onWelcome: () => void; readonly onEnd: (end: StreamEnd) => void },
  ): StreamConnection {
    const connection: StreamConnection = new StreamConnection(socket, about, this.#limits, {
      onMessage: (message) => {
        this.#counters.messagesReceived += 1;
        peer.noteUse();
        this.#settings.onMessage(about.peer, message);
      },
      onWelcome: () => call?.onWelcome(),
      onRefused: (refusal) => this.#refusedByPeer(about.peer, refusal),
      onUse: () => peer.used(connection),
      onEnd: (end) => {
        count(this.#counters.ended, end);
        call?.onEnd(end);
        peer.ended(connection, end);
      },
    });
    return connection;
  }

  #refusedByPeer(peer: NodeId, refusal: StreamRefusal): void {
    count(this.#counters.refusedByPeer, refusal);
    this.#settings.onRefusedByPeer(peer, refusal);
  }

  /** Calls a peer: TCP and TLS, then its certificate is judged, then it must say `welcome`. */
  #dial(peer: StreamPeer, to: StreamLink): Dial {
    this.#counters.dialled += 1;
    const local = this.#listeners.find((listener) => listener.local.link === to.link)?.local;
    this.#callContext ??= createSecureContext(secureOptions(this.#credentials));
    const socket = connect({
      secureContext: this.#callContext,
      host: to.host,
      port: to.port,
      ...(local === undefined ? {} : { localAddress: local.host }),
      ALPNProtocols: [this.#protocol],
      rejectUnauthorized: false, // Checked afterwards, so that the reason can be reported.
      checkServerIdentity: () => undefined,
    });
    this.#watchStranger(socket);
    let open = true;
    /** The first outcome counts. */
    const settle = (outcome: () => void): void => {
      clearTimeout(timer);
      if (!open) return;
      open = false;
      this.#strangers.delete(socket);
      outcome();
    };
    const fail = (refused: boolean): void =>
      settle(() => {
        socket.destroy();
        this.#counters.dialFailed += 1;
        peer.dialFailed(refused);
      });
    const timer = setTimeout(() => fail(false), this.#limits.dialMs + peer.distanceMs);
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (open && code === 'ECONNREFUSED') this.#settings.onGone?.(peer.node);
    });
    socket.on('close', () => fail(false));
    socket.on('secureConnect', () => {
      const verdict = this.#judge(socket, peer.node);
      if (verdict.kind === 'refused') {
        this.#refused({ called: peer.node, link: to.link, host: to.host }, verdict);
        fail(true);
        return;
      }
      const about = { peer: peer.node, link: to.link, fingerprint: verdict.fingerprint };
      const connection = this.#connection(socket, about, peer, {
        onWelcome: () => settle(() => peer.dialled(connection)),
        onEnd: (end) => fail(end === 'refused'),
      });
    });
    return { link: to.link, cancel: () => settle(() => socket.destroy()) };
  }
}

function isSameLink(a: StreamLink, b: StreamLink): boolean {
  return a.link === b.link && a.host === b.host && a.port === b.port;
}

function count<K extends string>(counts: Partial<Record<K, number>>, key: K): void {
  counts[key] = (counts[key] ?? 0) + 1;
}

function noStreams(): StreamCounters {
  return {
    dialled: 0,
    dialFailed: 0,
    accepted: 0,
    messagesSent: 0,
    messagesReceived: 0,
    messagesDropped: 0,
    joinRequests: 0,
    handshakeFailed: 0,
    bindFailed: 0,
    ended: {},
    refused: {},
    refusedByPeer: {},
  };
}

/**
 * Serves a newcomer that has no certificate: one request, one reply, then the end. Anything else ends the connection,
 * and is an undefined request: a node with a token of another cluster sends nothing.
 */
function serveJoin(
  socket: TLSSocket,
  onJoin: (request: unknown, host: string, answer: (reply: unknown) => void) => void,
): void {
  const host = socket.remoteAddress ?? '';
  let asked = false;
  const answer = (reply: unknown): void => {
    if (socket.writable) socket.end(encodeFrame(frameType.joinReply, JSON.stringify(reply)));
  };
  const reader = new FrameReader(joinBytesMax, (type, body) => {
    const request = type === frameType.joinRequest ? parseBody(body) : undefined;
    if (asked || request === undefined) {
      socket.destroy();
      return;
    }
    asked = true;
    onJoin(request, host, answer);
  });
  const timer = setTimeout(() => socket.destroy(), joinMs);
  socket.on('close', () => {
    clearTimeout(timer);
    if (!asked) onJoin(undefined, host, answer);
  });
  socket.on('data', (chunk: Buffer) => {
    if (!socket.destroyed && !reader.push(chunk)) socket.destroy();
  });
}
