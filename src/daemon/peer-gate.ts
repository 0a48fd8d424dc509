import type { PeerAddress } from '../core/node/node-io.ts';
import type { PeerMessage } from '../core/node/peer-message.ts';
import type { Entry } from '../core/raft/entry.ts';
import type { HistoryHash, RaftMessage, SnapshotMessage } from '../core/raft/messages.ts';
import type { Command } from '../model/command.ts';
import type { NodeId } from '../model/ids.ts';
import { isVoterSet, isWitnessCommand } from '../model/quorum/witness-commands.ts';
import { isSealed, type SealedCommand, shownCommand } from '../model/quorum/witness-view.ts';
import type { LogBoxes } from '../runtime/pki/log-cipher.ts';
import type { AgentMessage } from './peer-requests.ts';
import { type IncomingMessage, type PeerKind, sendersOf } from './peer-rights.ts';
import { SealedSnapshots, type SealingNode, type SnapshotLine } from './sealed-snapshots.ts';

type Message = PeerMessage | AgentMessage;

export interface PeerGateOptions {
  readonly node: () => SealingNode;
  /** The present members. */
  readonly peers: () => readonly PeerAddress[];
  readonly voters: () => readonly NodeId[];
  /** Undefined while this node lacks the log key: then no entries pass between it and a shared witness. */
  readonly cipher: () => LogBoxes | undefined;
  /** Puts a message on the stream to a peer. */
  readonly transmit: (to: NodeId, message: Message | SnapshotLine) => boolean;
  /** A shared witness has sent a message of this kind that it must not send. */
  readonly onRefused: (witness: NodeId, kind: string) => void;
  readonly nowMs: () => number;
}

/** What a member may propose about itself. */
const ownCommands: readonly string[] = ['join', 'program', 'shared-witness', 'leaving', 'leave'];

/**
 * Every message between this agent and its peers passes here. The gate enforces who may send what (`peer-rights.ts`),
 * seals the log on its way to a shared witness, and opens what comes back (docs/dev/adr/0069). A message that does not
 * pass is lost, which every protocol between agents tolerates.
 */
