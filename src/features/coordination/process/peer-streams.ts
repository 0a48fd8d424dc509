import { linkId, type NodeId } from '../../../model/ids.ts';
import { decodeRaftMessage, encodeRaftMessage } from '../../../runtime/net/raft-codec.ts';
import type {
  StreamLimits,
  StreamLink,
  StreamMember,
  StreamRefused,
} from '../../../runtime/net/stream-contract.ts';
import { Streams } from '../../../runtime/net/streams.ts';
import type { NodeCredentials } from '../../../runtime/pki/node-credentials.ts';
import type { PeerMessage } from '../core/contract.ts';
import type { CoordinationFile, CoordinationMember } from '../model.ts';

/** Beside the numbers of `raft-codec.ts`. */
const BATCH = 128;
const MEMBERS_VERSION = 129;
const VERSION_BYTES = 9;

function encodePeerMessage(message: PeerMessage): Buffer {
  if (message.kind === 'members-version') {
    const bytes = Buffer.alloc(VERSION_BYTES, MEMBERS_VERSION);
    bytes.writeDoubleBE(message.version, 1);
    return bytes;
  }
  if (message.kind !== 'batch') return encodeRaftMessage(message);
  const bytes = Buffer.allocUnsafe(1 + message.group.length);
  bytes[0] = BATCH;
  bytes.set(message.group, 1);
  return bytes;
}

/** Undefined if these bytes are no message. Its binary parts are views of them. */
function decodePeerMessage(bytes: Uint8Array): PeerMessage | undefined {
  if (bytes[0] === BATCH) return { kind: 'batch', group: bytes.subarray(1) };
  if (bytes[0] === MEMBERS_VERSION && bytes.length === VERSION_BYTES) {
    return { kind: 'members-version', version: Buffer.from(bytes).readDoubleBE(1) };
  }
  return decodeRaftMessage(bytes);
}

/**
 * Followed by the number of the group. After a restore some servers still belong to the former group for a moment: they must
 * not exchange messages with the new one.
 */
const PROTOCOL = 'holdfast-coordination/1';
/** A peer is down without a stream for this long, or when its host refuses connections. */
const DOWN_AFTER_MS = 1000;

/**
 * A leader sends something ten times a second. `yieldMs` is short, so that both ends of a closed stream notice soon whether
 * the other process still exists. A server reads of a new member up to a second after the new one has; a follower without a
 * stream to the other one could not take over from a leader that fails.
 */
const limits: Partial<StreamLimits> = {
  retryMinMs: 10,
  refusedRetryMs: 500,
  yieldMs: 20,
  pingAfterMs: 500,
  silenceMaxMs: 1500,
  messageBytesMax: 32 << 20,
  queuedBytesMax: 64 << 20,
};

export interface PeerStreamsSettings {
  readonly file: CoordinationFile;
  readonly credentials: NodeCredentials;
  readonly onMessage: (peer: NodeId, message: PeerMessage) => void;
  /** There is a stream to it. Messages that were sent before may be lost. */
  readonly onUp: (peer: NodeId) => void;
  /** The peer's process has ended, or cannot be reached. */
  readonly onDown: (peer: NodeId) => void;
  /** A program that must not connect tried it, or this server called one. */
  readonly onRefused: (refused: StreamRefused) => void;
}

/** The streams between the servers of the coordination service, on all links of the cluster. */
export class PeerStreams {
  readonly #settings: PeerStreamsSettings;
  readonly #streams: Streams;
  /** Peers whose stream has ended a moment ago. */
  readonly #ending = new Map<NodeId, NodeJS.Timeout>();

  constructor(settings: PeerStreamsSettings) {
    this.#settings = settings;
    const { file, credentials, onRefused } = settings;
    this.#streams = new Streams({
      self: file.node,
      clusterUuid: file.clusterId,
      protocol: `${PROTOCOL}/${file.group.id}`,
      isForCoordination: true,
      limits,
      links: ownLinks(file),
      credentials,
      onMessage: (peer, message) => this.#take(peer, message),
      onUp: (peer) => {
        this.#forget(peer);
        settings.onUp(peer);
      },
      onDown: (peer) => {
        this.#forget(peer);
        this.#ending.set(
          peer,
          setTimeout(() => this.#down(peer), DOWN_AFTER_MS),
        );
      },
      onGone: (peer) => this.#down(peer),
      onRefused,
      onRefusedByPeer: () => {},
    });
  }

  /** Rejects with a `PortError` if the port is taken; a missing address is no error. */
  async start(): Promise<void> {
    await this.#streams.start();
    this.#streams.configure(membersOf(this.#settings.file));
  }

  /** Members, their addresses or certificates have changed. */
  follow(file: CoordinationFile): void {
    this.#streams.relink(ownLinks(file));
    this.#streams.configure(membersOf(file));
  }

  /** A new certificate of this node, for streams to come. */
  setCredentials(credentials: NodeCredentials): void {
    this.#streams.setCredentials(credentials);
  }

  /** Best effort: without a stream the message is dropped. */
  send(peer: NodeId, message: PeerMessage): void {
    this.#streams.send(peer, encodePeerMessage(message));
  }

  async close(): Promise<void> {
    for (const timer of this.#ending.values()) clearTimeout(timer);
    this.#ending.clear();
    await this.#streams.close();
  }

  #take(peer: NodeId, bytes: unknown): void {
    const message = bytes instanceof Uint8Array ? decodePeerMessage(bytes) : undefined;
    if (message !== undefined) this.#settings.onMessage(peer, message);
  }

  #down(peer: NodeId): void {
    if (!this.#ending.has(peer)) return;
    this.#forget(peer);
    this.#settings.onDown(peer);
  }

  #forget(peer: NodeId): void {
    clearTimeout(this.#ending.get(peer));
    this.#ending.delete(peer);
  }
}

function ownLinks(file: CoordinationFile): readonly StreamLink[] {
  const own = file.members.find(({ node }) => node === file.node);
  return own === undefined ? [] : linksOf(own, file.peerPort);
}

function membersOf({ members, peerPort }: CoordinationFile): readonly StreamMember[] {
  return members.map((member) => ({
    node: member.node,
    addresses: linksOf(member, peerPort),
    ...(member.fingerprint === undefined ? {} : { fingerprints: [member.fingerprint] }),
  }));
}

/** All members list the addresses of their links in the same order. */
function linksOf({ hosts }: CoordinationMember, port: number): readonly StreamLink[] {
  return hosts.map((host, i) => ({ link: linkId(`link${i}`), host, port }));
}
