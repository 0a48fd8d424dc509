import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { PlannedAction } from '../../../model/plan.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { SAVED_FORMAT } from '../../../model/saved-state.ts';
import type { RaftConfiguration } from '../../raft/entry.ts';
import { FED_HEARTBEAT_MS } from '../../raft/feeding.ts';
import type { PeerStatus, RaftStatus } from '../../raft/status.ts';
import { reportsProgress } from '../../store/feature-store.ts';
import { nextOrders, ORDERS_PER_NODE } from '../../transition/next-orders.ts';
import { canVote, isBehind, isLarge, later, type NodeContext, type Unstamped } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { savedState } from '../log/saved-state.ts';
import type { Applied, NodePart, Role } from '../node-part.ts';
import { startsWithoutSource } from './copy-sources.ts';
import { Drains } from './drains.ts';
import { goingNodes } from './leave-check.ts';
import { planNow } from './planning.ts';
import { SlowVoter } from './slow-voter.ts';
import { handedOver, nextConfiguration } from './voter-policy.ts';

/** Time between two attempts to change the voter set. */
const RETRY_MS = 200;

/** Nodes that are shut down together report that within this time; then no node remains, and every vote is kept. */
const OTHERS_LEAVE_MS = 2000;

/** A follower is in step if it has answered within this time, and lacks at most this number of entries. */
const IN_STEP_MS = 1000;
const IN_STEP_ENTRIES = 100;

/** In a large cluster the voter set is checked only this often. */
const LARGE_LOOK_MS = 200;
/** The number of orders in one entry, which must fit into a message. */
const ORDERS_MAX = 2000;
/** In a large cluster: the number of open orders from which on answers are collected for a plan, and the time for that and for joins, … */
const BUSY_ORDERS = 100;
const COLLECT_MS = 250;
/** … and the number of workers to which the leader sends their orders itself, so that a failover depends on no other voter. */
const RECALLS_MAX = 32;

const WITHHELD_LOOK_MS = 1000;
/** The plan is checked at least this often, also without any new fact, in case a deadline was missed. */
const LOOK_AGAIN_MS = 60_000;
/** The same plan would be refused again: this delay leaves the leader time for everything else. */
const REFUSED_LOOK_MS = 1000;
/** While a series of orders is carried out, a new plan is made at most this often. */
const SERIES_LOOK_MS = 100;
/** A plan takes time for each instance on each node, so the rest after it grows with their number. A few need none. */
const REST_EACH_MS = 0.5;
const REST_MIN_MS = 25;
const REST_MAX_MS = 1000;

/** What a node does while it leads: it schedules, and it maintains the voter set. */
export class Leadership implements NodePart {
  readonly #decisions = new Decisions();
  readonly #slowVoter = new SlowVoter();
  /** The term that this node leads; undefined otherwise. */
  #term: number | undefined;
  /** All entries of earlier terms are applied: the facts are complete. */
  #isReady = false;
  #votersAt: Instant | undefined;
  /** When the voter set of a large cluster was checked last. */
  #lookedAt: Instant | undefined;
  /** When voters that have left lose their votes without a replacement; undefined while that is not planned. */
  #fewerAt: Instant | undefined;

  readonly #mayChangeVoters: () => boolean;
  readonly #mayLeavePair: (context: NodeContext) => boolean;

  /**
   * `mayChangeVoters`: R15 allows the next change of the voter set. `mayLeavePair`: T7 allows another set instead of a
   * set of two voters.
   */
  constructor(mayChangeVoters: () => boolean, mayLeavePair: (context: NodeContext) => boolean) {
    this.#mayChangeVoters = mayChangeVoters;
    this.#mayLeavePair = mayLeavePair;
  }

  /** All entries of earlier leaders are applied. */
  get isReady(): boolean {
    return this.#isReady;
  }

