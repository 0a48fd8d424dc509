import type { Instant } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { usersOf, usesTicket } from '../../../model/runs/ticket-users.ts';
import type { Order } from '../../../model/status.ts';
import { type StopDeadline, siteProtocol } from '../model/protocol.ts';
import { sites } from '../state.ts';
import { beginsUse, localState, sharedTickets, timesOf } from './cluster-facts.ts';
import { type GuardEffect, type GuardView, TicketGuard, type TicketUse } from './ticket-guard.ts';

interface OwnUse extends TicketUse {
  readonly starts: readonly Order[];
}

/** Connects the `TicketGuard` of a node with its applied state, its executor and its heart. */
export class GuardPart implements NodePart {
  readonly #guard = new TicketGuard();
  readonly #rejoin: PartAround['rejoin'];
  readonly #heart: PartAround['deadlines'];
  #file: 'unread' | 'asked' | 'read' = 'unread';
  #inherited: readonly StopDeadline[] | undefined;
  #known: { readonly basis: readonly unknown[]; readonly uses: readonly OwnUse[] } | undefined;

  constructor({ rejoin, deadlines }: PartAround) {
    this.#rejoin = rejoin;
    this.#heart = deadlines;
  }

  deadline(): Instant | undefined {
    return this.#guard.deadline();
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const news = siteProtocol.answerIn(input);
    if (news?.kind === 'recalled') this.#recalled(news.deadlines, context);
    if (news?.kind !== 'lease') return;
    this.#perform(this.#guard.answered(news.id, news.answer, this.#view(context)), context);
  }

  advance(context: NodeContext): void {
    if (this.#file === 'unread' && context.state.config?.sites !== undefined) {
      this.#file = 'asked';
      context.emit(siteProtocol.call({ kind: 'recall' }));
    }
    if (this.#file === 'asked') return;
    if (this.#inherited !== this.#heart.inherited) {
      this.#inherited = this.#heart.inherited;
      this.#guard.recalled(this.#inherited ?? []);
    }
    if (this.#guard.isIdle && this.#uses(context).length === 0) return;
    this.#perform(this.#guard.advance(this.#view(context), context.now), context);
  }

  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    return this.#uses(context).flatMap((use) => {
      const veto = this.#guard.veto(use, context.now);
      return veto === undefined ? [] : use.starts.map(({ id }) => [id, veto] as const);
    });
  }

  /**
   * An older heart keeps no deadlines, and its successor begins without any. The greeting of this agent has just ended the
   * grace, so the demand to kill does not wait for the heart's answer: this agent may be dead by then.
   */
  #recalled(deadlines: readonly StopDeadline[], context: NodeContext): void {
    const { state, self, now } = context;
    this.#file = 'read';
    this.#guard.recalled(deadlines);
    const present = state.member(self)?.incarnation ?? 0;
    const passed = deadlines.find(({ incarnation, at }) => incarnation >= present && at <= now);
    if (passed === undefined) return;
    context.toHeart({ kind: 'put-down' });
    this.#warn(passed.ticket, context);
  }

  #view(context: NodeContext): GuardView {
    const { incarnation, raft, state } = context;
    const isCurrent =
      raft.leader !== undefined && state.index >= raft.configurationStatus().lastIndex;
    return { incarnation, isCurrent, uses: this.#uses(context) };
  }

  /** Computed again only after an entry of the log. */
  #uses(context: NodeContext): readonly OwnUse[] {
    const basis = [context.state, context.state.index, context.incarnation];
    if (this.#known?.basis.every((item, at) => item === basis[at]) !== true) {
      this.#known = { basis, uses: ownUses(context) };
    }
    return this.#known.uses;
  }

  #perform(effects: readonly GuardEffect[], context: NodeContext): void {
    for (const effect of effects) {
      if (effect.kind !== 'kill') context.emit(siteProtocol.call(effect));
      else if (this.#heart.inherited === undefined && this.#rejoin(effect.incarnation, context)) {
        this.#warn(effect.ticket, context);
      }
    }
    this.#heart.set(this.#guard.stopDeadlines(context.now), context);
  }

  #warn(ticket: string, context: NodeContext): void {
    const text = `the resources of ticket ${ticket} have not stopped in time: killing all resources of this node`;
    context.emit(siteProtocol.call({ kind: 'warn', text }));
  }
}

function ownUses({ state, self, incarnation }: NodeContext): readonly OwnUse[] {
  const { config } = state;
  if (config === undefined || incarnation === 0) return [];
  return sharedTickets(state).flatMap((ticket) => {
    const { claim, last } = state.sections.of(sites).records.get(ticket) ?? {};
    // Until the sites have agreed for the first time, a ticket that was granted by hand works as before.
    if (last === undefined) return [];
    const facts = state.facts();
    const users = usersOf(config, ticket);
    const starts = facts.orders.filter((order) => order.node === self && beginsUse(users, order));
    const isActive = state.instancesOn(self).some(({ instance, role }) => {
      const run = { instance, former: state.lastRun(instance, self)?.former };
      const isPromoted = role === 'promoted' || undefined;
      return role !== 'stopped' && usesTicket(config, ticket, { ...run, isPromoted });
    });
    if (!isActive && starts.length === 0) return [];
    const isGranted = localState(facts, ticket) !== 'revoked';
    return [{ ticket, claim, times: timesOf(config, facts, ticket), isActive, starts, isGranted }];
  });
}
