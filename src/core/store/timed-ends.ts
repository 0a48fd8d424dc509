import type { ClusterConfig } from '../../model/config.ts';
import { allRules } from '../../model/rules/rule-names.ts';
import { utcText } from '../../model/text/utc-time.ts';
import type { State } from './state.ts';
import { withLeaves } from './with-leaves.ts';

/*
 * The configuration has ends of two kinds, both written as `until`. A date that a person has named means that date. An end that
 * a command has computed from a duration (`--for`) is a timed end: it follows each step of the cluster's clock.
 */

const DAY_MS = 86_400_000;
const endKeys: readonly string[] = ['untilMs', 'maintenanceUntilMs'];

function endsOf(config: ClusterConfig | undefined): readonly number[] {
  if (config === undefined) return [];
  const ofRules = allRules(config).map((rule) => ('untilMs' in rule ? rule.untilMs : undefined));
  return [...ofRules, config.options.maintenanceUntilMs].filter((ms) => ms !== undefined);
}

/** After a new revision: it inherits the timed ends that it still has. `isTimed`: its new ends are timed too. */
export function noteTimedEnds(
  state: State,
  before: ClusterConfig | undefined,
  isTimed: boolean,
): void {
  const { timedEndsMs: inherited = [] } = state.revisions.at(-2) ?? {};
  const present = state.revisions.at(-1);
  if (present === undefined || (inherited.length === 0 && !isTimed)) return;
  const former = new Set(endsOf(before));
  const timedEndsMs = [...new Set(endsOf(state.config))].filter(
    (ms) => inherited.includes(ms) || (isTimed && !former.has(ms)),
  );
  if (timedEndsMs.length > 0)
    state.revisions = state.revisions.with(-1, { ...present, timedEndsMs });
}

/** Moves them in the configuration and in its text, by whole seconds. `atMs`: the time before the step. */
export function moveTimedEnds(state: State, atMs: number, byMs: number): void {
  const present = state.revisions.at(-1);
  if (present?.timedEndsMs === undefined) return;
  const { timedEndsMs } = present;
  // A clock that was far ahead from a boot on has moved no end, and so its correction must not either.
  const isLeftBehind = (ms: number): boolean => byMs < -DAY_MS && ms < atMs + byMs / 2;
  const moved = (ms: number): number =>
    timedEndsMs.includes(ms) && !isLeftBehind(ms) ? ms + Math.round(byMs / 1000) * 1000 : ms;
  const texts = new Map(timedEndsMs.map((ms) => [utcText(ms), utcText(moved(ms))]));
  const dates = new RegExp([...texts.keys()].join('|'), 'g');
  const text = state.configSource?.replace(dates, (date) => texts.get(date) ?? date);
  state.config = withLeaves(state.config, (value, key) =>
    typeof value === 'number' && endKeys.includes(key) ? moved(value) : value,
  );
  state.configSource = text;
  state.revisions = state.revisions.with(-1, {
    ...present,
    text,
    timedEndsMs: timedEndsMs.map(moved),
  });
}
