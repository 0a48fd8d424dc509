import { unreachable } from '../../../base/assert.ts';
import { Basis } from '../../../base/basis.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { type ClusterConfig, defaultOptions } from '../../../model/config.ts';
import { someNeedNoProof } from '../../../model/fencing/takeover-needs.ts';
import { certainEndMs } from '../../../model/fencing/watchdog.ts';
import type { NodeId } from '../../../model/ids.ts';
import { EVICTION_LEVEL } from '../../../model/levels.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import { type DrainEffect, DrainReport } from '../../membership/drain-report.ts';
import type { HeartToAgent, HeldPromise } from '../../membership/heart-protocol.ts';
import { type LossEffect, type LossInput, LossRounds } from '../../membership/loss.ts';
import { marginMs } from '../../membership/margin.ts';
import type { MembershipMessage, MembershipSend } from '../../membership/membership-message.ts';
import {
  PromiseBook,
  type PromiseEffect,
  type PromiseInput,
} from '../../membership/promise-book.ts';
import { Takeover, type TakeoverInput } from '../../membership/takeover.ts';
import { VoterChange, type VoterChangeInput } from '../../membership/voter-change.ts';
import type { RaftConfiguration } from '../../raft/entry.ts';
import { isWorker, type NodeContext, peerView, type Unstamped } from '../context.ts';
import type { DiskState } from '../node-io.ts';
import type { Applied, NodePart, Role } from '../node-part.ts';

type HeartAnswer = HeartToAgent & { readonly kind: 'promised' | 'heard' | 'drained' };

/** Time for the answer of a voter, in addition to its silence after a start (R8). */
const ROUND_ANSWER_MS = 5000;

/**
 * Connects the machines for the rules about loss with the log, the disk, the heart and the other nodes: R4 and R5 as
 * a voter, R6 and R7 as the leader, R15 as both.
 */
