import type { X509Certificate } from 'node:crypto';
import type { LinkId, NodeId } from '../../model/ids.ts';
import type { CertificateAndKey } from '../pki/authority.ts';
import type { NodeCredentials } from '../pki/node-credentials.ts';

/** This node's end of one link, for streams. */
export interface StreamLink {
  readonly link: LinkId;
  /** Numeric address of this node on the link. */
  readonly host: string;
  readonly port: number;
}

/** A member of the cluster, as the agent knows it. */
export interface StreamMember {
  readonly node: NodeId;
  /**
   * SHA-256 of the certificates that count, as hexadecimal digits: a node that was removed and joined again under
   * the same name must not be reached with its old one. Absent: each that the authority signed.
   */
  readonly fingerprints?: readonly string[];
  /** The addresses, in the order in which links are preferred. */
  readonly addresses: readonly StreamLink[];
  /** It has no vote in a large cluster (`Calls`). */
  readonly isWorker?: boolean;
  /** It has the streams of many clusters, and each ping wakes it up: it is pinged as rarely as a worker. */
  readonly isSharedWitness?: boolean;
}

/** Why the other end of a stream was refused. */
export type StreamRefusal = (typeof streamRefusals)[number];

export const streamRefusals = [
  'no-certificate',
  /** The certificate is not signed by this cluster's authority, or not for this use. */
  'foreign-authority',
  'certificate-expired',
  /** The certificate's validity begins in the future: a clock is wrong. */
  'certificate-not-yet-valid',
  /** The certificate names no node. */
  'no-identity',
  'other-cluster',
  /** The certificate names a node that is no member (any more). */
  'not-a-member',
  /** The cluster has removed the node with this certificate. Unlike the others, this is never due to an outdated state. */
  'removed',
  /** The certificate names a member that has got another certificate since. */
  'certificate-replaced',
  /** The certificate names this node itself: a copy of this machine, or a wrong address. */
  'own-identity',
  /** The certificate names another member than the one that was called. */
  'wrong-peer',
  /** The peer speaks another protocol, or another version. */
  'wrong-protocol',
] as const;

export interface StreamRefused {
  readonly refusal: StreamRefusal;
  /** The member that was called; undefined where the other end called. */
  readonly called: NodeId | undefined;
  /** The name in the certificate, where there is one. Not proven except with `own-identity` and what follows it. */
  readonly claimed: NodeId | undefined;
  readonly link: LinkId;
  readonly host: string;
}

export type StreamEnd =
  /** The other end closed it, or its process ended. */
  | 'closed'
  | 'link-down'
  /** Nothing came for too long, not even an answer to a ping. */
  | 'silent'
  /** The other end does not read: too much waits for it. */
  | 'too-slow'
  /** The received bytes were not a message, or too many. */
  | 'malformed'
  /** The other end is no member any more, or its certificate does not count any more. */
  | 'removed'
  /** The peer refused this node. */
  | 'refused'
  /** A connection error. */
  | 'failed'
  /** Another connection to the same peer took its place. */
  | 'replaced'
  /** A stream between two workers had no message for some time. */
  | 'idle'
  /** Closed here, because this node ends. */
  | 'shutdown';

export interface StreamCounters {
  dialled: number;
  dialFailed: number;
  accepted: number;
  messagesSent: number;
  messagesReceived: number;
  /** Messages to a peer without a stream, or too large. */
  messagesDropped: number;
  joinRequests: number;
  handshakeFailed: number;
  bindFailed: number;
  readonly ended: Partial<Record<StreamEnd, number>>;
  readonly refused: Partial<Record<StreamRefusal, number>>;
  readonly refusedByPeer: Partial<Record<StreamRefusal, number>>;
}

