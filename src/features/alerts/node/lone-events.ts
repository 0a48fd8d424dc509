import { msBetween } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { EVENTS_KEPT } from '../../../core/store/event-log.ts';
import type { ClusterEvent, Happening } from '../../../model/event.ts';

type Unreported = PartAround['history']['unreported'];

/** Events of an assumed state that really happen, and that the local history does not keep. */
const onlyAssumed: readonly Happening['kind'][] = [
  'unanswered',
  'answered',
  'stopped-by-hand',
  'started-by-hand',
  'degraded',
  'forced',
  'provider-news',
  'alert-failed',
  'alert-mended',
];

/** The queue for the alerts of a node that is alone. It numbers its events from 1. */
export class LoneEvents {
  last = 0;
  #items: { readonly event: ClusterEvent; readonly report: number | undefined }[] = [];
  #lastReport = 0;
  #assumed: ClusterState | undefined;
  #lastAssumed = 0;
  #hasLoss = false;

  follow(unreported: Unreported, assumed: ClusterState | undefined, context: NodeContext): void {
    for (const { report, at, what, alerted } of unreported) {
      if (report <= this.#lastReport) continue;
      this.#lastReport = report;
      const atMs = Math.round(context.wallMs - msBetween(at, context.now));
      const usual = this.#asOfLeader({ ...what, report }, context);
      this.#hasLoss ||= usual.kind === 'node-lost';
      this.#add(atMs, { ...usual, ...(alerted && { alerted }) }, report);
    }
    if (assumed !== this.#assumed) this.#lastAssumed = assumed?.lastEvent ?? 0;
    this.#assumed = assumed;
    for (const { number, atMs, what } of assumed?.eventsAfter(this.#lastAssumed, EVENTS_KEPT) ??
      []) {
      this.#lastAssumed = number;
      if (onlyAssumed.includes(what.kind)) this.#add(atMs, what, undefined);
    }
  }

  after(number: number): readonly ClusterEvent[] {
    return this.#items.map(({ event }) => event).filter((event) => event.number > number);
  }

  /** The name of an event in the local history; undefined: it is not there. */
  reportOf(number: number): number | undefined {
    return this.#items.find(({ event }) => event.number === number)?.report;
  }

  #add(atMs: number, what: Happening, report: number | undefined): void {
    this.last += 1;
    const event = { number: this.last, index: 0, atMs, what };
    this.#items = [...this.#items.slice(1 - EVENTS_KEPT), { event, report }];
  }

  /** Filters and alert agents must see the same kinds of events, whichever node is left. */
  #asOfLeader(what: Happening, { state }: NodeContext): Happening {
    if (what.kind === 'contact-lost' && what.peers[0] !== undefined) {
      const { node, incarnation, silentMs } = what.peers[0];
      return { kind: 'node-lost', node, incarnation, silentMs };
    }
    if (what.kind === 'alone-begun' && what.hasBooted && !this.#hasLoss) {
      const incarnation = state.member(what.peer)?.incarnation ?? 0;
      return { kind: 'node-lost', node: what.peer, incarnation, silentMs: 'unknown' };
    }
    if (what.kind === 'alone-failed') return { ...what, kind: 'failed' };
    if (what.kind !== 'alone-started') return what;
    const start = { action: 'start', outcome: 'started', order: 0, durationMs: 0 } as const;
    return { kind: 'done', instance: what.instance, node: what.node, ...start };
  }
}
