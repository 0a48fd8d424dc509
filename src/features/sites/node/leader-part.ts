import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { NodeContext, Unstamped } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import type { Command } from '../../../model/command.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { SITES_LEVEL } from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { type LeaderQuestion, type SiteCall, siteProtocol } from '../model/protocol.ts';
import type { SiteIdentity } from '../model/trust.ts';
import { sites } from '../state.ts';
import { electorateOf, sharedTickets, ticketFacts } from './cluster-facts.ts';
import { outdatedNotes } from './elsewhere.ts';
import { type LeaderEffect, SiteLeader } from './site-leader.ts';
import type { SiteView } from './site-view.ts';

/** A leader that is transferring leadership accepts no entries; they are tried again after this time. */
const RETRY_MS = 100;
/** The facts of tickets also depend on the time, a little. */
const FACTS_MS = 5000;

/** Runs the `SiteLeader` while this node leads a cluster that has `sites:`. */
export class LeaderPart implements NodePart {
  readonly #reads: PartAround['currentReads'];
  #leader: SiteLeader | undefined;
  #lastId = 0;
  #upSince: Instant | undefined;
  /** Index of its last entry. */
  #awaited = 0;
  /** The index at which the scheduler had the right explanation of each ticket. */
  #explained = 0;
  #retryAt: Instant | undefined;
  #announced: NodeId | undefined;
  #identity: SiteIdentity | 'ordered' | undefined;
  #known: { readonly basis: readonly unknown[]; readonly view: SiteView } | undefined;

  constructor({ currentReads }: PartAround) {
    this.#reads = currentReads;
  }

  deadline(context: NodeContext): Instant | undefined {
    return this.#leader && earliest(this.#retryAt, this.#leader.deadline(this.#isWriting(context)));
  }

  roleChanged(): void {
    this.#resign();
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const news = siteProtocol.answerIn(input);
    if (news?.kind === 'identity') this.#identity = news.identity;
    if (news?.kind === 'ballot') this.#leader?.answered(news.id, news.answer);
    if (news?.kind === 'asked') this.#asked(news.id, news.question, context);
  }

  advance(context: NodeContext): void {
    const { state, raft, now } = context;
    const { config } = state;
    this.#upSince ??= now;
    const isSite = config?.sites !== undefined || state.sections.of(sites).records.size > 0;
    if (config === undefined || !isSite || state.level < SITES_LEVEL) return this.#resign();
    if (raft.leader !== this.#announced) {
      this.#announced = raft.leader;
      call({ kind: 'leader', leader: raft.leader }, context);
    }
    if (!context.isLeading) return this.#resign();
    this.#leader ??= new SiteLeader(now, this.#upSince, this.#lastId);
    if (this.#retryAt !== undefined && this.#retryAt <= now) this.#retryAt = undefined;
    this.#provideIdentity(context);
    const effects = this.#leader.advance(
      this.#view(config, context),
      this.#isWriting(context),
      now,
    );
    for (const effect of effects) this.#perform(effect, context);
    this.#explain(context);
  }

  /** Notes for the scheduler why the site does not have a ticket, for `why` and `status`. */
  #explain(context: NodeContext): void {
    const { state } = context;
    if (this.#isWriting(context) || this.#explained === state.index) return;
    const notes = outdatedNotes(state);
    if (notes.length === 0) this.#explained = state.index;
    const revoked = { kind: 'ticket', granted: false, standby: false, by: 'the sites' } as const;
    for (const note of notes) this.#append({ ...revoked, ...note }, context);
  }

  #resign(): void {
    this.#lastId = this.#leader?.lastId ?? this.#lastId;
    this.#leader = undefined;
    this.#awaited = 0;
    this.#retryAt = undefined;
  }

  #isWriting({ state }: NodeContext): boolean {
    return this.#awaited > state.index || this.#retryAt !== undefined;
  }

  #provideIdentity(context: NodeContext): void {
    if (context.state.sections.of(sites).identity !== undefined) return;
    const identity = this.#identity;
    if (identity === undefined) {
      this.#identity = 'ordered';
      call({ kind: 'make-identity' }, context);
    } else if (identity !== 'ordered' && !this.#isWriting(context)) {
      this.#perform({ kind: 'append', command: { kind: 'identity', identity } }, context);
    }
  }

  #asked(id: number, question: LeaderQuestion, context: NodeContext): void {
    const leader = this.#leader;
    const { config } = context.state;
    const decline = (): void => call({ kind: 'reply', id, answer: undefined }, context);
    if (leader === undefined || config === undefined) return decline();
    if (question.kind === 'lease') {
      const answer = leader.lease(question.question, this.#view(config, context), context.now);
      return call({ kind: 'reply', id, answer }, context);
    }
    this.#reads.ask((isCurrent) => {
      if (!isCurrent || leader !== this.#leader) return decline();
      leader.received(id, question.from, question.ballot);
      this.advance(context);
    }, context);
  }

  #view(config: ClusterConfig, { state, wallMs, now }: NodeContext): SiteView {
    const basis = [state, state.index, Math.floor(now / FACTS_MS)];
    if (this.#known?.basis.every((item, at) => item === basis[at]) !== true) {
      const tickets = sharedTickets(state).map((id) => ticketFacts(state, config, id, wallMs));
      const own = { self: config.name, state: state.sections.of(sites) };
      this.#known = { basis, view: { ...own, electorate: electorateOf(config), tickets, wallMs } };
    }
    return { ...this.#known.view, wallMs };
  }

  #perform(effect: LeaderEffect, context: NodeContext): void {
    if (effect.kind === 'ballot' || effect.kind === 'reply') return call(effect, context);
    this.#append(commandOf(effect, context.self), context);
  }

  #append(command: Unstamped<Command>, context: NodeContext): void {
    const index = context.append(command);
    if (index === undefined) this.#retryAt = addMs(context.now, RETRY_MS);
    else this.#awaited = index;
  }
}

function call(siteCall: SiteCall, context: NodeContext): void {
  context.emit(siteProtocol.call(siteCall));
}

function commandOf(
  effect: Extract<LeaderEffect, { kind: 'append' | 'set-local' }>,
  self: NodeId,
): Unstamped<Command> {
  if (effect.kind === 'append') {
    return { kind: 'section', section: sites.name, command: effect.command, by: self };
  }
  const { ticket, state, by } = effect;
  return { kind: 'ticket', ticket, granted: state !== 'revoked', standby: state === 'standby', by };
}