  deadline(): Instant | undefined {
    if (!this.#isReady) return undefined;
    return earliest(this.#decisions.deadline(), this.#votersAt);
  }

  roleChanged({ isLeader, term }: Role, context: NodeContext): void {
    if (!isLeader) {
      this.#term = undefined;
      this.#isReady = false;
      this.#decisions.stop();
    } else if (this.#term !== term) {
      this.#term = term;
      this.#isReady = false;
      context.append({ kind: 'lead', node: context.self, term });
    }
  }

  applied({ entry, done }: Applied, context: NodeContext): void {
    if (done === undefined) return;
    const { command } = done;
    this.#decisions.applied(entry.index, command, context);
    if (command.kind !== 'lead' || this.#term === undefined) return;
    if (command.term === this.#term && command.node === context.self) this.#isReady = true;
  }

  advance(context: NodeContext): void {
    if (!this.#isReady) return;
    this.#decisions.advance(context);
    this.#keepVoters(context);
  }

  /** If this node leads, transfers leadership to the remaining voter with the newest log. */
  handOver(context: NodeContext): void {
    const { raft, now } = context;
    if (raft.role !== 'leader') return;
    const status = raft.status(now);
    const going = goingNodes(context);
    const rank = (node: NodeId): number =>
      Number(going.includes(node)) + 2 * Number(isBehind(context, node));
    const [best] = status.peers
      .filter((peer) => status.configuration.voters.includes(peer.peer))
      .toSorted((a, b) => rank(a.peer) - rank(b.peer) || b.match - a.match);
    if (best !== undefined) context.raftStep({ kind: 'transfer', to: best.peer });
  }

  /** Runs at least with each report of the heart, so the waits of the policy need no deadline. */
  #keepVoters(context: NodeContext): void {
    const { config } = context.state;
    if (config === undefined) return;
    if (this.#votersAt !== undefined && context.now < this.#votersAt) return;
    this.#votersAt = undefined;
    if (this.#lookedAt !== undefined && context.now < addMs(this.#lookedAt, LARGE_LOOK_MS)) return;
    this.#lookedAt = isLarge(context) ? context.now : undefined;
    const status = context.raft.status(context.now);
    if (status.configurationIndex > status.commit) return;
    const next = this.#nextVoters(status, config, context);
    if (next === undefined) return;
    const sameVoters = next.voters.length === status.configuration.voters.length;
    if (!sameVoters && !this.#mayChangeVoters()) return;
    // Refused until a new voter has caught up, so it is tried again soon.
    this.#votersAt = later(context, RETRY_MS);
    if (!this.#mayLeavePair(context)) return;
    const configuration = { ...next, atMs: context.wallMs };
    context.raftStep({ kind: 'change-configuration', configuration });
  }

  #nextVoters(
    { configuration: present, peers, commit }: RaftStatus,
    config: ClusterConfig,
    context: NodeContext,
  ): RaftConfiguration | undefined {
    const members = context.state.members();
    const going = goingNodes(context);
    const heard = (node: NodeId): boolean => canVote(context, node);
    // A node that cannot write cannot vote: if another node can take over that vote, it gets it.
    const mute = members.filter(({ diskTrouble }) => diskTrouble !== undefined);
    const leavers = [...going, ...mute.map(({ node }) => node)];
    const inStep = new Set(peers.filter((peer) => isInStep(peer, commit)).map(({ peer }) => peer));
    const next = nextConfiguration(present, {
      members,
      config,
      leader: context.self,
      isHeard: heard,
      isInStep: (node) => inStep.has(node) && !isBehind(context, node),
      going: leavers,
      slow: this.#slowVoter.look(context),
      wallMs: context.wallMs,
    });
    if (next !== undefined) return next;
    const fewer = handedOver(present, members, heard, going);
    if (fewer === undefined) {
      this.#fewerAt = undefined;
      return undefined;
    }
    this.#fewerAt ??= later(context, OTHERS_LEAVE_MS);
    if (context.now >= this.#fewerAt) return fewer;
    this.#votersAt = this.#fewerAt;
    return undefined;
  }
}

/** The newest entries are always on their way to some followers. */
function isInStep(peer: PeerStatus, commit: number): boolean {
  const { state, silentMs, match, isFed, restMs = 0 } = peer;
  if (isFed === true) return silentMs < 2 * FED_HEARTBEAT_MS;
  return (
    state === 'replicate' && silentMs < IN_STEP_MS + restMs && match + IN_STEP_ENTRIES >= commit
  );
}

/** The leader's scheduling: after every change of the facts it makes a new plan, and orders what that allows now. */
export class Decisions {
  /** Index of this leader's command that is not applied yet: its orders are not in the facts. */
  #underWay: number | undefined;
  #isDue = false;
  #lookAt: Instant | undefined;
  /** Grows with each plan that led to orders; unique together with the log index of the orders. */
  #decision = 0;
  /** With many resources: before this time, routine reports lead to no new plan. */
  #restUntil: Instant | undefined;

  deadline(): Instant | undefined {
    // A command that is not applied yet leads to a new plan when it is, however late that may be.
    return this.#underWay === undefined ? this.#lookAt : undefined;
  }

  /** Another node leads now. */
  stop(): void {
    this.#underWay = undefined;
    this.#lookAt = undefined;
    this.#isDue = false;
  }

  /**
   * An entry was applied. A success within a series that continues by itself leads to a new plan only a moment later.
   */
  applied(index: number, command: Command, context: NodeContext): void {
    if (this.#underWay !== undefined && index >= this.#underWay) this.#underWay = undefined;
    if (isOneOfMany(command, context)) {
      this.#lookAt = earliest(this.#lookAt, addMs(context.now, COLLECT_MS));
    } else if (this.#restUntil !== undefined && isRoutineReport(command, context)) {
      this.#lookAt = earliest(this.#lookAt, this.#restUntil);
    } else if (command.kind === 'result' && goesOn(context, command.order)) {
      this.#lookAt = earliest(this.#lookAt, addMs(context.now, SERIES_LOOK_MS));
    } else if (command.kind === 'order' && areRefused(context, command.decision)) {
      this.#lookAt = earliest(this.#lookAt, addMs(context.now, REFUSED_LOOK_MS));
    } else if (context.state.changed === index || endsDrain(command)) this.#isDue = true;
  }

  /** Called on the leader once all earlier entries are applied. */
  advance(context: NodeContext): void {
    if (this.#lookAt !== undefined && this.#lookAt <= context.now) this.#isDue = true;
    if (!this.#isDue || this.#underWay !== undefined) return;
    this.#isDue = false;
    const { dueVerdicts } = context.state;
    // A plan would be for other facts. The next one follows when the entry is applied.
    if (dueVerdicts !== undefined) return void this.#append(dueVerdicts, context);
    const planned = planNow(context);
    if (planned === undefined) return;
    const { plan } = planned;
    const restMs = Math.min(
      isLarge(context) ? 0 : REST_MAX_MS,
      context.state.instanceCount * REST_EACH_MS,
    );
    this.#restUntil = restMs < REST_MIN_MS ? undefined : later(context, restMs);
    const recheckMs = (plan.recheckAtMs ?? Number.POSITIVE_INFINITY) - context.wallMs;
    this.#lookAt = addMs(context.now, Math.min(Math.max(recheckMs, 10), LOOK_AGAIN_MS));
    for (const done of plan.wishesDone) {
      this.#append({ kind: 'wish-done', id: done.id, fulfilled: done.fulfilled }, context);
    }
    const drains = new Drains(context.state, plan);
    for (const command of plan.updateCommands?.flatMap((it) => drains.allowed(it) ?? []) ?? [])
      this.#append(command, context);
    for (const note of plan.copyNotes ?? []) {
      this.#append({ kind: 'keep-attribute', ...note, by: 'the cluster' }, context);
    }
    const lacksSource = startsWithoutSource(context);
    const { awaitingAdoption } = context.state;
    const isWithheld = (action: PlannedAction): boolean =>
      (action.action !== 'probe' && awaitingAdoption.has(primitiveOf(action.instance))) ||
      lacksSource(action);
    // The source may be heard again without any new fact in the log.
    if (plan.actions.some(isWithheld))
      this.#lookAt = earliest(this.#lookAt, later(context, WITHHELD_LOOK_MS));
    const all = nextOrders(plan, context.state.facts(), {
      migrationsMax: context.state.config?.options.migrationsMax,
      isQuick: quickOf(context),
      isWithheld: (action) => isWithheld(action) || drains.holds(action),
      lightMax: isLarge(context) ? ORDERS_PER_NODE : undefined,
    });
    const orders = all.slice(0, ORDERS_MAX);
    if (orders.length === 0) return;
    const nodes = new Set(
      orders.filter(({ action }) => action !== 'probe').map(({ node }) => node),
    );
    if (isLarge(context) && nodes.size <= RECALLS_MAX) {
      context.raftStep({ kind: 'recall', peers: [...nodes] });
    }
    this.#decision = Math.max(this.#decision + 1, context.state.index);
    const decision = this.#decision;
    const state = savedState(context);
    if (!this.#append({ kind: 'order', decision, orders }, context)) return;
    const kept = { kind: 'decision', format: SAVED_FORMAT, decision, state, plan } as const;
    context.emit({ kind: 'decided', decision: kept });
    const note = { kind: 'decided', decision, orders: orders.length } as const;
    context.emit({ kind: 'note', note });
  }

  /**
   * Returns false if the command was refused because leadership is being
   * transferred: the next leader decides, or the next check.
   */
  #append(command: Unstamped<Command>, context: NodeContext): boolean {
    const index = context.append(command);
    if (index === undefined) this.#isDue = true;
    else this.#underWay = Math.max(this.#underWay ?? 0, index);
    return index !== undefined;
  }
}

/**
 * Floating IP addresses are set or removed within milliseconds; a hundred
 * of them must not wait for the log in between.
 */
function quickOf({ state: { config } }: NodeContext): (instance: InstanceId) => boolean {
  const quick = new Set<ResourceId>();
  for (const { id, agent } of config === undefined ? [] : allPrimitives(config)) {
    if (kindOf(agent).isInstant) quick.add(id);
  }
  return (instance) => quick.has(primitiveOf(instance));
}

/** When many nodes start, a plan after each of their entries would keep the leader from all other work. */
function isOneOfMany({ kind }: Command, context: NodeContext): boolean {
  if (reportsProgress(kind)) return context.state.orderCount > 0;
  if (!isLarge(context)) return false;
  return kind === 'join' || (kind === 'result' && context.state.orderCount >= BUSY_ORDERS);
}

/** Each of many services causes these. A failure, a lost node, a command and the last open result are acted on immediately. */
function isRoutineReport(command: Command, { state }: NodeContext): boolean {
  if (command.kind === 'result') return state.orderCount > 0;
  if (command.kind === 'order') return !areRefused({ state }, command.decision);
  if (endsDrain(command)) return true;
  return ['cost', 'hazards', 'data-found', 'health', 'seen', 'adopted', 'run-released'].includes(
    command.kind,
  );
}

function endsDrain(command: Command): boolean {
  return featureNodes.some((feature) => feature.endsDrain?.(command));
}

/** Whether the log contains none of the orders of a decision. */
function areRefused({ state }: Pick<NodeContext, 'state'>, decision: number): boolean {
  for (const order of state.orders()) if (order.decision === decision) return false;
  return true;
}

/** Whether another order follows this one, so that its node continues without the leader. */
function goesOn({ state }: NodeContext, order: number): boolean {
  for (const { after } of state.orders()) if (after?.includes(order) === true) return true;
  return false;
}
