import type { ApiResponse } from '../../../api/requests.ts';
import type { TwoNodeReport, TwoNodeWhy } from '../../../api/two-node-report.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Prng } from '../../../base/prng.ts';
import { defaultOptions } from '../../../model/config.ts';
import { type FenceRequest, type FenceTry, noFencing } from '../../../model/fencing/fencing.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { isHandsOff } from '../../../model/lease/released.ts';
import type { Eviction } from '../../../model/nodes/eviction.ts';
import { twoNodeLack } from '../../../model/quorum/two-node.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { PairRace, type RaceEffect } from '../../fencing/pair-race.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import { Pair, type PairEffect, type PairFacts, type PairMessage } from '../../membership/pair.ts';
import { lonePeer } from '../alone/interim-state.ts';
import { abstains, isHeard, type NodeContext } from '../context.ts';
import { errorResponse } from '../next-command.ts';
import type { NodePart } from '../node-part.ts';
import { nodePatience } from '../work/own-patience.ts';
import type { Outages } from './outages.ts';
import { type Stuck, StuckPeer } from './stuck-peer.ts';

/** Time between two questions whether the other node has continued alone. */
const ASK_MS = 500;
/** Facts that change by time alone (silence, delays) are checked this often while the other node is silent. */
const LOOK_MS = 100;

/** What this node has to record once it leads alone. */
interface Claim {
  readonly peer: NodeId;
  readonly incarnation: number;
  readonly proof: 'fencing' | 'confirmed';
  readonly tries: readonly FenceTry[];
  readonly off: readonly string[];
  readonly by: string;
}

/**
 * The two-node mode (docs/dev/model, T1 to T7): connects the machines for pledges, the fence race and the claim with
 * Raft, the heart's view and the log.
 */
export class PairController implements NodePart {
  readonly #pair: Pair;
  readonly #race = new PairRace();
  readonly #stuckPeer: StuckPeer;
  /** R20: the peer is heard, and is fenced because it cannot work. */
  #stuck: Stuck | undefined;
  #silentSince: Instant | undefined;
  #agentGoneSince: Instant | undefined;
  #lookAt: Instant | undefined;
  #claim: Claim | undefined;
  /** Why the present fencing has begun, if the peer was heard then. */
  #eviction: Eviction | undefined;
  /** T6: `unknown` until the heart has reported whether this is the first agent since the boot. */
  #held: 'unknown' | 'waits' | 'other-history' | 'no' = 'unknown';
  #aloneAsk: number;
  #aloneAskAt: Instant | undefined;

  constructor(prng: Prng, outages: Outages) {
    this.#stuckPeer = new StuckPeer(outages);
    this.#pair = new Pair(prng.uint32());
    this.#aloneAsk = prng.uint32();
  }

  /** For the runner of fence devices: a fencing that this node does by itself, without the log. */
  get raceRequest(): FenceRequest | undefined {
    return this.#race.request;
  }