/** Times in ms and sizes in bytes; the defaults fit a cluster in one building or in several. */
export interface StreamLimits {
  /** TCP and TLS together. */
  readonly dialMs: number;
  /** The time for the TLS handshake of who calls. */
  readonly handshakeMs: number;
  /** Between two attempts: doubles from the first to the second, each shortened by chance by up to a half. */
  readonly retryMinMs: number;
  readonly retryMaxMs: number;
  /** The pause after the peer refused this node: nothing will change soon. */
  readonly refusedRetryMs: number;
  /** How long the node with the greater name leaves the first attempt to the other. */
  readonly yieldMs: number;
  /** The same between a voter and a worker, also between two attempts of the voter. */
  readonly lateMs: number;
  /** A stream between two workers ends after this time without a message. */
  readonly idleMs: number;
  /** A better link must have been up and better for this long before a stream moves to it. */
  readonly settleMs: number;
  /** A quiet stream is pinged after this time … */
  readonly pingAfterMs: number;
  /** … and cut after this. */
  readonly silenceMaxMs: number;
  readonly messageBytesMax: number;
  readonly queuedBytesMax: number;
  /** Between two attempts to listen on an address that is missing. */
  readonly rebindMs: number;
  /** Connections from addresses of no member; further ones are refused before they cost anything. */
  readonly strangersMax: number;
}

export const defaultStreamLimits: StreamLimits = {
  dialMs: 3000,
  handshakeMs: 5000,
  retryMinMs: 50,
  retryMaxMs: 1000,
  refusedRetryMs: 5000,
  yieldMs: 500,
  lateMs: 8000,
  idleMs: 60_000,
  settleMs: 10_000,
  pingAfterMs: 2000,
  silenceMaxMs: 6000,
  messageBytesMax: 8 << 20,
  queuedBytesMax: 32 << 20,
  rebindMs: 250,
  strangersMax: 256,
};

export interface StreamCallbacks {
  /** A JSON value from a member, or a `Buffer` if it sent bytes. The receiver must check it. */
  readonly onMessage: (peer: NodeId, message: unknown) => void;
  /** A stream was opened, or moved to another link: messages in transit may be lost, duplicated or late. */
  readonly onUp: (peer: NodeId, link: LinkId) => void;
  /** No stream is there any more; a new one is tried. */
  readonly onDown: (peer: NodeId, end: StreamEnd) => void;
  readonly onRefused: (refused: StreamRefused) => void;
  /** The peer said why it does not talk to this node. */
  readonly onRefusedByPeer: (peer: NodeId, refusal: StreamRefusal) => void;
  /** SHA-256 of the certificates of removed nodes. */
  readonly removed?: () => readonly string[];
  /**
   * A newcomer without a certificate asks to join; nothing that it says is proven. Answered once, or not at all.
   * Undefined: it went without a request that could be read. Without this callback only members may connect.
   */
  readonly onJoin?: (request: unknown, host: string, answer: (reply: unknown) => void) => void;
  /** What a newcomer sees in place of this node's certificate, which a former CA may have signed. */
  readonly joinIdentity?: () => CertificateAndKey | undefined;
  /** A member has proven that it has the key of this certificate. Repeated with each connection. */
  readonly onCertificate?: (peer: NodeId, certificate: X509Certificate) => void;
  /** The host of a member refuses connections: its process has ended. Repeated with each attempt. */
  readonly onGone?: (peer: NodeId) => void;
}

export interface StreamsSettings extends StreamCallbacks {
  readonly self: NodeId;
  readonly clusterUuid: string;
  /** The protocol for ALPN: both ends must have the same. By default that of agents. */
  readonly protocol?: string;
  /** The certificates of coordination processes count too. Never on the port of agents. */
  readonly isForCoordination?: boolean;
  readonly links: readonly StreamLink[];
  readonly credentials: NodeCredentials;
  readonly limits?: Partial<StreamLimits>;
}

/** The protocols of a stream between agents, and of one with a new node (ALPN). */
export const streamProtocol = 'holdfast/1';
export const joinProtocol = 'holdfast-join/1';

export const joinBytesMax = 65_536;
/** The reply has the addresses of all nodes. */
export const joinReplyBytesMax: number = 1 << 20;
export const joinMs = 10_000;

export const frameType = {
  message: 1,
  ping: 2,
  pong: 3,
  /** From the end that was called: you may stay. */
  welcome: 4,
  /** From the end that was called: you may not, and why. */
  refused: 5,
  /** From the node with the smaller name: this is the connection that both use from now on. */
  use: 6,
  joinRequest: 7,
  joinReply: 8,
  /** A message that is not JSON. */
  bytes: 9,
} as const;
