import { Basis } from '../../../base/basis.ts';
import { addMs, type Instant } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import { defaultOptions } from '../../../model/config.ts';
import type { InstanceId, NodeId } from '../../../model/ids.ts';
import { hazardProtocol } from '../../../model/lease/hazards.ts';
import { pauseMaxMsOf } from '../../../model/lease/lease-lost.ts';
import {
  ANNOUNCING_LEVEL,
  PAUSE_LEVEL,
  SELF_STOP_LEVEL,
  TURNS_LEVEL,
} from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { detectMinMsOf, isLargeCluster } from '../../../model/quorum/cluster-size.ts';
import type { Configure } from '../../membership/heart-parts.ts';
import type { HeartPeer, HeartTiming, HeartToAgent } from '../../membership/heart-protocol.ts';
import { ROUNDS_PER_LEASE } from '../../membership/lease.ts';
import { marginMs } from '../../membership/margin.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import { isLarge, type NodeContext } from '../context.ts';
import type { PeerAddress } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { nodePatience } from '../work/own-patience.ts';
import { GuardPlan, pausesAny } from './guard-plan.ts';
import type { OwnMembership } from './own-membership.ts';

/** Reports to the heart what it must know of the applied state, each thing when it changes. */
export class HeartLink implements NodePart {
  /** R8: the voter acks nothing before the log is applied up to here. */
  readonly #floor: number;
  readonly #sent = new Map<string, unknown>();
  readonly #peersBasis = new Basis();
  #others: readonly HeartPeer[] = [];
  readonly #guards = new GuardPlan();
  #guardVersion = 0;
  #guarded = 0;
  /** The heart has got the last stop plan in a pause, during which it drops no former entry. */
  #isPlanOfPause = false;
  #mayMakeWay = false;
  /** S of the newest `configure`, and of the newest one before the last `guard`. */
  #selfStopMs: number | undefined;
  #guardedSelfStopMs: number | undefined;
  readonly #detection: DetectionMemory;

  constructor(floor: number, detectMaxMs: number) {
    this.#floor = floor;
    this.#detection = new DetectionMemory(detectMaxMs);
  }

  deadline(): Instant | undefined {
    return this.#detection.deadline();
  }

  wake(context: NodeContext): void {
    this.#detection.wake(context);
  }

