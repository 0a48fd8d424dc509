import { unreachable } from '../../../base/assert.ts';
import { Basis } from '../../../base/basis.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { defaultOptions } from '../../../model/config.ts';
import { isBeingFenced } from '../../../model/fencing/fencing.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { EQUALS_LEVEL, MAINTENANCE_LEVEL, RUNS_LEVEL, TRIAL_LEVEL } from '../../../model/levels.ts';
import { type InstanceStatus, isIntact, type MemberStatus } from '../../../model/status.ts';
import type { HeartToAgent, MemberFact } from '../../membership/heart-protocol.ts';
import { isLost } from '../alone/interim-state.ts';
import { abstains, isWorker, type NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { mayStop } from '../leader/leave-check.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodeStart } from '../node-io.ts';
import type { DiskCheck } from './disk-check.ts';
import type { FormerJoins } from './former-joins.ts';
import type { OwnLinks } from './own-links.ts';
import type { OwnRemoval } from './own-removal.ts';
import { PartnerFirst } from './partner-first.ts';

/** A node that boots has caught up with the log by then. */
const LOG_CATCH_UP_MS = 3000;
/** A node that is lost this soon after its join waits before the next one: this long at first, then twice as long. */
const SOON_MS = 10_000;
const FIRST_WAIT_MS = 1000;
const LONGEST_WAIT_MS = 60_000;

/** What a node that is no member runs alone. */
type Alone = NonNullable<(Command & { readonly kind: 'join' })['alone']>;

type Phase =
  /** The heart has not reported yet. */
  | { readonly kind: 'waiting-for-heart' }
  /** The heart has reported its incarnation; the log decides whether that is still valid. */
  | { readonly kind: 'heart-known'; readonly incarnation: number }
  /** R12: before a join everything of the former incarnation is stopped. */
  | { readonly kind: 'putting-down'; readonly then: 'join' | 'leave'; readonly former: number }
  | { readonly kind: 'down'; readonly since: Instant }
  /** An earlier agent has continued alone in this gate, which is still open. */
  | { readonly kind: 'was-alone'; readonly gate: number }
  /** The node continues alone with what may overlap, and joins with that. */
  | { readonly kind: 'alone'; readonly alone: Alone }
  | { readonly kind: 'joining'; readonly previous: number; readonly alone: Alone | undefined }
  | { readonly kind: 'member'; readonly incarnation: number }
  | { readonly kind: 'leaving'; readonly incarnation: number }
  /** Everything has stopped; the log does not say yet that this node has left. */
  | { readonly kind: 'asking-leave' }
  /** `isReported`: its program may end, and that was reported. Until then its vote is needed. */
  | { readonly kind: 'left'; readonly isReported: boolean };

/** A disk that is nearly full fails and recovers repeatedly: the cluster learns only of lasting failures. */
const BAD_AFTER_MS = 2000;
const GOOD_AFTER_MS = 10_000;

/** How this node joins the cluster and leaves it. */
export class OwnMembership {
  readonly #links: Pick<OwnLinks, 'addresses'>;
  readonly #proposals: PendingProposals;
  readonly #watchdogMs: number | undefined;
  readonly #watchdogResetMs: number | undefined;
  readonly #formerJoins: Pick<FormerJoins, 'isOnDisk' | 'areApplied'>;
  readonly #diskCheck: Pick<DiskCheck, 'hasAnswered'>;
  readonly #removal: Pick<OwnRemoval, 'isRemoved'>;
  readonly #partner = new PartnerFirst();
  readonly #disk = new DiskReport();
  readonly #factsBasis = new Basis();
  #facts: readonly MemberFact[] = [];
  #phase: Phase = { kind: 'waiting-for-heart' };
  /** The node leaves or has left because the whole cluster is stopped. */
  #isHalting = false;
  /** The cluster was seen to stop since this host booted, so the start of this host is not meant to end that. */
  #sawHalt: boolean;
  /** The last incarnation that the heart has stopped on this boot; 0: none. */
  #putDownLast = 0;
  readonly #hasUnorderedStart: () => boolean;
  /** H7: the heart was asked to keep its frozen processes, and has not reported their end. */
  #sparesPause = false;
  /** No incarnation has ended on this boot. */
  #isAfterBoot = false;
  /** The heart also knows this of an incarnation that has ended before its own start. */
  #retired = 0;
  #joinedAt: Instant | undefined;
  /** Delay before the next join; 0 while joins last. */
  #waitMs = 0;
  #joinFrom: Instant | undefined;
  /** Since when this node, which has just booted, sees the cluster stopping. */
  #stoppingSince: Instant | undefined;

  constructor(
    links: Pick<OwnLinks, 'addresses'>,
    proposals: PendingProposals,
    formerJoins: Pick<FormerJoins, 'isOnDisk' | 'areApplied'>,
    diskCheck: Pick<DiskCheck, 'hasAnswered'>,
    host: Pick<NodeStart, 'watchdogMs' | 'watchdogResetMs' | 'sawHalt'> = {},
    removal: Pick<OwnRemoval, 'isRemoved'> = { isRemoved: false },
    hasUnorderedStart: () => boolean = () => false,
  ) {
    this.#hasUnorderedStart = hasUnorderedStart;
    this.#removal = removal;
    this.#formerJoins = formerJoins;
    this.#diskCheck = diskCheck;
    this.#watchdogMs = host.watchdogMs;
    this.#watchdogResetMs = host.watchdogResetMs;
    this.#sawHalt = host.sawHalt ?? false;
    this.#links = links;
    this.#proposals = proposals;
  }

  /** The incarnation in which this node works; 0 while it is no member. */
  get incarnation(): number {
    const phase = this.#phase;
    return phase.kind === 'member' || phase.kind === 'leaving' ? phase.incarnation : 0;
  }

  /** `reason`: why writes wait; undefined: they do not. */
  diskChanged(reason: string | undefined, now: Instant): void {
    this.#disk.changed(reason, now);
  }

  /** The node has asked the heart to end an incarnation, and has no answer yet. */
  get isPuttingDown(): boolean {
    return this.#phase.kind === 'putting-down' && this.#phase.former !== 0;
  }

  /** The present incarnation began with a join of this process. */
  get hasJoinedItself(): boolean {
    return this.#joinedAt !== undefined && this.incarnation !== 0;
  }

  get hasLeft(): boolean {
    return this.#phase.kind === 'left';
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello' && message.alone)
      this.#phase = { kind: 'was-alone', gate: message.alone };
    else if (message.kind === 'hello') this.heartHello(message.incarnation, context);
    if (message.kind === 'deadline-passed') this.rejoin(message.incarnation, context);
    if (message.kind !== 'all-down' || (message.isPaused && !this.#sparesPause)) return;
    this.#sparesPause &&= message.isPaused === true;
    this.allDown(message.retired, context);
  }

  /** A heart is connected: the same as before, one that continues from its memory, or a new one. */
  heartHello(incarnation: number, context: NodeContext): void {
    if (this.#phase.kind === 'left') return;
    this.#phase = { kind: 'heart-known', incarnation };
    this.advance(context);
  }

  /** Since when nothing runs here and this node could join; undefined: it is a member, or not ready. */
  get waitsSince(): Instant | undefined {
    if (this.#removal.isRemoved) return undefined;
    return this.#phase.kind === 'down' ? this.#phase.since : undefined;
  }

  /** This node continues alone although it is no member. */
  get isAlone(): boolean {
    return 'alone' in this.#phase && this.#phase.alone !== undefined;
  }

  /** The gate of an earlier agent, until `beAlone` or `endAlone`. */
  get formerGate(): number | undefined {
    return this.#phase.kind === 'was-alone' ? this.#phase.gate : undefined;
  }

  beAlone(alone: Alone): void {
    this.#phase = { kind: 'alone', alone };
  }

  /** Whether this node can join without a stop of what it runs alone. */
  mayJoinAlone({ state, self }: NodeContext): boolean {
    const isFenced = isBeingFenced(state.fencing, self, state.member(self)?.incarnation ?? 0);
    const isPlain = state.halt === undefined && state.disarmed === undefined && !isFenced;
    return state.level >= EQUALS_LEVEL && state.memberCount <= 2 && isPlain && !this.#sparesPause;
  }

  /** Ends this incarnation immediately, also without a quorum (R12). False: it is ending or has ended. */
  rejoin(incarnation: number, context: NodeContext): boolean {
    if (!('incarnation' in this.#phase) || this.#phase.incarnation !== incarnation) return false;
    this.#putDown('join', incarnation, context);
    context.changed();
    return true;
  }

  /** Stops everything that this node runs for the cluster, so that other nodes can take over. */
  giveUp(context: NodeContext): void {
    const phase = this.#phase;
    if (this.isAlone || phase.kind === 'was-alone') this.endAlone(context);
    else if ('incarnation' in phase && phase.incarnation !== 0)
      this.rejoin(phase.incarnation, context);
  }

  endAlone(context: NodeContext): void {
    this.#putDown('join', 0, context);
  }

  /** `retired`: no gate opens again up to this incarnation. Only that answers the request to stop (R12). */
  allDown(retired: number, context: NodeContext): void {
    if (this.#phase.kind !== 'putting-down' || retired < this.#phase.former) return;
    this.#isAfterBoot = retired === 0;
    this.#retired = retired;
    if (this.#phase.then === 'leave') {
      this.#phase = { kind: 'asking-leave' };
      this.#askLeave(context);
    } else {
      this.#phase = { kind: 'down', since: context.now };
    }
    this.advance(context);
  }

  /** The resources move away first; then the node stops what is left, and reports that it has left. */
  leave(context: NodeContext, keepsReleased = false): void {
    if (this.#phase.kind !== 'member') return;
    const { incarnation } = this.#phase;
    const { self: node, wallMs: atMs } = context;
    this.#phase = { kind: 'leaving', incarnation };
    this.#proposals.add(
      `leaving ${incarnation}`,
      {
        kind: 'leaving',
        node,
        incarnation,
        on: true,
        ...(keepsReleased && { keepsReleased }),
        atMs,
      },
      (state) => state.leaving.includes(node) || state.member(node)?.presence !== 'joined',
      context.now,
    );
    this.advance(context);
  }

  /** Compares with the applied state after every change. */
  advance(context: NodeContext): void {
    const member = context.state.member(context.self);
    if (member === undefined || context.state.config === undefined || abstains(context)) return;
    // After a boot, this node knows only from the answer to a put-down that nothing runs here.
    if (this.#removal.isRemoved && !this.rejoin(0, context)) this.giveUp(context);
    if (this.#removal.isRemoved) return;
    switch (this.#phase.kind) {
      case 'waiting-for-heart':
      case 'was-alone':
        return;
      case 'heart-known':
        return this.#compare(this.#phase.incarnation, member, context);
      case 'down':
        // Frozen processes keep their locks, for which a successor may wait.
        if (this.#sparesPause && !mayResume(member, context))
          return this.#putDown('join', this.#putDownLast, context);
        if (isBeingFenced(context.state.fencing, member.node, member.incarnation)) return;
        if (this.#waitsForStart(context)) return;
        if (this.#isAfterBoot && this.#partner.waits(context)) return;
        return this.#joinIfReady(member, undefined, context);
      case 'alone':
        if (this.mayJoinAlone(context)) this.#joinIfReady(member, this.#phase.alone, context);
        return;
      case 'joining':
        if (member.incarnation === this.#phase.previous) return;
        if (this.#formerJoins.isOnDisk(member.incarnation))
          return this.#askJoin(member, this.#phase.alone, context);
        return this.#joined(member, context);
      case 'member':
      case 'leaving':
        return this.#stay(member, context);
      case 'putting-down':
        return;
      case 'asking-leave':
        // If it was lost in the meantime, that is enough: nothing runs here, and no node waits for it.
        if (member.presence === 'joined') return;
        this.#phase = { kind: 'left', isReported: false };
        if (this.#isHalting) this.#halted(context);
        return this.#sayEnd(context);
      case 'left':
        if (this.#isHalting && context.state.halt === undefined) {
          this.#phase = { kind: 'down', since: context.now };
          return this.advance(context);
        }
        if (!this.#phase.isReported) this.#sayEnd(context);
        return;
      default:
        return unreachable(this.#phase);
    }
  }

  /**
   * The members' facts for the heart. About this node only those on which this incarnation may rely: a heart that
   * started after a reboot must not continue an incarnation that ended with the reboot (R12).
   */
  facts(context: NodeContext): readonly MemberFact[] {
    const { presences } = context.state.memberMarks;
    const isOwnOnly = isWorker(context); // It grants no leases.
    if (!this.#factsBasis.isNew(presences, this.incarnation, isOwnOnly)) return this.#facts;
    const own = context.state.member(context.self);
    const members = isOwnOnly && own !== undefined ? [own] : context.state.members();
    this.#facts = members
      .filter((member) => member.incarnation > 0)
      .filter((member) => member.node !== context.self || this.#isOurs(member))
      .map((member) => ({
        node: member.node,
        incarnation: member.incarnation,
        lost: member.presence !== 'joined',
        ...(member.evicted === undefined ? {} : { evicted: true }),
        ...(member.node === context.self && resumesOf(member, context)),
      }));
    return this.#facts;
  }

  #isOurs(member: MemberStatus): boolean {
    return member.incarnation === this.incarnation || member.presence !== 'joined';
  }

  #compare(known: number, member: MemberStatus, context: NodeContext): void {
    // An incarnation is the index of its join, so the log is not applied that far yet. If it is, the join was lost
    // from the log.
    const isAhead = member.incarnation < known && context.state.index < known;
    if (isAhead) return this.#lengthen(known, context);
    if (known !== 0 && member.incarnation === known && member.presence === 'joined') {
      this.#phase = { kind: 'member', incarnation: known };
      context.emit({ kind: 'note', note: { kind: 'member', incarnation: known } });
      return;
    }
    this.#putDown('join', known, context);
  }

  /** The program was upgraded while the resources continued: reports the version that runs now. */
  #reportProgram(member: MemberStatus, context: NodeContext): void {
    const { self: node, version, level, wallMs: atMs, now } = context;
    const diskTrouble = this.#disk.trouble(now);
    const isSame = member.version === version && (member.level ?? 1) === level;
    if (isSame && member.diskTrouble === diskTrouble) return;
    this.#proposals.drop('program'); // Only the newest report counts.
    const disk = diskTrouble === undefined ? {} : { diskTrouble };
    this.#proposals.add(
      'program',
      { kind: 'program', node, version, level, ...disk, atMs },
      (state) => {
        const said = state.member(node);
        return said?.version === version && said.diskTrouble === diskTrouble;
      },
      now,
    );
  }

  #stay(member: MemberStatus, context: NodeContext): void {
    this.#reportProgram(member, context);
    const { kind } = this.#phase;
    if (member.incarnation !== this.incarnation || isOver(member, context)) {
      this.#backOff(context.now);
      // R11: a start of which the log does not know may be late, and must find its gate shut.
      const sparesPause = mayResume(member, context) && !this.#hasUnorderedStart();
      this.#putDown('join', this.incarnation, context, sparesPause);
    } else if (isBeingFenced(context.state.fencing, member.node, member.incarnation)) {
      context.emit({ kind: 'note', note: { kind: 'being-fenced' } });
      this.#putDown('join', this.incarnation, context);
    } else if (context.state.leaving.includes(context.self)) {
      if (kind === 'member') {
        this.#isHalting = context.state.halt !== undefined;
        this.#phase = { kind: 'leaving', incarnation: this.incarnation };
      }
      if (this.#hasDuties(context)) return; // The resources move away first.
      this.#putDown('leave', this.incarnation, context);
    }
  }

  /** Joins that do not last fill the history and move services in vain. */
  #backOff(now: Instant): void {
    const isSoon = this.#joinedAt !== undefined && msBetween(this.#joinedAt, now) < SOON_MS;
    this.#waitMs = isSoon
      ? Math.min(LONGEST_WAIT_MS, Math.max(FIRST_WAIT_MS, 2 * this.#waitMs))
      : 0;
    this.#joinFrom = addMs(now, this.#waitMs);
  }

  /**
   * Whether a join would last: a majority of the voters and this node hear each other, as a
   * lease requires, and the fault for which it was evicted is over. Checked again with every report of the heart. A node with new addresses
   * hears the others only after the join that announces them.
   */
  #wouldStay(member: MemberStatus, { raft, self, view, now }: NodeContext): boolean {
    if (this.#joinFrom !== undefined && now < this.#joinFrom) return false;
    // A node that boots with a hanging disk would get no lease, and be fenced after each boot.
    if (!this.#diskCheck.hasAnswered) return false;
    if (member.evicted !== undefined && view?.progress?.behind !== undefined) return false;
    if (canonicalJson(member.addresses) !== canonicalJson(this.#links.addresses)) return true;
    const { voters } = raft.configurationStatus().configuration;
    const isMutual = (voter: NodeId): boolean =>
      view?.peers.some((peer) => peer.node === voter && peer.heard && peer.hears.includes(self)) ??
      false;
    const heard = voters.filter((voter) => voter === self || isMutual(voter));
    return heard.length * 2 > voters.length;
  }

  /** The cluster is stopped: this node waits until that is over, unless its boot is meant to end it. */
  #waitsForStart(context: NodeContext): boolean {
    const { halt } = context.state;
    if (halt === undefined) return false;
    const isComplete = context.state.members().every(({ presence }) => presence !== 'joined');
    if (!isComplete) this.#noteStopping(context);
    if (isComplete && !this.#sawHalt && halt.until === 'boot') return false;
    if (isComplete) {
      this.#phase = { kind: 'left', isReported: false };
      this.#halted(context);
    }
    return true;
  }

  /**
   * A node that was off reads the beginning of a halt in its log before the
   * end. So only a halt that lasts counts as seen.
   */
  #noteStopping({ raft, now }: NodeContext): void {
    if (raft.leader === undefined) return;
    this.#stoppingSince ??= now;
    if (msBetween(this.#stoppingSince, now) >= LOG_CATCH_UP_MS) this.#sawHalt = true;
  }

  #halted(context: NodeContext): void {
    this.#isHalting = true;
    this.#sawHalt = true;
    context.emit({ kind: 'note', note: { kind: 'halted' } });
  }

  /** What could not be stopped does not count: it ends when the heart stops everything. */
  #hasDuties(context: NodeContext): boolean {
    const { instances, orders, disarmed } = context.state.facts();
    const isArmed = disarmed === undefined;
    const isOurs = (node: NodeId): boolean => node === context.self;
    const { leavesRunning = [] } = context.state.member(context.self) ?? {};
    const stays = ({ instance, outside }: InstanceStatus): boolean =>
      !outside?.isPending && leavesRunning.includes(primitiveOf(instance));
    // A release waits for all probes. One that is not ordered must not keep the node from leaving.
    const isReleasing = disarmed?.holding.some(isOurs) && !context.state.lacksProbes(context.self);
    return (
      isReleasing ||
      featureNodes.some((feature) => feature.hasWork?.(context.state, context.self)) ||
      instances.some(
        (it) =>
          isOurs(it.node) &&
          !it.blocked &&
          (it.assignment !== undefined || (isArmed && !!it.outside && !stays(it))),
      ) ||
      orders.some(({ node, peer }) => isOurs(node) || (peer !== undefined && isOurs(peer)))
    );
  }

  #sayEnd(context: NodeContext): void {
    if (!mayStop(context)) return;
    this.#phase = { kind: 'left', isReported: true };
    context.emit({ kind: 'end', reason: 'this node has left the cluster' });
  }

  /**
   * A crash has cut the end off the log of a leader, and there is no other copy: the next join needs a higher index
   * than the one that the heart remembers. Appends one entry for each step; other nodes cannot.
   */
  #lengthen(known: number, context: NodeContext): void {
    if (context.raft.configurationStatus().lastIndex >= known) return;
    const { self: node, version, level } = context;
    context.append({ kind: 'program', node, version, level });
  }

  #putDown(
    then: 'join' | 'leave',
    former: number,
    context: NodeContext,
    sparesPause = false,
  ): void {
    this.#sparesPause = sparesPause;
    this.#phase = { kind: 'putting-down', then, former };
    if (former !== 0) this.#putDownLast = former;
    context.toHeart({ kind: 'put-down', ...(sparesPause && { sparesPause }) });
  }

  #joinIfReady(member: MemberStatus, alone: Alone | undefined, context: NodeContext): void {
    if (!this.#wouldStay(member, context)) return;
    if (!this.#formerJoins.areApplied(context, () => this.advance(context))) return;
    this.#askJoin(member, alone, context);
  }

  #askJoin(member: MemberStatus, alone: Alone | undefined, context: NodeContext): void {
    const previous = member.incarnation;
    const isAfterCrash = this.#putDownLast === 0 && previous !== 0 && this.#retired === previous;
    const watchdogResetMs = context.state.level >= TRIAL_LEVEL ? this.#watchdogResetMs : undefined;
    this.#phase = { kind: 'joining', previous, alone };
    context.emit({ kind: 'note', note: { kind: 'join-asked', previous } });
    this.#proposals.add(
      `join ${previous}`,
      {
        kind: 'join',
        node: context.self,
        previous,
        ...(this.#putDownLast === 0 ? {} : { putDown: this.#putDownLast }),
        ...(this.#isAfterBoot && context.state.level >= RUNS_LEVEL && { isAfterBoot: true }),
        ...(isAfterCrash && context.state.level >= MAINTENANCE_LEVEL && { isAfterCrash }),
        ...(this.#sparesPause && { isPaused: true }),
        ...(alone && { alone }),
        addresses: this.#links.addresses,
        selfStopMs: context.state.config?.options.selfStopMs ?? defaultOptions.selfStopMs,
        watchdogMs: this.#watchdogMs,
        ...(watchdogResetMs === undefined ? {} : { watchdogResetMs }),
        version: context.version,
        level: context.level,
        atMs: context.wallMs,
      },
      (state) => state.member(context.self)?.incarnation !== previous,
      context.now,
    );
  }

  #joined(member: MemberStatus, context: NodeContext): void {
    this.#isHalting = false;
    this.#sawHalt = false;
    this.#joinedAt = context.now;
    this.#phase = { kind: 'member', incarnation: member.incarnation };
    context.emit({ kind: 'note', note: { kind: 'member', incarnation: member.incarnation } });
  }

  #askLeave(context: NodeContext): void {
    const incarnation = context.state.member(context.self)?.incarnation ?? 0;
    this.#proposals.add(
      `leave ${incarnation}`,
      { kind: 'leave', node: context.self, incarnation, atMs: context.wallMs },
      (state) => state.member(context.self)?.presence !== 'joined',
      context.now,
    );
  }
}

/**
 * Whether this node has to join again. After an eviction it does not wait for its loss, which needs a majority without it. No node
 * declares the loss of the only voter (R21), or of a leader that a voter with another history has refused (R19).
 */
function isOver(member: MemberStatus, context: NodeContext): boolean {
  if (member.presence !== 'joined' || member.evicted !== undefined) return true;
  const { voters } = context.raft.configurationStatus().configuration;
  const isOnlyVoter = voters.length === 1 && voters[0] === context.self;
  return isLost(context) && (isOnlyVoter || context.isLeading);
}

function mayResume({ node, incarnation }: MemberStatus, { state }: NodeContext): boolean {
  if (isBeingFenced(state.fencing, node, incarnation)) return false;
  return state.instancesOn(node).some(({ isResumable }) => isResumable);
}

/** This node carries out no order until its heart has read this, so all that it owns by then comes from the join. */
function resumesOf(
  { node, gate, keptGate }: MemberStatus,
  { state }: NodeContext,
): Pick<MemberFact, 'resumes' | 'keptGate'> {
  if (keptGate !== undefined) return { keptGate };
  if (gate === undefined) return {};
  const owned = state.instancesOn(node).filter((status) => runNumberOf(status) && isIntact(status));
  return { resumes: { gate, instances: owned.map(({ instance }) => instance) } };
}

/** What this node reports to the cluster about its disk. */
class DiskReport {
  #present: string | undefined;
  #since: Instant | undefined;
  #reported: string | undefined;

  /** `reason`: why writes wait; undefined: they do not. */
  changed(reason: string | undefined, now: Instant): void {
    if ((reason === undefined) !== (this.#present === undefined)) this.#since = now;
    this.#present = reason;
  }

  /** Why this node cannot write, as the others should know it; undefined if it can. */
  trouble(now: Instant): string | undefined {
    const lastsMs = this.#since === undefined ? 0 : msBetween(this.#since, now);
    const isBad = this.#present !== undefined;
    if (lastsMs >= (isBad ? BAD_AFTER_MS : GOOD_AFTER_MS)) this.#reported = this.#present;
    return this.#reported;
  }
}
