import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import { unreachable } from '../../../base/assert.ts';
import type { Instant } from '../../../base/instant.ts';
import { Prng } from '../../../base/prng.ts';
import { Heart } from '../../../core/membership/heart.ts';
import type { HeartEffect, HeartInput } from '../../../core/membership/heart-machine.ts';
import type { AgentToHeart } from '../../../core/membership/heart-protocol.ts';
import type { LogLimits, NodeEffect, NodeInput, PeerAddress } from '../../../core/node/node-io.ts';
import { NodeMachine } from '../../../core/node/node-machine.ts';
import type { PeerMessage } from '../../../core/node/peer-message.ts';
import { nodeNoteText } from '../../../daemon/node-note-text.ts';
import type { SnapshotLine } from '../../../daemon/sealed-snapshots.ts';
import { Driver } from '../../../driver/driver.ts';
import type { Clock } from '../../../driver/ports.ts';
import { HeartMemoryFile } from '../../../heart/heart-memory.ts';
import { heartNoteText } from '../../../heart/heart-note-text.ts';
import { nextRun, raiseRun } from '../../../heart/run-number.ts';
import type { ClusterSecrets } from '../../../model/command.ts';
import type { NodeId } from '../../../model/ids.ts';
import { linkNumber } from '../../../model/network/member-links.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import type { MemberAddress } from '../../../model/status.ts';
import { FEATURE_LEVEL, VERSION } from '../../../model/version.ts';
import { damageText } from '../../../runtime/disk/damaged-log.ts';
import { witnessLog } from '../../../runtime/disk/log-kinds.ts';
import { LogStore } from '../../../runtime/disk/log-store.ts';
import type { WriteCheck } from '../../../runtime/disk/write-check.ts';
import { keepSeeds } from '../../../runtime/identity/keep-seeds.ts';
import {
  failedSyncMark,
  loadNodeFile,
  logDirectory,
  type NodeFile,
  storeNodeFile,
} from '../../../runtime/identity/node-file.ts';
import type { Urgency } from '../../../runtime/journal.ts';
import type { LocalLink } from '../../../runtime/net/datagram-link.ts';
import type { DatagramKey } from '../../../runtime/net/datagram-seal.ts';
import { Datagrams } from '../../../runtime/net/datagrams.ts';
import { datagramConfiguration } from '../../../runtime/net/heart-network.ts';
import { PairSecrets } from '../../../runtime/net/pair-secrets.ts';
import { Streams } from '../../../runtime/net/streams.ts';
import { type LoadedCredentials, loadCredentials } from '../../../runtime/pki/node-credentials.ts';
import { AlarmClock } from '../../../runtime/time/alarm-clock.ts';
import { WallWatch } from '../../../runtime/time/wall-watch.ts';
import { PeerAnswers } from './peer-answers.ts';
import { SnapshotFetcher } from './snapshot-fetcher.ts';

/** If all nodes refuse this one for this time, it was removed: a new node is not known to all of them at first. */
const REMOVED_AFTER_MS = 30_000;
/** The nodes ask whether a quiet connection still works; this end only has to notice when they no longer do. */
const streamLimits = { pingAfterMs: 10_000, silenceMaxMs: 15_000, strangersMax: 32 } as const;
/** The entries of many clusters are in memory. A node that is further behind gets a snapshot, which is small. */
const logLimits: LogLimits = { snapshotEvery: 200, tailEntries: 50 };

type Message = PeerMessage | SnapshotLine;

/** Why a voter has ended. */
export type VoterEnd =
  /** The voter's cluster has removed it. */
  | { readonly kind: 'removed' }
  /** The voter's program or its disk failed: it starts again after a while. */
  | { readonly kind: 'failed'; readonly reason: string };

export interface ClusterVoterOptions {
  readonly directories: NodeDirectories;
  readonly report: (urgency: Urgency, text: string) => void;
  /** Asked after each step. Until its first yes this node is no member, so that it cannot get resources. */
  readonly hasRole: (voter: ClusterVoter) => boolean;
  /** False: it does not report itself as a shared witness, and answers no orders. */
  readonly isSharedWitness: boolean;
  /** The voters of a process share it. */
  readonly writeCheck: Pick<WriteCheck, 'run'>;
  /** Called once. The ports are closed by then, or will be soon. */
  readonly onEnd: (end: VoterEnd) => void;
}

/**
 * The voter of one cluster: the heart and the agent of a node that runs nothing, with ports, keys and a log of their
 * own. Whatever fails in here ends this voter, never the process.
 */