  fromHeart(message: HeartToAgent): void {
    if (message.kind === 'hello') this.reset();
    if (message.kind === 'guarded') this.guarded(message.version);
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const hazards = hazardProtocol.answerIn(input);
    if (hazards !== undefined && this.#guards.found(hazards)) context.changed();
  }

  /** There is a new heart, or a new channel to the same one: it knows nothing yet. */
  reset(): void {
    this.#sent.clear();
    this.#guardVersion = 0;
    this.#guarded = 0;
    this.#selfStopMs = undefined;
    this.#guardedSelfStopMs = undefined;
  }

  /** Whether the heart knows how to stop everything that could be running by now. */
  get isGuarded(): boolean {
    return this.#guardVersion === this.#guarded;
  }

  /** The heart has saved this S, or a shorter one: it has answered a later message. Undefined: that is not known. */
  get savedSelfStopMs(): number | undefined {
    return this.isGuarded ? this.#guardedSelfStopMs : undefined;
  }

  /** No operation begins before the heart has acknowledged the next stop plan, and so all messages up to now. */
  guardAgain(context: NodeContext): void {
    this.#guardVersion += 1;
    this.#sent.delete('guard');
    context.changed();
  }

  guarded(version: number): void {
    this.#guarded = Math.max(this.#guarded, version);
  }

  /**
   * Reports what has changed since the last report. `membership`: undefined
   * while the state is older than this node's admission.
   */
  report(
    peers: readonly PeerAddress[],
    membership: OwnMembership | undefined,
    interim: InterimWork,
    context: NodeContext,
  ): void {
    this.#mayMakeWay = interim.mayMakeWay(context);
    this.#reportDetection(peers, context);
    if (membership === undefined) return;
    // A worker's heart knows no other member: it must get them before it learns that it votes.
    if (!isLarge(context)) this.#reportVoters(context);
    const members = membership.facts(context);
    const alone = interim.outside === undefined ? {} : { alone: interim.outside };
    this.#sayOnce('applied', { reached: context.state.index >= this.#floor, members, alone }, () =>
      context.toHeart({ kind: 'applied', index: context.state.index, members, ...alone }),
    );
    this.#reportVoters(context);
    const entries = this.#guards.entries(context, interim);
    if (this.#isPlanOfPause && !context.isPaused) this.#sent.delete('guard');
    this.#sayOnce('guard', { entries, selfStopMs: this.#selfStopMs }, () => {
      this.#isPlanOfPause = context.isPaused;
      this.#guardedSelfStopMs = this.#selfStopMs;
      this.#guardVersion += 1;
      const index = interim.state === undefined ? context.state.index : undefined;
      context.toHeart({ kind: 'guard', version: this.#guardVersion, entries, index });
    });
  }

  /** R17: in place of `report` while the log is not whole. A heart that is running keeps all that it knows. */
  reportAbstention(context: NodeContext): void {
    const message = { kind: 'applied', index: 0, members: [], abstains: true } as const;
    this.#sayOnce('applied', message, () => context.toHeart(message));
  }

  /** R17: this voter may have granted with this Dmax before it lost its log. Call it with growing values. */
  mayHaveGranted(detectMaxMs: number, context: NodeContext): void {
    this.#detection.allows(detectMaxMs, context);
  }

  /** R8: a starting heart first gets the greatest recent Dmax, and then the present one. */
  #reportDetection(peers: readonly PeerAddress[], context: NodeContext): void {
    const { detectMaxMs } = context.state.config?.options ?? defaultOptions;
    if (!this.#detection.allows(detectMaxMs, context)) return;
    const { greatestMs } = this.#detection;
    if (!this.#sent.has('configure') && greatestMs > detectMaxMs) {
      this.#reportConfigure(peers, greatestMs, context);
    }
    this.#reportConfigure(peers, detectMaxMs, context);
    this.#detection.configured(detectMaxMs, context.now);
  }

  #reportConfigure(peers: readonly PeerAddress[], detectMaxMs: number, context: NodeContext): void {
    const options = context.state.config?.options ?? defaultOptions;
    if (this.#peersBasis.isNew(peers)) {
      this.#others = peers
        .filter((peer) => peer.node !== context.self)
        .map(({ node, addresses }) => ({ node, addresses }));
    }
    const others = this.#others;
    const own = context.state.member(context.self);
    const { level } = context.state;
    const nodes = context.state.members().length;
    const detectMinMs = detectMinMsOf(options, level, nodes);
    // R7: never longer than the log has it for this incarnation.
    const recordedMs = own?.presence === 'joined' ? own.selfStopMs : options.selfStopMs;
    this.#selfStopMs =
      level < SELF_STOP_LEVEL ? recordedMs : Math.min(recordedMs, options.selfStopMs);
    const timing: HeartTiming = {
      intervalMs: Math.round(detectMinMs / ROUNDS_PER_LEASE),
      detectMinMs,
      detectMaxMs,
      selfStopMs: this.#selfStopMs,
      marginMs: marginMs(detectMaxMs, options.selfStopMs),
      agentGraceMs: options.agentGraceMs,
    };
    const onLeaseLost = options.onLeaseLost === 'keep' ? 'keep' : 'stop';
    const role = {
      ...(isWitness(context) ? { witness: true as const } : {}),
      ...(dependsOnOldVoter(context) ? { wantsLongLease: true as const } : {}),
      ...(level >= TURNS_LEVEL ? { takesTurns: true as const } : {}),
      ...(isLargeCluster(level, nodes) ? { isLarge: true as const } : {}),
      ...(this.#mayMakeWay ? { mayMakeWay: true as const } : {}),
      ...hiccupTimes(context),
    };
    this.#sayOnce('configure', { others, timing, onLeaseLost, ...role }, () =>
      context.toHeart({ kind: 'configure', peers: others, timing, onLeaseLost, ...role }),
    );
  }

