import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import type {
  LeaderAround,
  LeaderStart,
  SectionEffect,
  SectionLeader,
} from '../../../sections/section.ts';
import { alertProtocol } from '../model/protocol.ts';
import {
  type AlertConfig,
  type AlertNotification,
  type AlertResult,
  type AlertStatus,
  concerns,
} from '../model.ts';

export interface AlertStates {
  /** The statuses by name; one for each configured alert, except those of the first configuration. */
  statuses: readonly AlertStatus[];
}

/** The log entry in which the leader records the progress of each alert. */
export interface AlertProgress {
  readonly kind: 'alert-progress';
  readonly alerts: readonly AlertStatus[];
}

type Around = Pick<
  LeaderAround,
  'now' | 'wallMs' | 'config' | 'lastEvent' | 'isWatching' | 'eventsAfter'
>;
type Facts = Omit<Around, 'now'> & { readonly statuses: readonly AlertStatus[] };
type Effect = SectionEffect<AlertProgress>;

/** The progress of one alert through the events. */
interface Course {
  alert: AlertConfig;
  /** The newest event that was sent or does not concern the alert. */
  handled: number;
  missed: number;
  trouble: AlertStatus['trouble'];
  /** The attempt in progress, and the last event that it contains. */
  running: { readonly id: number; readonly upTo: number } | undefined;
  failures: number;
  /** If an event has reached only some recipients: the others, and the number of retries that they still have. */
  left:
    | { readonly event: number; readonly to: readonly string[]; readonly tries: number }
    | undefined;
  /** The next attempt is not made before this time. */
  dueAt: Instant | undefined;
  /** The newest event that was delivered since this node became the leader. */
  delivered: number;
}

/** Events within this time are sent in one mail. */
const GATHER_MS = 5000;
const LETTER_EVENTS_MAX = 200;
const RETRY_MIN_MS = 1000;
const RETRY_MAX_MS = 60_000;
/** Number of retries for recipients that an event has not reached while it reached others; then they are skipped. */
const LEFT_TRIES = 3;
/** Number of failures in a row that are not reported as a problem, because the first retry mostly succeeds. */
const FAILURES_TOLERATED = 1;
/** Minimum time between log entries about progress. If the leader fails, events of this time may be sent twice. */
const PROGRESS_MS = 1000;
/** Progress over events without a recipient is logged after this number, far below the number of events kept. */
const SILENT_PROGRESS = 300;

/**
 * Sends every alert the events that concern it, in their order, one attempt at a time. The events kept by the cluster
 * are the queue. The progress of each alert is in the log, so that the next leader continues from there: delivery is
 * at least once, and twice only around a change of the leader.
 */
export class AlertNotifier implements SectionLeader<AlertStates, AlertProgress> {
  readonly #courses = new Map<string, Course>();
  readonly #nextId: () => number;
  #progressAt: Instant | undefined;
  #facts: Facts | undefined;

  constructor({ nextId }: Pick<LeaderStart, 'nextId'>) {
    this.#nextId = nextId;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const course of this.#courses.values()) {
      if (course.running === undefined) first = earliest(first, course.dueAt);
      if (this.#isNews(course)) first = earliest(first, this.#progressAt);
    }
    return first;
  }

  answered(input: PortAnswer, now: Instant): void {
    const answer = alertProtocol.answerIn(input);
    if (answer?.kind === 'sent') this.sent(answer.id, answer.result, now);
    if (answer?.kind === 'tested') this.tested(answer.alert, answer.reason);
  }

  /** A user has tested an alert from this node; an empty reason means that it has reached all recipients. */
  tested(alert: string, reason: string): void {
    const course = this.#courses.get(alert);
    if (course === undefined) return;
    this.#setTrouble(course, reason);
    if (reason === '') Object.assign(course, { failures: 0, dueAt: undefined });
  }

  advance({ statuses }: AlertStates, { now, ...around }: Around): readonly Effect[] {
    const facts = { ...around, statuses };
    if (this.#facts?.config !== facts.config) this.#setAlerts(facts);
    this.#facts = facts;
    const effects: Effect[] = [];
    for (const course of this.#courses.values()) {
      const notification = this.#next(course, facts, now);
      if (notification !== undefined) effects.push(alertProtocol.call(notification));
    }
    return [...effects, ...this.#progress(now)];
  }

  /** A changed alert is tried again immediately, because the change may be a repair. */
  #setAlerts({ config, statuses }: Facts): void {
    const alerts = config.alerts ?? [];
    for (const id of [...this.#courses.keys()]) {
      if (!alerts.some((alert) => alert.id === id)) this.#courses.delete(id);
    }
    for (const alert of alerts) {
      const course = this.#courses.get(alert.id);
      if (course !== undefined) {
        course.alert = alert;
        course.dueAt = undefined;
        continue;
      }
      const status = statuses.find((item) => item.alert === alert.id);
      this.#courses.set(alert.id, {
        alert,
        handled: status?.told ?? 0,
        missed: status?.missed ?? 0,
        trouble: status?.trouble,
        running: undefined,
        failures: status?.trouble === undefined ? 0 : FAILURES_TOLERATED,
        left: undefined,
        dueAt: undefined,
        delivered: 0,
      });
    }
  }