export class ClusterVoter {
  readonly node: NodeFile;
  readonly #options: ClusterVoterOptions;
  readonly #run: number;
  readonly #memory: HeartMemoryFile;
  readonly #log: LogStore;
  readonly #clock = new AlarmClock();
  readonly #wall = new WallWatch(this.#clock.clock);
  readonly #datagrams: Datagrams;
  readonly #keys = new Map<string, DatagramKey>();
  readonly #pairs: PairSecrets;
  readonly #streams: Streams;
  readonly #heart: Driver<HeartInput, HeartEffect>;
  readonly #machine: NodeMachine;
  readonly #agent: Driver<NodeInput, NodeEffect>;
  #links: readonly MemberAddress[];
  #isEnded = false;
  /** Messages of the agent to the heart while this node may not join yet. */
  #heldBack: AgentToHeart[] | undefined = [];
  #nextRequest = 1;
  readonly #asked = new Map<number, (response: ApiResponse) => void>();
  readonly #answers: PeerAnswers;
  readonly #snapshots: SnapshotFetcher;
  /** Since when nodes refuse this one, without a stream to any. */
  #refusedSinceMs: number | undefined;
  #hasLeft = false;
  /** Called when the lease is long enough for a restart. */
  #mayEnd: (() => void) | undefined;