  deadline(): Instant | undefined {
    const own = earliest(this.#lookAt, this.#aloneAskAt, this.#stuckPeer.lookAt);
    return earliest(own, earliest(this.#pair.deadline(), this.#race.deadline()));
  }

  /**
   * T7: whether the leader may append another voter set, which needs the
   * other voter's pledge returned. Asks for it if not.
   */
  mayLeave(context: NodeContext): boolean {
    if (factsOf(context).peer === undefined) return true;
    if (this.#pair.mayLeave(context.now)) return true;
    this.#perform(this.#pair.askRelease(context.now), context);
    return false;
  }

  /** A lone voter leads only when it is clear that it may (T6). Called before the first step of Raft. */
  begin(context: NodeContext): void {
    if (lonePeer(context) !== undefined) context.raftStep({ kind: 'hold', on: true });
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello') this.#heartHello(message.incarnation, context);
    if (message.kind === 'view') this.#viewChanged(context);
  }

  /** `incarnation`: what the heart holds; 0 after a boot. */
  #heartHello(incarnation: number, context: NodeContext): void {
    if (this.#held !== 'unknown') return;
    const peer = lonePeer(context);
    const member = peer === undefined ? undefined : context.state.member(peer);
    const isOn = context.state.config?.options.twoNode === true;
    const wasPair = member !== undefined && member.incarnation > 0 && member.presence !== 'left';
    if (isOn && wasPair && incarnation === 0) this.#held = 'waits';
    else this.free(context);
  }

  #viewChanged(context: NodeContext): void {
    const { peer } = factsOf(context);
    const seen = context.view?.peers.find(({ node }) => node === peer);
    const { now } = context;
    this.#silentSince = seen === undefined || seen.heard ? undefined : addMs(now, -seen.forMs);
    if (seen === undefined || seen.agent) this.#agentGoneSince = undefined;
    else this.#agentGoneSince ??= now;
  }

  receive(from: NodeId, message: PairMessage, context: NodeContext): void {
    switch (message.kind) {
      case 'alone-query': {
        const { ask } = message;
        const { voters } = context.raft.configurationStatus().configuration;
        const alone = voters.length === 1 && voters[0] === context.self;
        context.send(from, { kind: 'pair', message: { kind: 'alone-reply', ask, alone } });
        return;
      }
      case 'alone-reply':
        if (message.ask !== this.#aloneAsk || from !== lonePeer(context)) return;
        if (this.#held !== 'waits' && this.#held !== 'other-history') return;
        if (message.alone) this.#held = 'other-history';
        else this.free(context);
        context.changed();
        return;
      default:
        // T3: each of its short-lived agents would void the fencing.
        if (message.kind === 'pledge-request' && this.#stuck !== undefined) return;
        this.#perform(this.#pair.receive(from, message, factsOf(context), context.now), context);
        context.changed();
    }
  }

  /** An attempt in the fence race has ended. */
  raceResult(number: number, succeeded: boolean, reason: string, context: NodeContext): void {
    const result = { kind: 'result', try: number, succeeded, reason } as const;
    this.#raced(this.#race.step(result, context.now), context);
    context.changed();
  }

  advance(context: NodeContext): void {
    this.#lookAt = undefined;
    const facts = factsOf(context);
    this.#perform(this.#pair.look(facts, context.now), context);
    this.#reportClaim(context);
    this.#askAlone(context);
    this.#stuck = this.#stuckPeer.look(facts.peer, context);
    if (facts.peer === undefined) return;
    this.#runRace(facts.peer, facts, context.incarnation, context);
  }

  /** An operator confirms that the other node is off. */
  override(peer: NodeId, by: string, context: NodeContext): ApiResponse {
    const refusal = this.#whyNoOverride(peer, context);
    if (refusal !== undefined) return refusal;
    const incarnation = context.state.member(peer)?.incarnation ?? 0;
    this.#claim = { peer, incarnation, proof: 'confirmed', tries: [], off: [], by };
    if (lonePeer(context) === undefined) context.raftStep({ kind: 'claim', peer });
    else this.free(context);
    context.changed();
    return { kind: 'done', changed: true, index: context.state.index, plan: undefined };
  }

  report(context: NodeContext): TwoNodeReport | undefined {
    const { state, self } = context;
    if (state.config?.options.twoNode !== true) return undefined;
    const nodes = state.members().map(({ node }) => node);
    const peer = nodes.length === 2 ? nodes.find((node) => node !== self) : undefined;
    const why = this.#why(nodes, context);
    return { peer, mayGoAlone: may.has(why.kind), why };
  }

  #why(nodes: readonly NodeId[], context: NodeContext): TwoNodeWhy {
    const { config } = context.state;
    if (this.#held === 'waits' || this.#held === 'other-history') return { kind: this.#held };
    const lack = config === undefined ? undefined : twoNodeLack(config, nodes);
    if (lack !== undefined) return { kind: 'lack', lack };
    const { voters } = context.raft.configurationStatus().configuration;
    if (voters.length === 1) return { kind: voters[0] === context.self ? 'alone' : 'no-vote' };
    if (this.#pair.state(context.now) !== 'held') return { kind: 'no-pledge' };
    const { stage, said } = this.#race;
    if (stage === 'fences') return { kind: 'fencing', said };
    return { kind: stage === 'delays' ? 'delays' : 'pledged' };
  }

  #whyNoOverride(peer: NodeId, context: NodeContext): ApiResponse | undefined {
    const { voters } = context.raft.configurationStatus().configuration;
    const isHeld = this.#held === 'waits' || this.#held === 'other-history';
    const isPair = voters.length === 2 && voters.includes(context.self) && voters.includes(peer);
    if (abstains(context)) {
      const text = `the log of ${context.self} is damaged, so it cannot continue alone`;
      return errorResponse('unsafe', text, 'see "holdfast status"');
    }
    if (isHeard(context, peer)) {
      return errorResponse(
        'unsafe',
        `${peer} is heard: it is not off`,
        'see "holdfast link status"',
      );
    }
    if (isHeld && lonePeer(context) === peer) return undefined;
    if (isPair) return undefined;
    if (context.raft.leader !== undefined) {
      return errorResponse('unsafe', 'there is a quorum: nothing needs to be overridden');
    }
    return errorResponse(
      'unsafe',
      'an override is only for two nodes with fence devices',
      `if ${peer} is gone for good: holdfast ${context.state.memberCount === 2 ? 'node remove' : 'quorum recover --lost'} ${peer}`,
    );
  }

  #runRace(peer: NodeId, facts: PairFacts, incarnation: number, context: NodeContext): void {
    const { state, self, now, wallMs } = context;
    // The peer falls silent when the device has switched it off.
    if (isHeard(context, peer) && this.#claim === undefined) this.#eviction = this.#stuck?.eviction;
    const mayFence =
      facts.isWanted &&
      !isHandsOff(state) &&
      incarnation > 0 &&
      !facts.isClaiming &&
      this.#pair.state(now) === 'held' &&
      (this.#eviction !== undefined || this.#isSilent(peer, context));
    if (this.#silentSince !== undefined || this.#agentGoneSince !== undefined) {
      this.#lookAt = addMs(now, LOOK_MS);
    }
    const fencing = state.config?.fencing ?? noFencing;
    const peerIncarnation = state.member(peer)?.incarnation ?? 0;
    const delayMs =
      this.#stuck?.isMutual === false || fencesFirst(peer, context)
        ? 0
        : (state.config?.options.twoNodeDelayMs ?? defaultOptions.twoNodeDelayMs);
    const race = { fencing, self, incarnation, peer, peerIncarnation, mayFence, delayMs, wallMs };
    this.#raced(this.#race.step({ kind: 'look', facts: race }, now), context);
  }

  /**
   * Silent for as long as its lease could last, or without a working agent for longer than its heart waits for one. A peer
   * with a damaged log counts too: it can be repaired only after this node has continued alone (R17).
   */
  #isSilent(peer: NodeId, context: NodeContext): boolean {
    if (context.peerAbstains(peer)) return true;
    const { now, view, state } = context;
    const options = state.config?.options ?? defaultOptions;
    const { grantMs = 0, patienceMs = 0 } = view?.peers.find(({ node }) => node === peer) ?? {};
    const ownMs = this.#silentSince === undefined ? 0 : ownWaitMs(peer, context);
    const quietMs = Math.max(options.detectMinMs, grantMs, patienceMs, ownMs);
    if (this.#silentSince !== undefined && now >= addMs(this.#silentSince, quietMs)) return true;
    if (this.#stuckPeer.isUnsteady(now)) return false;
    const goneMs = options.agentGraceMs + options.detectMaxMs;
    return this.#agentGoneSince !== undefined && now >= addMs(this.#agentGoneSince, goneMs);
  }

  #raced(effects: readonly RaceEffect[], context: NodeContext): void {
    for (const { request } of effects) {
      const { node: peer, incarnation, tries, off } = request;
      if (context.raft.isClaiming || factsOf(context).peer !== peer) return;
      this.#claim = { peer, incarnation, proof: 'fencing', tries, off, by: 'cluster' };
      context.raftStep({ kind: 'claim', peer });
    }
  }

  /** The voter set is changed; appends the rest of the history. */
  #reportClaim(context: NodeContext): void {
    if (this.#claim === undefined) return;
    const { raft, self } = context;
    const { voters } = raft.configurationStatus().configuration;
    const isAlone = voters.length === 1 && voters[0] === self;
    if (isAlone && raft.role === 'leader') {
      const { peer: node, incarnation } = this.#claim;
      const eviction = this.#eviction;
      const cause = eviction && ({ kind: 'evict', node, incarnation, eviction } as const);
      const silence = context.silenceOf(node, incarnation);
      const alone = { kind: 'alone', node: self, ...this.#claim, ...silence } as const;
      if (context.append(...(cause === undefined ? [alone] : [cause, alone])) !== undefined) {
        this.#claim = undefined;
        this.#eviction = undefined;
      }
    } else if (!isAlone && !raft.isClaiming) {
      this.#claim = undefined; // The other node was heard before the claim could be carried out.
    }
  }

  #askAlone(context: NodeContext): void {
    const isOpen = this.#held === 'waits' || this.#held === 'other-history';
    const peer = isOpen ? lonePeer(context) : undefined;
    if (peer === undefined || !isHeard(context, peer)) {
      this.#aloneAskAt = undefined;
      return;
    }
    if (this.#aloneAskAt !== undefined && context.now < this.#aloneAskAt) return;
    this.#aloneAsk += 1;
    this.#aloneAskAt = addMs(context.now, ASK_MS);
    const message = { kind: 'alone-query', ask: this.#aloneAsk } as const;
    context.send(peer, { kind: 'pair', message });
  }

  /** T6: the lone voter may lead. */
  free(context: NodeContext): void {
    this.#held = 'no';
    this.#aloneAskAt = undefined;
    context.raftStep({ kind: 'hold', on: false });
    context.raftStep({ kind: 'wake' });
  }

  #perform(effects: readonly PairEffect[], context: NodeContext): void {
    for (const effect of effects) {
      if (effect.kind === 'void') this.#race.step({ kind: 'void' }, context.now);
      else context.send(effect.to, { kind: 'pair', message: effect.message });
    }
  }
}

const may: ReadonlySet<TwoNodeWhy['kind']> = new Set(['alone', 'pledged', 'delays', 'fencing']);

/** T1: this node's position in its voter set. */
function factsOf(context: NodeContext): PairFacts {
  const { raft, self, state } = context;
  const { configuration, configurationIndex, commit } = raft.configurationStatus();
  const { voters, learners } = configuration;
  const isPair = voters.length === 2 && voters.includes(self) && learners.length === 0;
  const peer = isPair ? voters.find((voter) => voter !== self) : undefined;
  const nodes = (): readonly NodeId[] => state.members().map(({ node }) => node);
  const { config } = state;
  return {
    peer,
    configuration: configurationIndex,
    isCommitted: configurationIndex <= commit,
    isWanted: config?.options.twoNode === true && twoNodeLack(config, nodes()) === undefined,
    isHeard: peer !== undefined && isHeard(context, peer),
    isClaiming: raft.isClaiming,
  };
}

/**
 * Whether this node fences `peer` without delay if neither hears the other: it does if its resources have the higher
 * priority in total, then if it runs more of them, then if its name comes first. So exactly one of the two does.
 */
export function fencesFirst(
  peer: NodeId,
  { state, self }: Pick<NodeContext, 'state' | 'self'>,
): boolean {
  const own = importance(self, state);
  const others = importance(peer, state);
  if (own.priority !== others.priority) return own.priority > others.priority;
  if (own.count !== others.count) return own.count > others.count;
  return self < peer;
}

function importance(
  node: NodeId,
  state: NodeContext['state'],
): { readonly priority: number; readonly count: number } {
  const { config } = state;
  let priority = 0;
  let count = 0;
  for (const status of state.facts().instances) {
    if (status.node !== node || status.assignment === undefined || config === undefined) continue;
    count += 1;
    priority += Math.max(0, settingsOf(config, primitiveOf(status.instance)).priority);
    if (status.role === 'promoted') count += 1;
  }
  return { priority, count };
}

/**
 * The peer waits for the patience of this node. This one waits as long if the peer would otherwise lose its head start, or if
 * there is nothing to take over.
 */
function ownWaitMs(peer: NodeId, context: NodeContext): number {
  const { state, self } = context;
  const ms = nodePatience(state, self)?.ms;
  if (ms === undefined) return 0;
  const hasWork = state.instancesOn(peer).some(({ assignment }) => assignment !== undefined);
  return hasWork && fencesFirst(peer, context) ? 0 : ms;
}