export class PeerGate {
  readonly #options: PeerGateOptions;
  readonly #snapshots: SealedSnapshots;
  /** Members that have proposed `shared-witness`, by their numbers: the entries after that one are sealed already. */
  readonly #announced = new Set<number>();
  #byName: {
    readonly peers: readonly PeerAddress[];
    readonly map: ReadonlyMap<NodeId, PeerAddress>;
  } = { peers: [], map: new Map() };

  constructor(options: PeerGateOptions) {
    this.#options = options;
    this.#snapshots = new SealedSnapshots(options.node, options.nowMs);
  }

  /** Call it every second. */
  look(): void {
    this.#snapshots.look();
  }

  /** The message as the agent gets it; undefined if it is refused, or was answered here. */
  receive(from: NodeId, value: unknown): Message | undefined {
    const peer = this.#peer(from);
    if (peer === undefined || typeof value !== 'object' || value === null) return undefined;
    const message = value as IncomingMessage;
    const senders = sendersOf(message.kind);
    if (peer.isSharedWitness === true) {
      if (senders.includes('shared-witness')) return this.#fromWitness(from, message);
      return senders.length === 0 ? undefined : this.#refuse(from, message.kind);
    }
    // Each voter may do what a learner may, so most messages need no look at the voter set.
    if (!senders.includes('learner') && !senders.includes(this.#kindOfNode(from))) return undefined;
    if (message.kind === 'sealed-snapshot-wanted') return undefined;
    if (message.kind === 'propose' && message.command?.kind === 'shared-witness') {
      this.#announced.add(peer.number);
    }
    // A node that is behind may not know yet that its leader is a witness.
    const hasEntries = message.kind === 'raft' && message.padding === undefined;
    return hasEntries ? this.#fromRaft(from, message.message, true) : message;
  }

  /** False if it was not sent. */
  send(to: NodeId, message: Message): boolean {
    const peer = this.#peer(to);
    if (peer === undefined) return false;
    const isWitness = peer.isSharedWitness === true || this.#announced.has(peer.number);
    const sent = isWitness ? this.#forWitness(to, message) : message;
    return sent !== undefined && this.#options.transmit(to, sent);
  }

  #peer(node: NodeId): PeerAddress | undefined {
    const peers = this.#options.peers();
    if (peers !== this.#byName.peers) {
      this.#byName = { peers, map: new Map(peers.map((peer) => [peer.node, peer])) };
    }
    return this.#byName.map.get(node);
  }

  #kindOfNode(node: NodeId): PeerKind {
    return this.#options.voters().includes(node) ? 'voter' : 'learner';
  }

  #refuse(witness: NodeId, kind: string): undefined {
    this.#options.onRefused(witness, kind);
    return undefined;
  }

  #fromWitness(from: NodeId, message: IncomingMessage): Message | undefined {
    switch (message.kind) {
      case 'raft':
        return this.#fromRaft(from, message.message, false);
      case 'propose': {
        const { command } = message;
        const isOwn = isWitnessCommand(command) && command.node === from;
        return isOwn && ownCommands.includes(command.kind)
          ? message
          : this.#refuse(from, 'propose');
      }
      case 'sealed-snapshot-wanted': {
        const line = this.#snapshotLine(from, message.line);
        if (line !== undefined) this.#options.transmit(from, line);
        return undefined;
      }
      default:
        return message;
    }
  }

  /** `isTrusted`: the sender may write any entry. */
  #fromRaft(from: NodeId, message: RaftMessage, isTrusted: boolean): Message | undefined {
    if (message?.kind === 'snapshot') {
      const isSealedSnapshot = !isTrusted || this.#snapshots.isSealed(from, message);
      return isSealedSnapshot ? this.#openSnapshot(from, message) : { kind: 'raft', message };
    }
    if (message?.kind !== 'append') return message && { kind: 'raft', message };
    if (!Array.isArray(message.entries)) return undefined;
    const entries: Entry[] = [];
    for (const entry of message.entries) {
      const opened = this.#openEntry(entry, isTrusted);
      if (opened === undefined) return this.#unreadable(from, 'append');
      entries.push(opened);
    }
    return { kind: 'raft', message: { ...message, entries } };
  }

  /** Without the key this node cannot know whether the witness is at fault. */
  #unreadable(from: NodeId, kind: string): undefined {
    const cipher = this.#options.cipher();
    return cipher === undefined || cipher.lacksKey?.() ? undefined : this.#refuse(from, kind);
  }

  #openEntry(entry: Entry, isTrusted: boolean): Entry | undefined {
    if (entry?.kind === 'command' && isSealed(entry.command)) {
      const { index, term, kind } = entry;
      if (!Number.isInteger(index) || !Number.isInteger(term)) return undefined;
      const text = this.#options.cipher()?.open(entry.command.box, placeOf(entry), index);
      return text === undefined ? undefined : { index, term, kind, command: JSON.parse(text) };
    }
    if (isTrusted) return entry;
    if (!Number.isInteger(entry?.index) || !Number.isInteger(entry.term)) return undefined;
    const { index, term } = entry;
    // Raft does not read what is committed here: it may be plain text from before feature level 11.
    if (entry.kind === 'no-op' || index <= this.#options.node().state.index) {
      return { index, term, kind: 'no-op' };
    }
    if (entry.kind === 'configuration') return isVoterSet(entry.configuration) ? entry : undefined;
    if (entry.kind !== 'command' || !isWitnessCommand(entry.command)) return undefined;
    const { kind, node } = entry.command;
    const makesWitness =
      kind === 'shared-witness' && this.#peer(node as NodeId)?.isSharedWitness !== true;
    return makesWitness ? undefined : entry;
  }

  #openSnapshot(from: NodeId, piece: SnapshotMessage): Message | undefined {
    const cipher = this.#options.cipher();
    if (cipher === undefined) return undefined;
    const message = isSoundPiece(piece) ? this.#snapshots.receive(from, piece, cipher) : undefined;
    if (message === undefined) return this.#unreadable(from, 'snapshot');
    if (message.kind === 'snapshot') return { kind: 'raft', message };
    this.#options.transmit(from, { kind: 'raft', message });
    return undefined;
  }

  /** A list of what a witness gets, so that a new kind of message is withheld. */
  #forWitness(to: NodeId, message: Message): Message | SnapshotLine | undefined {
    switch (message.kind) {
      case 'raft':
        return this.#raftForWitness(to, message.message);
      case 'propose':
        // It is repeated until a node leads.
        return isWitnessCommand(message.command) ? message : undefined;
      case 'question': {
        const { request } = message;
        if (request.kind !== 'ask-host' || request.question.kind === 'power') return message;
        // It answers all others with the same refusal, and they may contain a command line.
        return { ...message, request: { ...request, question: { kind: 'check-up' } } };
      }
      case 'loss':
      case 'pair':
      case 'clock':
      case 'distances':
      case 'echo-request':
      case 'echo':
      case 'log-health':
      case 'read-request':
      case 'package-offer':
        return message;
      default:
        return undefined;
    }
  }

  #raftForWitness(to: NodeId, message: RaftMessage): Message | SnapshotLine | undefined {
    if (message.kind === 'snapshot') {
      const { term, acknowledged } = message;
      // The lines of a sealed snapshot have no place for the reminder of R18.
      const reminder = { kind: 'heartbeat', term, commit: 0, round: 0, acknowledged } as const;
      if (acknowledged !== undefined)
        this.#options.transmit(to, { kind: 'raft', message: reminder });
      return this.#snapshotLine(to, 0);
    }
    if (message.kind === 'heartbeat-reply' && message.history !== undefined) {
      return { kind: 'raft', message: { ...message, history: outlineOnly(message.history) } };
    }
    if (message.kind !== 'append') return { kind: 'raft', message };
    const cipher = this.#options.cipher();
    if (cipher === undefined) return undefined;
    const entries = message.entries.map((entry) => sealedEntry(entry, cipher));
    const previousHash = message.previousHash && outlineOnly(message.previousHash);
    return { kind: 'raft', message: { ...message, entries, previousHash } };
  }

  #snapshotLine(witness: NodeId, line: number): SnapshotLine | undefined {
    const cipher = this.#options.cipher();
    return cipher && this.#snapshots.line(witness, line, cipher);
  }
}

/** A witness can send any JSON, and even the conversion of such a value to a text can throw. */
function isSoundPiece(piece: SnapshotMessage): boolean {
  const { term, index, snapshotTerm, configurationIndex, offset } = piece;
  return (
    [term, index, snapshotTerm, configurationIndex, offset].every(Number.isInteger) &&
    typeof piece.text === 'string' &&
    typeof piece.last === 'boolean' &&
    isVoterSet(piece.configuration)
  );
}

/** With a hash of whole commands, a witness could test guesses of a password. */
function outlineOnly({ after, to, outline }: HistoryHash): HistoryHash {
  return { after, to, outline };
}

function sealedEntry(entry: Entry, cipher: LogBoxes): Entry {
  if (entry.kind !== 'command') return entry;
  const command: SealedCommand = {
    kind: 'sealed',
    box: cipher.seal(JSON.stringify(entry.command), placeOf(entry)),
    shown: shownCommand(entry.command as Command, (text) => cipher.digest(text)),
  };
  return { ...entry, command };
}

/** A witness cannot repeat an entry at another place. */
function placeOf({ index, term }: Entry): string {
  return `entry ${index} ${term}`;
}