  private constructor(
    options: ClusterVoterOptions,
    node: NodeFile,
    credentials: LoadedCredentials,
    log: LogStore,
  ) {
    const { directories } = options;
    this.#options = options;
    this.node = node;
    this.#links = node.links;
    this.#log = log;
    this.#run = nextRun(directories).run;
    this.#memory = new HeartMemoryFile(directories.run);
    this.#datagrams = new Datagrams({
      self: node.node,
      number: node.number,
      clusterUuid: node.clusterId,
      run: this.#run,
      links: numbered(node.links),
      onPacket: (from, link, packet) =>
        this.#guard(() => this.#heart.feed({ kind: 'packet', from, link, packet })),
    });
    this.#pairs = new PairSecrets({
      node,
      keyPem: credentials.keyPem,
      stateDirectory: directories.state,
      onNetwork: (network) =>
        this.#guard(() =>
          this.#datagrams.configure(datagramConfiguration(node.clusterId, network, this.#keys)),
        ),
      onTrouble: (text) => options.report('warning', text),
    });
    this.#streams = this.#makeStreams(credentials);
    this.#answers = new PeerAnswers({
      self: node.node,
      send: (to, message) => this.#streams.send(to, message),
      ask: (request) => this.ask(request),
      fail: (error) => this.fail(error),
    });
    const now = this.#clock.now();
    const heart = new Heart({
      self: node.node,
      run: this.#run,
      memory: this.#memory.load(),
      note: this.#memory.loadNote(),
      now,
      prng: new Prng(this.#run),
      isEmbedded: true,
      cannotPause: true,
    });
    this.#heart = new Driver<HeartInput, HeartEffect>(
      heart,
      { kind: 'wake' },
      (effect) => this.#performHeart(effect),
      this.#guardedClock(),
    );
    this.#machine = new NodeMachine({
      self: node.node,
      version: VERSION,
      level: FEATURE_LEVEL,
      addresses: node.links,
      linksAt: node.linksAt,
      disk: log.state,
      seeds: node.seeds,
      secrets: node.secrets,
      admittedAt: node.admittedAt,
      prng: new Prng(Math.floor(now * 1000) ^ node.number),
      now,
      wallOffsetMs: this.#wall.offsetMs,
      firstOperation: Math.floor(now),
      isSharedWitness: options.isSharedWitness,
      isHeartEmbedded: true,
      logLimits,
    });
    this.#snapshots = new SnapshotFetcher({
      self: node.node,
      machine: this.#machine,
      feed: (input) => this.feed(input),
      send: (to, message) => this.#streams.send(to, message),
      nowMs: () => performance.now(),
    });
    this.#agent = new Driver<NodeInput, NodeEffect>(
      this.#machine,
      { kind: 'wake' },
      (effect) => this.#performAgent(effect),
      this.#guardedClock(),
    );
  }

  /** Rejects with a `DiskError`, `PortError` or `CredentialError` if this voter cannot work. */
  static async start(options: ClusterVoterOptions): Promise<ClusterVoter> {
    const { directories } = options;
    const node = loadNodeFile(directories);
    const credentials = loadCredentials(directories.etc);
    let voter: ClusterVoter | undefined;
    const feed = (input: NodeInput): void => voter?.feed(input);
    const log = await LogStore.openToRepair({
      directory: logDirectory(directories),
      identity: { clusterUuid: node.clusterId, node: node.node },
      kind: witnessLog,
      failedSyncMark: failedSyncMark(directories),
      onWritten: (ticket) => feed({ kind: 'persisted', ticket }),
      onTrouble: (error, isFinal) => {
        feed({ kind: 'disk-trouble', reason: error.message });
        if (isFinal) voter?.fail(error);
      },
      onRecovered: () => feed({ kind: 'disk-trouble', reason: undefined }),
    });
    if (log.damage !== undefined) options.report('error', damageText(log.damage));
    try {
      voter = new ClusterVoter(options, node, credentials, log);
      await voter.#begin();
      return voter;
    } catch (error) {
      await (voter?.close() ?? log.close());
      throw error;
    }
  }

  feed(input: NodeInput): void {
    this.#guard(() => {
      this.#agent.feed(input);
      this.#snapshots.look();
      if (this.#options.hasRole(this) && this.#heldBack !== undefined) this.#join(this.#heldBack);
    });
  }

  /** Notices a step of the wall clock. */
  lookAtClock(): void {
    const offsetMs = this.#wall.look();
    if (offsetMs !== undefined) this.feed({ kind: 'wall-clock', offsetMs });
  }

  /** Sends a request to the cluster, or to the state machine of this node. */
  ask(request: ApiRequest): Promise<ApiResponse> {
    const { promise, resolve } = Promise.withResolvers<ApiResponse>();
    const id = this.#nextRequest;
    this.#nextRequest += 1;
    this.#asked.set(id, resolve);
    this.feed({ kind: 'request', id, request });
    return promise;
  }

  #join(messages: readonly AgentToHeart[]): void {
    this.#heldBack = undefined;
    this.#heart.feed({ kind: 'agent-up' });
    for (const message of messages) this.#heart.feed({ kind: 'agent', message });
  }

  /** The applied state of its cluster. */
  get state(): NodeMachine['state'] {
    return this.#machine.state;
  }

  /** Whether it votes and is a member at present. */
  get isVoting(): boolean {
    const { raft, incarnation } = this.#machine;
    const { configuration } = raft.configurationStatus();
    return (
      raft.condition === 'whole' && incarnation > 0 && configuration.voters.includes(this.node.node)
    );
  }

  /** Why it has no vote although everything here works. */
  get trouble(): string | undefined {
    const { condition } = this.#machine.raft;
    if (condition === 'differs') {
      return 'it has another history than its nodes: "systemctl restart holdfast-witness" fetches theirs';
    }
    if (!this.#isRefused) {
      return condition === 'damaged'
        ? `${damageText(this.#log.damage)}; it waits for a repair by the leader`
        : undefined;
    }
    const { cluster, clusterId } = this.node;
    return `its nodes refuse this witness: if it was removed there, run "holdfast witness leave ${cluster ?? clusterId}"`;
  }

  /** Number of packets, messages and connections that have arrived, whether they were genuine or not. */
  get arrivals(): number {
    return this.#datagrams.arrivals + this.#streams.arrivals;
  }

  /** Asks the nodes for a lease that outlasts a restart, and then closes everything. */
  async stop(): Promise<void> {
    if (this.#isEnded) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#mayEnd = resolve;
    this.#guard(() => this.#heart.feed({ kind: 'hand-over' }));
    await promise;
    await this.close();
  }

  async close(): Promise<void> {
    this.#isEnded = true;
    this.#mayEnd?.();
    this.#heart.stop();
    this.#agent.stop();
    await Promise.all([
      this.#datagrams.close(),
      this.#streams.close(),
      this.#pairs.close(),
      this.#log.close(),
    ]);
  }

  fail(error: unknown): void {
    this.#end({ kind: 'failed', reason: error instanceof Error ? error.message : `${error}` });
  }

  get #isRefused(): boolean {
    const since = this.#refusedSinceMs ?? Number.POSITIVE_INFINITY;
    return performance.now() - since >= REMOVED_AFTER_MS;
  }

  async #begin(): Promise<void> {
    await this.#datagrams.start();
    await this.#streams.start();
    this.#heart.feed({ kind: 'wake' });
  }

  #end(end: VoterEnd): void {
    if (this.#isEnded) return;
    void this.close().catch(() => {});
    this.#options.onEnd(end);
  }

  /** No mistake in the machines of one cluster may end the process, which has others. */
  #guard(act: () => void): void {
    if (this.#isEnded) return;
    try {
      act();
    } catch (error) {
      this.fail(error);
    }
  }

  #guardedClock(): Clock {
    const clock = new AlarmClock();
    return {
      now: (): Instant => clock.now(),
      setAlarm: (at, callback) => clock.setAlarm(at, () => this.#guard(callback)),
    };
  }

  #makeStreams(credentials: LoadedCredentials): Streams {
    const { node, clusterId, links } = this.node;
    return new Streams({
      self: node,
      clusterUuid: clusterId,
      links,
      credentials,
      limits: streamLimits,
      onMessage: (from, message) => this.#guard(() => this.#receive(from, message as Message)),
      onCertificate: (peer, certificate) => this.#pairs.meet(peer, certificate),
      onUp: (peer) => {
        this.#refusedSinceMs = undefined;
        this.feed({ kind: 'stream', peer, up: true });
      },
      onDown: (peer) => this.feed({ kind: 'stream', peer, up: false }),
      onRefused: () => {},
      onRefusedByPeer: (_peer, refusal) => {
        if (refusal !== 'not-a-member' && refusal !== 'removed') return;
        this.#refusedSinceMs ??= performance.now();
        // Only a witness that has left can do without its log: a node that refuses it may not know it yet.
        if (this.#isRefused && this.#hasLeft) this.#end({ kind: 'removed' });
      },
      onJoin: (_request, _host, answer) => {
        const message = `${node} is a witness, which admits no nodes: connect to another voter`;
        answer({ kind: 'refused', code: 'unavailable', message, hint: undefined });
      },
    });
  }

  #receive(from: NodeId, message: Message): void {
    if (message.kind === 'sealed-snapshot') this.#snapshots.receive(from, message);
    else if (!this.#answers.receive(from, message)) this.feed({ kind: 'message', from, message });
  }

  #performHeart(effect: HeartEffect): void {
    switch (effect.kind) {
      case 'send':
        return this.#datagrams.send(effect.to, effect.link, effect.packet);
      case 'agent':
        return this.#agent.feed({ kind: 'heart', message: effect.message });
      case 'start-agent':
        return this.feed({ kind: 'wake' });
      case 'put-down': // Nothing runs here.
        return this.#heart.feed({ kind: 'put-down-progress', gate: effect.gate, left: [] });
      case 'set-address':
      case 'remove-address': {
        const error = 'a witness has no addresses';
        return this.#heart.feed({ kind: 'address-done', request: effect.request, error });
      }
      case 'release-addresses':
        return this.#heart.feed({ kind: 'addresses-released', error: undefined });
      case 'remember':
        return this.#memory.store(effect.memory);
      case 'remember-voter':
        return this.#memory.storeNote(effect.note);
      case 'remember-lease':
        return this.#memory.storeLease(effect.incarnation, effect.until);
      case 'outrun':
        raiseRun(this.#options.directories.run, effect.run);
        return this.fail(new Error(`another machine sends as ${this.node.node}: a copy of it?`));
      case 'may-end':
        return this.#mayEnd?.();
      case 'note':
        return this.#report(heartNoteText(effect.note, false));
      case 'kill-agent':
      case 'open-gate':
      case 'thaw-gate':
      case 'renew-addresses':
      case 'feed-watchdog':
      case 'use-watchdog':
      case 'outage-announced':
      case 'reset-host':
        return;
      default:
        return unreachable(effect);
    }
  }

  #performAgent(effect: NodeEffect): void {
    switch (effect.kind) {
      case 'send':
        this.#streams.send(effect.to, effect.message);
        return;
      case 'check-disk':
        void this.#options.writeCheck
          .run()
          .then((error) => this.feed({ kind: 'disk-checked', error }));
        return;
      case 'persist':
        return this.#log.write(effect.ticket, effect.write);
      case 'heart':
        if (this.#heldBack !== undefined) this.#heldBack.push(effect.message);
        else this.#heart.feed({ kind: 'agent', message: effect.message });
        return;
      case 'peers':
        return this.#peersChanged(effect.peers, effect.secrets);
      case 'links':
        return this.#linksChanged(effect.links, effect.since);
      case 'unfit':
        return this.fail(new Error(effect.reason));
      case 'note':
        return this.#report(nodeNoteText(effect.note));
      case 'end':
        this.#hasLeft = true;
        return this.#options.report('notice', effect.reason);
      case 'respond':
        this.#asked.get(effect.id)?.(effect.response);
        this.#asked.delete(effect.id);
        return;
      default:
        return; // Work of a node that runs resources, or of a leader.
    }
  }

  #peersChanged(peers: readonly PeerAddress[], secrets: ClusterSecrets): void {
    this.#streams.configure(
      peers.map(({ node, addresses, fingerprint }) => ({
        node,
        addresses,
        ...(fingerprint === undefined ? {} : { fingerprints: [fingerprint] }),
      })),
    );
    this.#pairs.configure(peers, secrets);
    const trouble = keepSeeds(this.#options.directories, peers);
    if (trouble !== undefined) this.#options.report('warning', trouble);
  }

  #linksChanged(links: readonly MemberAddress[], linksAt: number): void {
    const { directories } = this.#options;
    storeNodeFile(directories, { ...loadNodeFile(directories), links, linksAt });
    this.#links = links;
    this.#streams.relink(links);
    this.#datagrams.relink(numbered(links));
  }

  #report(line: { readonly urgency: Urgency; readonly text: string } | undefined): void {
    if (line !== undefined) this.#options.report(line.urgency, line.text);
  }
}

/** The links with the number by which datagrams name each path. */
function numbered(links: readonly MemberAddress[]): readonly LocalLink[] {
  return links.map((link, at) => ({ ...link, number: linkNumber(links, at) }));
}
