/** The words for a unit that has failed. */

import { causeInJournal, causeOfDeath, sinceArgument } from '../resources/last-words.ts';
import type { UnitState } from './unit.ts';

/** @param end how its job has ended, which is used if the unit has no result of its own */
export function failureText(unit: string, end: string, state: UnitState, words?: string): string {
  const why = state.result === '' || state.result === 'success' ? end : state.result;
  const status = state.exitStatus === 0 ? '' : `, status ${state.exitStatus}`;
  const what = `${unit} is ${state.activeState}`;
  return words === undefined ? `${what}: ${why}${status}` : `${what} (${why}${status}): ${words}`;
}

/** A unit that was stopped or killed from outside has no last words, so its recovery does not wait for them. */
export async function deathText(unit: string, state: UnitState): Promise<string> {
  const hasWords = ['exit-code', 'core-dump'].includes(state.result) && state.invocation !== '';
  const words = hasWords
    ? await causeOfDeath(`_SYSTEMD_INVOCATION_ID=${state.invocation}`)
    : undefined;
  return failureText(unit, 'ended', state, words);
}

/** Why a start has failed, from the journal. Lines that a busy journal takes up after the end of the unit have only its name. */
export async function failedStartText(
  unit: string,
  end: string,
  [before, after]: readonly [UnitState | undefined, UnitState],
  startedMs: number,
): Promise<string> {
  // If it did not even begin, for lack of something that it needs, its result is that of a previous run.
  if (after.invocation === before?.invocation || after.invocation === '')
    return failureText(unit, end, { ...after, result: '', exitStatus: 0 });
  const matches = [`_SYSTEMD_INVOCATION_ID=${after.invocation}`, '+', `_SYSTEMD_UNIT=${unit}`];
  const words = await causeInJournal(['--boot', sinceArgument(startedMs), ...matches]);
  return failureText(unit, end, after, words);
}
