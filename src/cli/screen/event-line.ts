import { type ClusterEvent, UNREPORTED } from '../../model/event.ts';
import { eventText } from '../../model/event-text.ts';
import { eventMoods } from '../../screen/event-moods.ts';
import type { Paint } from '../../screen/paint.ts';
import { safeText } from '../../screen/safe-text.ts';

/** `2026-11-20T14:00:00.123Z  bravo is lost: …` */
export function eventLine(event: ClusterEvent, paint: Paint): string {
  const mood = eventMoods[event.what.kind];
  const text = safeText(eventText(event));
  // The orders of a local restart belong to no decision.
  const number = event.what.kind === 'ordered' ? event.what.decision : 0;
  const decision = number === 0 ? '' : ` (decision ${number})`;
  const end = paint('dim', event.number === UNREPORTED ? ' (known only here)' : decision);
  return `${paint('dim', timeText(event.atMs))}  ${mood === undefined ? text : paint(mood, text)}${end}`;
}

/** A moment as all lists of the past show it. */
export function timeText(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? `${ms}` : date.toISOString();
}
