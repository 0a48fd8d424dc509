import type { Instant } from '../../../src/base/instant.ts';
import type {
  NodeEffect,
  NodeInput,
  NodeStart,
  PeerAddress,
} from '../../../src/core/node/node-io.ts';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import type { PeerMessage } from '../../../src/core/node/peer-message.ts';
import { LogKeys } from '../../../src/daemon/log-keys.ts';
import { PeerGate } from '../../../src/daemon/peer-gate.ts';
import type { SnapshotLine } from '../../../src/daemon/sealed-snapshots.ts';
import { SnapshotFetcher } from '../../../src/features/witness/process/snapshot-fetcher.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { LogCipher } from '../../../src/runtime/pki/log-cipher.ts';
import type { LogKey } from '../../../src/runtime/pki/log-key-file.ts';
import type { AgentMachine, Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';

/** The first log key, which every node has. */
const cipher = new LogCipher(Buffer.alloc(32, 7));
/** So that a few changes lead to snapshots. */
const SNAPSHOT_EVERY = 20;

/** Nodes behind their `PeerGate`, and a shared witness that fetches its snapshots, connected as their processes do it. */
export class SealingMachines implements Machines {
  readonly heart: Machines['heart'] = realMachines.heart;
  /** Everything that the witness has received since it is known as one, as JSON. */
  readonly seenByWitness: string[] = [];
  /** Kinds of its messages that nodes have refused. */
  readonly refused: string[] = [];
  /** The nodes that have left, and have reported that their program may end. */
  readonly ended: NodeId[] = [];
  /** The present machine of each member. */
  readonly running: Map<NodeId, NodeMachine> = new Map();
  /** These nodes know the witness before their log names it, as new nodes do from their admission. */
  readonly newcomers: Set<NodeId> = new Set();
  /** The nodes do not get the report of the witness yet, so they send it plain text, as below feature level 11. */
  isReportHeld = false;
  /** The later log keys on the disk of each node. */
  readonly keys: Map<NodeId, readonly LogKey[]> = new Map();
  readonly #witness: string;
  readonly #tailEntries: number;

  constructor(witness: string, tailEntries = 5) {
    this.#witness = witness;
    this.#tailEntries = tailEntries;
  }

  node(start: NodeStart): AgentMachine {
    const isSharedWitness = start.self === this.#witness;
    const logLimits = { snapshotEvery: SNAPSHOT_EVERY, tailEntries: this.#tailEntries };
    const machine = new NodeMachine({ ...start, isSharedWitness, logLimits });
    this.running.set(start.self, machine);
    return {
      step: isSharedWitness ? this.#witnessStep(machine, start) : this.#nodeStep(machine, start),
      get state() {
        return isSharedWitness ? undefined : machine.state;
      },
      deadline: () => machine.deadline(),
      peek: (request, now) => machine.peek(request, now),
    };
  }

  #nodeStep(machine: NodeMachine, start: NodeStart): AgentMachine['step'] {
    let now: Instant = start.now;
    let peers: readonly PeerAddress[] = start.seeds;
    const out: NodeEffect[] = [];
    const voters = (): readonly NodeId[] => machine.raft.configurationStatus().configuration.voters;
    const own = (): number => peers.find(({ node }) => node === start.self)?.number ?? 0;
    const keys: LogKeys = new LogKeys({
      self: start.self,
      get number() {
        return own();
      },
      node: () => machine,
      voters,
      holders: () => voters().filter((node) => node !== start.self),
      first: () => cipher,
      pairSecret: (number) =>
        peers.some((peer) => peer.number === number)
          ? Buffer.alloc(32, 2 ** number + 2 ** own())
          : undefined,
      store: {
        load: () => this.keys.get(start.self) ?? [],
        save: (all) => Boolean(this.keys.set(start.self, all)),
      },
      send: (to, message) => gate.send(to, message),
    });
    let lookedAt: Instant = now;
    const gate = new PeerGate({
      node: () => machine,
      peers: () => (this.newcomers.has(start.self) ? this.#withWitness(peers) : peers),
      voters,
      cipher: () => keys.boxes,
      transmit: (to, message) => out.push(sending(to, message)) > 0,
      onRefused: (_witness, kind) => this.refused.push(kind),
      nowMs: () => now,
    });
    const passed = (input: NodeInput): NodeInput => {
      if (input.kind !== 'message') return input;
      // As the leader, the witness would append its report itself.
      const isCampaign = input.message.kind === 'raft' && input.message.message.kind === 'pre-vote';
      if (this.isReportHeld && (isCampaign || isReport(input.message))) return { kind: 'wake' };
      const message = gate.receive(input.from, input.message);
      if (message === undefined) return { kind: 'wake' };
      if (!LogKeys.isOne(message)) return { ...input, message: message as PeerMessage };
      keys.receive(input.from, message);
      return { kind: 'wake' };
    };
    return (input, at) => {
      now = at;
      gate.look();
      if (now - lookedAt >= 1000) {
        lookedAt = now;
        keys.look();
      }
      for (const effect of machine.step(passed(input), now)) {
        if (effect.kind === 'end') this.ended.push(start.self);
        if (effect.kind === 'peers') peers = effect.peers;
        if (effect.kind === 'send') gate.send(effect.to, effect.message);
        else out.push(effect);
      }
      return out.splice(0);
    };
  }

  #withWitness(peers: readonly PeerAddress[]): readonly PeerAddress[] {
    return peers.map((peer) =>
      peer.node === this.#witness ? { ...peer, isSharedWitness: true } : peer,
    );
  }

  #witnessStep(machine: NodeMachine, { self, now: first }: NodeStart): AgentMachine['step'] {
    let now: Instant = first;
    const out: NodeEffect[] = [];
    const feed = (input: NodeInput): void => {
      out.push(...machine.step(input, now));
      fetcher.look();
    };
    const send = (to: NodeId, message: object): number => out.push(sending(to, message));
    const fetcher = new SnapshotFetcher({ self, machine, feed, send, nowMs: () => now });
    return (input, at) => {
      now = at;
      const message = input.kind === 'message' ? (input.message as Received) : undefined;
      const isKnown = machine.state.member(self)?.isSharedWitness === true;
      if (isKnown && message !== undefined) this.seenByWitness.push(JSON.stringify(message));
      if (input.kind === 'message' && message?.kind === 'sealed-snapshot') {
        fetcher.receive(input.from, message);
      } else feed(input);
      return out.splice(0);
    };
  }
}

type Received = PeerMessage | SnapshotLine;

function isReport(message: PeerMessage): boolean {
  return message.kind === 'propose' && message.command.kind === 'shared-witness';
}

/** The simulated streams carry any message. */
function sending(to: NodeId, message: object): NodeEffect {
  return { kind: 'send', to, message: message as PeerMessage };
}
