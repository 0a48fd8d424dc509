import type { Instant } from '../../../base/instant.ts';
import { assume, onlyVoterOf } from '../../../core/node/alone/interim-state.ts';
import { isSilent, type NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { UNREPORTED } from '../../../model/event.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { alertProtocol } from '../model/protocol.ts';
import type { AlertNotification, AlertStatus } from '../model.ts';
import { AlertNotifier } from '../state/alert-notifier.ts';
import { alerts } from '../state.ts';
import { LoneEvents } from './lone-events.ts';

/** One time without the voter. */
interface Spell {
  readonly events: LoneEvents;
  readonly notifier: AlertNotifier;
  statuses: readonly AlertStatus[];
}

/**
 * The node of a pair that has no vote sends the alerts while the other one is away. It marks each delivered event of its local
 * history with the name of the alert. The mark reaches the log with the event, so the leader sends only the others.
 */
export class LoneAlerts implements NodePart {
  readonly #around: Pick<PartAround, 'assumed' | 'history'>;
  #spell: Spell | undefined;
  /** The attempts in progress by their ids. They may outlast a spell. */
  readonly #sending = new Map<number, { readonly alert: string; readonly reports: number[] }>();
  /** It counts down, because the ids of a leader's attempts are positive. */
  #lastId = 0;

  constructor(around: Pick<PartAround, 'assumed' | 'history'>) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    return this.#spell?.notifier.deadline();
  }

  answered(input: PortAnswer, context: NodeContext): void {
    this.#spell?.notifier.answered(input, context.now);
    const answer = alertProtocol.answerIn(input);
    if (answer?.kind !== 'sent') return;
    const sent = this.#sending.get(answer.id);
    this.#sending.delete(answer.id);
    if (sent !== undefined && answer.result.succeeded)
      this.#around.history.markAlerted(sent.reports, sent.alert, context);
  }

  advance(context: NodeContext): void {
    const { state, now, wallMs } = context;
    const { config } = state;
    if (config?.alerts === undefined || !this.#isAlone(context)) {
      this.#spell = undefined;
      return;
    }
    this.#spell ??= {
      events: new LoneEvents(),
      notifier: new AlertNotifier({ nextId: () => --this.#lastId }),
      statuses: [],
    };
    const spell = this.#spell;
    const { events, notifier } = spell;
    events.follow(this.#around.history.unreported, this.#around.assumed(), context);
    const eventsAfter = (number: number) => events.after(number);
    const around = { now, wallMs, config, lastEvent: events.last, eventsAfter };
    for (const effect of notifier.advance(spell, around)) {
      const notification = alertProtocol.callIn(effect);
      if (notification !== undefined) this.#send(notification, events, context);
      if (effect.kind !== 'append') continue;
      spell.statuses = effect.command.alerts;
      this.#showTrouble(spell.statuses, context);
    }
  }

  #isAlone(context: NodeContext): boolean {
    const voter = onlyVoterOf(context);
    // Another manager sends its own alerts.
    if (voter === undefined || context.state.disarmed?.manager !== undefined) return false;
    const hasWay = this.#around.assumed() !== undefined && context.view?.leaseMs === undefined;
    return hasWay || isSilent(context, voter);
  }

  #send(notification: AlertNotification, queue: LoneEvents, context: NodeContext): void {
    const { id, alert, events } = notification;
    const reports = events.flatMap(({ number }) => queue.reportOf(number) ?? []);
    this.#sending.set(id, { alert: alert.id, reports });
    const unnumbered = events.map((event) => ({ ...event, number: UNREPORTED }));
    context.emit(alertProtocol.call({ ...notification, events: unnumbered }));
  }

  /** `status` reads failing alerts from the assumed state. The numbers of this queue mean nothing there. */
  #showTrouble(statuses: readonly AlertStatus[], context: NodeContext): void {
    const state = this.#around.assumed();
    if (state === undefined) return;
    const own = statuses.map((status) => ({ ...status, told: state.lastEvent }));
    const command = { kind: 'alert-progress', alerts: own };
    assume(state, { kind: 'section', section: alerts.name, command, by: context.self }, context);
    context.changed();
  }
}