export class LossController implements NodePart {
  readonly #book: PromiseBook;
  readonly #rounds: LossRounds;
  readonly #takeover = new Takeover();
  readonly #voterChange = new VoterChange();
  readonly #drain: DrainReport;
  #leads = false;
  /** Commands that this leader has to append and could not append yet. */
  #deferred: Unstamped<Command>[] = [];
  readonly #membersBasis = new Basis();
  readonly #lostBasis = new Basis();
  #reportedSelfStops = '';
  #policy: { readonly config: ClusterConfig | undefined; readonly byProofAlone: boolean } = {
    config: undefined,
    byProofAlone: false,
  };
  /** The object itself, because the change of another leader may have the same index. */
  #reportedConfiguration: RaftConfiguration | undefined;
  #reportedVoters = -1;

  constructor(self: NodeId, disk: DiskState, detectMaxMs: number, now: Instant) {
    this.#book = new PromiseBook(disk.promises, now);
    this.#rounds = new LossRounds(self, detectMaxMs + ROUND_ANSWER_MS);
    this.#drain = new DrainReport(disk.floor);
  }

  get promises(): readonly HeldPromise[] {
    return this.#book.promises;
  }

  get floor(): number {
    return this.#drain.floor;
  }

  deadline(): Instant | undefined {
    return earliest(
      this.#book.deadline(),
      this.#rounds.deadline(),
      this.#takeover.deadline(),
      this.#voterChange.deadline(),
    );
  }

  /** R15, for the leader. */
  get mayChangeVoters(): boolean {
    return this.#voterChange.mayChange;
  }

  wake(context: NodeContext): void {
    this.#bookStep({ kind: 'wake' }, context);
    this.#roundsStep({ kind: 'wake' }, context);
    this.#takeoverStep({ kind: 'wake' }, context);
    this.#voterChangeStep({ kind: 'wake' }, context);
  }

  receive(from: NodeId, message: MembershipMessage, context: NodeContext): void {
    switch (message.kind) {
      case 'promise-request':
        return this.#bookStep({ kind: 'request', from, request: message }, context);
      case 'promise-release':
        return this.#bookStep({ kind: 'release', release: message }, context);
      case 'promise-response':
        return this.#roundsStep({ kind: 'response', from, response: message }, context);
      case 'done-query': {
        const { configuration } = message;
        return this.#drained(
          this.#drain.step({ kind: 'query', from, configuration }, context.now),
          context,
        );
      }
      case 'done-report': {
        const { configuration } = message;
        return this.#voterChangeStep({ kind: 'done', from, configuration }, context);
      }
      default:
        return unreachable(message);
    }
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello') this.#heartHello(message.promises, context);
    if (message.kind === 'view') this.viewChanged(context);
    if (message.kind === 'promised' || message.kind === 'heard' || message.kind === 'drained')
      this.#heartSays(message, context);
  }

  #heartHello(promises: readonly HeldPromise[], context: NodeContext): void {
    this.#bookStep({ kind: 'heart-hello', promises }, context);
    this.#drained(this.#drain.step({ kind: 'heart-up' }, context.now), context);
  }

  #heartSays(message: HeartAnswer, context: NodeContext): void {
    if (message.kind === 'drained') {
      const { configuration } = message;
      const effects = this.#drain.step({ kind: 'drained', configuration }, context.now);
      this.#drained(effects, context);
      return;
    }
    const { node, incarnation, term, round, kind } = message;
    this.#bookStep({ kind, promise: { node, incarnation, term, round } }, context);
  }

  viewChanged(context: NodeContext): void {
    if (context.view !== undefined) {
      this.#roundsStep({ kind: 'view', view: context.view }, context);
    }
  }

  roleChanged({ isLeader, term, leader }: Role, context: NodeContext): void {
    this.#bookStep({ kind: 'leader', leader }, context);
    if (isLeader === this.#leads) return;
    this.#leads = isLeader;
    this.#deferred = []; // R6, R7: conclusions from another leadership no longer count.
    this.#roundsStep(isLeader ? { kind: 'lead', term } : { kind: 'follow' }, context);
    this.#takeoverStep({ kind: isLeader ? 'lead' : 'follow' }, context);
    this.#voterChangeStep({ kind: isLeader ? 'lead' : 'follow' }, context);
  }

  /** R17: this leader begins to repair a peer, whose promises count no longer. */
  promisesForgotten(context: NodeContext): void {
    this.#roundsStep({ kind: 'forgotten' }, context);
  }

  /** The log shows that the incarnation has no power any more. A repetition has no effect. */
  fenced(node: NodeId, incarnation: number, context: NodeContext): void {
    this.#takeoverStep({ kind: 'fenced', node, incarnation }, context);
  }

  applied({ entry: { index, term }, done }: Applied, context: NodeContext): void {
    const command = done?.outcome.kind === 'applied' ? done.command : undefined;
    const ended = command === undefined ? [] : endedBy(command);
    this.#bookStep({ kind: 'applied', index, term, ended }, context);
    for (const { node, incarnation } of ended) {
      if (command?.kind !== 'lost') {
        this.#takeoverStep({ kind: 'settled', node, incarnation }, context);
      }
    }
  }

  /**
   * A snapshot of the leader replaced the state: incarnations may have
   * ended without an entry that this node has seen.
   */
  restored(index: number, term: number, context: NodeContext): void {
    const ended = context.state.members().map(({ node, incarnation, presence }) => ({
      node,
      incarnation: presence === 'joined' ? incarnation - 1 : incarnation,
    }));
    this.#bookStep({ kind: 'applied', index, term, ended }, context);
    this.snapshotKept(index, context);
  }

  /** A snapshot is on disk: the ended incarnations in it survive a restart (R5c). */
  snapshotKept(index: number, context: NodeContext): void {
    this.#bookStep({ kind: 'reloads', index }, context);
  }

  /** Compares the applied state and the log with what the machines know. */
  advance(context: NodeContext): void {
    this.#pay(context);
    this.#reportConfiguration(context);
    if (isWorker(context)) return; // The rest is for a leader.
    this.#reportMembers(context);
    this.#reportLost(context);
  }

  #reportConfiguration(context: NodeContext): void {
    const { configuration, configurationIndex, applied } = context.raft.configurationStatus();
    if (configuration !== this.#reportedConfiguration) {
      this.#reportedConfiguration = configuration;
      const { voters } = configuration;
      this.#roundsStep({ kind: 'voters', voters }, context);
      this.#voterChangeStep(
        { kind: 'configuration', configuration: configurationIndex, voters },
        context,
      );
    }
    if (configurationIndex > applied || configurationIndex === this.#reportedVoters) return;
    this.#reportedVoters = configurationIndex;
    const input = { kind: 'applied', configuration: configurationIndex } as const;
    this.#drained(this.#drain.step(input, context.now), context);
  }

  #reportMembers(context: NodeContext): void {
    if (!this.#membersBasis.isNew(context.state.memberMarks.presences)) return;
    const members = context.state
      .members()
      .filter((member) => member.presence === 'joined')
      .map(({ node, incarnation, evicted }) => ({
        node,
        incarnation,
        isEvicted: evicted !== undefined,
      }));
    this.#roundsStep({ kind: 'members', members }, context);
  }

  /** R7: S + m must pass after the applied entry, and a fencing must be proven if the policy requires it. */
  #reportLost(context: NodeContext): void {
    if (!this.#lostBasis.isNew(context.state.memberMarks.presences, context.state.config)) return;
    const options = context.state.config?.options ?? defaultOptions;
    const lost = context.state.members().filter((member) => member.presence === 'lost');
    const named = lost.map(({ node, incarnation }) => `${node} ${incarnation}`);
    const { config } = context.state;
    // If every takeover needs a proof, the end of the waiting time is irrelevant.
    const byProofAlone = lost.length > 0 && this.#isByProofAlone(config);
    const text = [byProofAlone, ...named].join();
    if (text === this.#reportedSelfStops) return;
    this.#reportedSelfStops = text;
    // R16 for the longest of these waits: that of a watchdog, or one that was recorded before S was made shorter.
    const waits = lost.map(certainEndMs);
    const margin = marginMs(options.detectMaxMs, Math.max(options.selfStopMs, ...waits));
    this.#takeoverStep({ kind: 'margin', marginMs: margin }, context);
    for (const member of lost) {
      const { node, incarnation, mayKeep } = member;
      const needsFencing = byProofAlone || mayKeep === true;
      const stopMs = mayKeep === true ? undefined : certainEndMs(member);
      this.#takeoverStep(
        { kind: 'lost', node, incarnation, selfStopMs: stopMs, needsFencing },
        context,
      );
    }
  }

  /** Computed once for each configuration: there may be thousands of resources. */
  #isByProofAlone(config: ClusterConfig | undefined): boolean {
    if (this.#policy.config !== config) {
      this.#policy = { config, byProofAlone: config !== undefined && !someNeedNoProof(config) };
    }
    return this.#policy.byProofAlone;
  }

  #bookStep(input: PromiseInput, context: NodeContext): void {
    for (const effect of this.#book.step(input, context.now)) this.#promised(effect, context);
  }

  #promised(effect: PromiseEffect, context: NodeContext): void {
    switch (effect.kind) {
      case 'send':
        return this.#send(effect, context);
      case 'heart':
        return context.toHeart(effect.message);
      case 'persist-promises':
        return this.#write(effect.ticket, effect.promises, context);
      default:
        return unreachable(effect);
    }
  }

  /** R4: the whole book in one write. */
  #write(ticket: number, promises: readonly HeldPromise[], context: NodeContext): void {
    context.persist({ promises }, () => this.#bookStep({ kind: 'persisted', ticket }, context));
  }

  #roundsStep(input: LossInput, context: NodeContext): void {
    for (const effect of this.#rounds.step(input, context.now)) this.#lossEffect(effect, context);
  }

  #lossEffect(effect: LossEffect, context: NodeContext): void {
    switch (effect.kind) {
      case 'send':
        return this.#send(effect, context);
      case 'append-lost': {
        const { node, incarnation } = effect;
        this.#takeoverStep({ kind: 'gathered', node, incarnation }, context);
        noteWithdrawal(node, incarnation, context);
        return this.#appendOrDefer({ kind: 'lost', node, incarnation }, context);
      }
      case 'note':
        return context.emit({ kind: 'note', note: { kind: 'loss', note: effect.note } });
      default:
        return unreachable(effect);
    }
  }

  #takeoverStep(input: TakeoverInput, context: NodeContext): void {
    for (const { node, incarnation, by } of this.#takeover.step(input, context.now)) {
      const proof = by === 'time' ? 'lease' : 'fencing';
      this.#appendOrDefer({ kind: 'down', node, incarnation, proof }, context);
    }
  }

  /** Appends now, or as soon as this leader can: after a failed transfer of leadership it accepts entries again. */
  #appendOrDefer(command: Unstamped<Command>, context: NodeContext): void {
    this.#deferred.push(command);
    this.#pay(context);
  }

  #pay(context: NodeContext): void {
    while (this.#leads && this.#deferred[0] !== undefined) {
      const command = this.#deferred[0];
      const silence =
        command.kind === 'lost' && context.silenceOf(command.node, command.incarnation);
      if (context.appendNow({ ...command, ...silence }) === undefined) return;
      this.#deferred.shift();
    }
  }

  #voterChangeStep(input: VoterChangeInput, context: NodeContext): void {
    for (const effect of this.#voterChange.step(input, context.now)) {
      if (effect.kind === 'send') this.#send(effect, context);
    }
  }

  #drained(effects: readonly DrainEffect[], context: NodeContext): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'send':
          this.#send(effect, context);
          break;
        case 'heart':
          context.toHeart(effect.message);
          break;
        case 'persist-floor': {
          const { floor } = effect;
          context.persist({ floor }, () => {
            this.#drained(this.#drain.step({ kind: 'persisted', floor }, context.now), context);
            this.#bookStep({ kind: 'reloads', index: floor }, context);
          });
          break;
        }
        default:
          unreachable(effect);
      }
    }
  }

  /** A message to this node itself takes the same path internally (R4: the leader's own voter obeys the same rule). */
  #send({ to, message }: MembershipSend, context: NodeContext): void {
    if (to === context.self) this.receive(to, message, context);
    else context.send(to, { kind: 'loss', message });
  }
}

/** Records why a node that is heard has given up its lease (docs/dev/adr/0099). */
function noteWithdrawal(node: NodeId, incarnation: number, context: NodeContext): void {
  const { state } = context;
  const seen = peerView(context, node);
  const cause = seen?.heard === true && !seen.agent ? seen.progress?.behind : undefined;
  if (cause === undefined || !isOwnFault(cause) || state.level < EVICTION_LEVEL) return;
  if (state.member(node)?.evicted !== undefined) return;
  context.append({ kind: 'evict', node, incarnation, eviction: { cause, waited: 'agent' } });
}

function endedBy(
  command: Command,
): readonly { readonly node: NodeId; readonly incarnation: number }[] {
  switch (command.kind) {
    case 'lost':
    case 'down':
    case 'leave':
      return [{ node: command.node, incarnation: command.incarnation }];
    case 'alone':
      return [{ node: command.peer, incarnation: command.incarnation }];
    case 'join':
      return [{ node: command.node, incarnation: command.previous }];
    default:
      return [];
  }
}