  #next(course: Course, facts: Facts, now: Instant): AlertNotification | undefined {
    const { alert, running, dueAt } = course;
    if (running !== undefined || (dueAt !== undefined && now < dueAt)) return undefined;
    course.dueAt = undefined;
    // The other manager sends its own alerts.
    if (facts.isWatching) course.handled = facts.lastEvent;
    if (course.handled >= facts.lastEvent) return undefined;
    const events = this.#pending(course, facts);
    const [first] = events;
    const last = events.at(-1);
    if (first === undefined || last === undefined) return undefined;
    if (alert.channel.kind === 'mail' && course.failures === 0 && dueAt === undefined) {
      // It waits only once, and with a limit: the clock that has dated the event may have been ahead.
      const waitMs = Math.min(first.atMs + GATHER_MS - facts.wallMs, GATHER_MS);
      if (waitMs > 0) {
        course.dueAt = addMs(now, waitMs);
        return undefined;
      }
    }
    const id = this.#nextId();
    course.running = { id, upTo: last.number };
    return { id, alert, cluster: facts.config.name, events, only: leftOf(course, last.number)?.to };
  }

  /** The next events to send. Skips events that do not concern the alert, and gives up those that are too old. */
  #pending(course: Course, facts: Facts): readonly ClusterEvent[] {
    const { alert } = course;
    const max = alert.channel.kind === 'mail' ? LETTER_EVENTS_MAX : 1;
    const events = facts.eventsAfter(course.handled);
    const found: ClusterEvent[] = [];
    const before = (events[0]?.number ?? 1) - 1;
    if (before > course.handled) {
      // The cluster has deleted events before they were sent. An alert without progress in the log begins with the
      // oldest event kept.
      if (course.handled > 0) course.missed += before - course.handled;
      course.handled = before;
    }
    for (const event of events) {
      const isWanted = concerns(alert, event, facts.config);
      const isOld = found.length === 0 && facts.wallMs - event.atMs > alert.giveUpMs;
      if (isWanted && !isOld) found.push(event);
      if (found.length === max) break;
      if (found.length > 0) continue;
      if (isWanted) course.missed += 1;
      course.handled = event.number;
    }
    return found;
  }

  /** Takes the result of an attempt. */
  sent(id: number, { succeeded, reason, left = [] }: AlertResult, now: Instant): void {
    const course = [...this.#courses.values()].find(({ running }) => running?.id === id);
    if (course?.running === undefined) return; // The alert was removed, or the attempt is from a former leadership.
    const { upTo } = course.running;
    course.running = undefined;
    const before = leftOf(course, upTo);
    if (succeeded || before !== undefined) {
      // While the alert has a problem, recipients that cannot be reached do not delay the others.
      const tries = before?.tries ?? (course.trouble === undefined ? LEFT_TRIES : 0);
      const isDone = succeeded && left.length === 0;
      if (isDone || tries === 0) {
        Object.assign(course, { handled: upTo, delivered: upTo, failures: 0, dueAt: undefined });
        this.#setTrouble(course, isDone ? '' : reason);
        return;
      }
      const to = succeeded ? left : (before?.to ?? []);
      course.left = { event: upTo, to, tries: tries - 1 };
    }
    course.failures += 1;
    course.dueAt = addMs(now, Math.min(RETRY_MIN_MS * 2 ** (course.failures - 1), RETRY_MAX_MS));
    if (course.failures > FAILURES_TOLERATED) this.#setTrouble(course, reason);
  }

  #setTrouble(course: Course, reason: string): void {
    if (course.trouble?.reason === reason) return;
    const sinceMs = course.trouble?.sinceMs ?? this.#facts?.wallMs ?? 0;
    course.trouble = reason === '' ? undefined : { sinceMs, reason };
  }

  /** Whether the log does not have the progress of this alert yet. */
  #isNews({ alert, handled, delivered, missed, trouble }: Course): boolean {
    const noted = this.#facts?.statuses.find((item) => item.alert === alert.id);
    const recorded = noted?.told ?? 0;
    return (
      delivered > recorded ||
      handled - recorded >= SILENT_PROGRESS ||
      missed !== (noted?.missed ?? 0) ||
      trouble?.reason !== noted?.trouble?.reason
    );
  }

  #progress(now: Instant): readonly Effect[] {
    const courses = [...this.#courses.values()];
    if (this.#progressAt !== undefined && now < this.#progressAt) return [];
    if (!courses.some((course) => this.#isNews(course))) return [];
    this.#progressAt = addMs(now, PROGRESS_MS);
    const alerts = courses.map(
      ({ alert, handled, trouble, missed }): AlertStatus => ({
        alert: alert.id,
        told: handled,
        ...(trouble === undefined ? {} : { trouble }),
        ...(missed === 0 ? {} : { missed }),
      }),
    );
    return [{ kind: 'append', command: { kind: 'alert-progress', alerts } }];
  }
}

function leftOf({ left }: Course, event: number): Course['left'] {
  return left?.event === event ? left : undefined;
}