  #reportVoters(context: NodeContext): void {
    const status = context.raft.configurationStatus();
    if (status.configurationIndex > status.applied || status.configuration.voters.length === 0) {
      return;
    }
    const { configurationIndex: configuration } = status;
    const { voters } = status.configuration;
    this.#sayOnce('voters', { configuration, voters }, () =>
      context.toHeart({ kind: 'voters', configuration, voters }),
    );
  }

  /** A copy that this node has demoted without a lease need not be stopped any more. */
  demoted(instance: InstanceId, assignment: number): void {
    this.#guards.demoted(instance, assignment);
  }

  #sayOnce(what: string, value: unknown, say: () => void): void {
    const isSame = isSameData(this.#sent.get(what), value);
    // Large parts stay the same objects while they do not change, so the next comparison is quick.
    this.#sent.set(what, value);
    if (!isSame) say();
  }
}

function hiccupTimes({ state, self }: NodeContext): Pick<Configure, 'pauseMaxMs' | 'patienceMs'> {
  const { config, level } = state;
  if (config === undefined || level < PAUSE_LEVEL) return {};
  const pauseMaxMs = pausesAny(state) ? pauseMaxMsOf(config) : 0;
  return { pauseMaxMs, patienceMs: nodePatience(state, self)?.ms };
}

/** Of one or two voters each is needed, so the upgrade of an old one would cost this node its lease. */
function dependsOnOldVoter({ raft, state, self }: NodeContext): boolean {
  if (state.level >= ANNOUNCING_LEVEL) return false;
  const { voters } = raft.configurationStatus().configuration;
  const isOld = (voter: NodeId): boolean =>
    voter !== self && (state.member(voter)?.level ?? ANNOUNCING_LEVEL) < ANNOUNCING_LEVEL;
  return voters.length <= 2 && voters.some(isOld);
}

/**
 * R8: the greatest Dmax with which this voter may have granted recently. It is on disk before the heart may use it. A
 * lower value replaces it only when one old Dmax has passed, so that a voter is silent for long enough after a start.
 */
export class DetectionMemory {
  /** The longest grant that is on disk, in ms; 0: nothing was ever granted. */
  #onDiskMs: number;
  #writingMs: number | undefined;
  /** When the lower value may be written; set exactly while the heart grants by a lower one. */
  #lowerAt: Instant | undefined;
  #configuredMs: number | undefined;

  constructor(onDiskMs: number) {
    this.#onDiskMs = onDiskMs;
  }

  /** The first value that a starting heart must get. */
  get greatestMs(): number {
    return this.#onDiskMs;
  }

  deadline(): Instant | undefined {
    return this.#lowerAt;
  }

  /** Whether the heart may use this Dmax now; if not, it may once the value is on disk. */
  allows(wantedMs: number, context: NodeContext): boolean {
    if (wantedMs <= this.#onDiskMs) return true;
    this.#write(wantedMs, context);
    return false;
  }

  configured(dmaxMs: number, now: Instant): void {
    if (dmaxMs === this.#configuredMs) return;
    this.#configuredMs = dmaxMs;
    this.#lowerAt = dmaxMs < this.#onDiskMs ? addMs(now, this.#onDiskMs) : undefined;
  }

  wake(context: NodeContext): void {
    if (this.#lowerAt === undefined || context.now < this.#lowerAt) return;
    this.#lowerAt = undefined;
    if (this.#configuredMs !== undefined) this.#write(this.#configuredMs, context);
  }

  #write(detectMaxMs: number, context: NodeContext): void {
    if (this.#writingMs === detectMaxMs) return;
    this.#writingMs = detectMaxMs;
    context.persist({ detectMaxMs }, () => {
      this.#onDiskMs = detectMaxMs;
      if (this.#writingMs === detectMaxMs) this.#writingMs = undefined;
      context.changed();
    });
  }
}
