import { moveRefusal } from '../core/scheduler/move-refusal.ts';
import { armedCopy } from '../core/store/armed-copy.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import { objectionTo } from '../core/store/objections.ts';
import type { Command } from '../model/command.ts';
import type { ClusterConfig } from '../model/config.ts';
import { type InstanceId, instanceId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { nextTryMs } from '../model/next-try.ts';
import type { Reason } from '../model/reason.ts';
import { settingsOf } from '../model/resources/resource-settings.ts';
import type { SavedState } from '../model/saved-state.ts';
import { DryRun, type Unstamped } from './dry-run.ts';
import { type Forecast, forecast } from './forecast.ts';
import { type InstancePlaces, placesOf } from './instance-places.ts';
import { apply, noQuestion, type Question } from './question.ts';
import { QuestionError } from './question-error.ts';

/** An instance that has failed before, and whose next start is too late to be among the steps of a forecast. */
export interface Retry {
  readonly instance: InstanceId;
  /** Wall clock, ms since 1970. */
  readonly atMs: number;
  /** Why it is not started before that. */
  readonly reason: Reason;
}

/** Undefined: that cluster had no configuration yet. */
export function savedConfig(saved: SavedState): ClusterConfig | undefined {
  return ClusterState.fromImage(saved.image).config;
}

/** Whether a command of the log changes anything. Throws a `QuestionError` with the words in which the cluster would refuse it. */
export function wouldChange(saved: SavedState, command: Unstamped<Command>): boolean {
  const state = ClusterState.fromImage(saved.image);
  const objection = objectionTo(state, command);
  if (objection !== undefined) throw new QuestionError('unsafe', objection.text, objection.hint);
  const dryRun = new DryRun(state, saved.wallMs);
  if (command.kind === 'wish' && command.wish.kind === 'move') {
    const refusal = moveRefusal(dryRun.input(), command.wish.resource, command.wish.to);
    if (refusal !== undefined) throw new QuestionError('unsafe', refusal);
  }
  return apply(dryRun, command);
}

/**
 * The steps after a change, and what is left undone with it and would not be without it.
 * `retries`: broken instances that the change returns to the cluster's care.
 */
export function previewOf(
  saved: SavedState,
  change: Partial<Question>,
): Pick<Forecast, 'steps' | 'unfulfilled' | 'waiting'> & { readonly retries: readonly Retry[] } {
  const { steps, unfulfilled, waiting } = forecast(saved, { ...noQuestion, ...change });
  const anyway = unfulfilled.length === 0 ? [] : forecast(saved, noQuestion).unfulfilled;
  const known = new Set(anyway.map(({ instance }) => instance));
  const before = unfulfilled.length === 0 ? undefined : savedConfig(saved);
  const isResumed = ({ instance }: Retry): boolean =>
    before !== undefined &&
    isLeftAlone(before, instance, saved.wallMs) &&
    !isLeftAlone(change.config ?? before, instance, saved.wallMs);
  const retries = retriesIn(unfulfilled).filter(isResumed);
  for (const { instance } of retries) known.add(instance);
  return {
    steps,
    waiting,
    retries,
    unfulfilled: unfulfilled.filter(({ instance }) => !known.has(instance)),
  };
}

/** The instances that a disarmed cluster would try again later, once it is armed. */
export function retriesAfterArming(saved: SavedState): readonly Retry[] {
  const image = armedCopy(ClusterState.fromImage(saved.image), saved.wallMs).image();
  return retriesIn(forecast({ ...saved, image }, noQuestion).unfulfilled);
}

function retriesIn(unfulfilled: Forecast['unfulfilled']): readonly Retry[] {
  return unfulfilled.flatMap(({ instance, reason }) => {
    const atMs = nextTryMs(reason);
    return atMs === undefined ? [] : { instance, reason, atMs };
  });
}

function isLeftAlone(config: ClusterConfig, instance: InstanceId, wallMs: number): boolean {
  const { managed, maintenance } = settingsOf(config, primitiveOf(instance), wallMs);
  return config.options.maintenance || maintenance || !managed;
}

/** What runs now and would run nowhere once a change has been carried out. */
export function endedBy(saved: SavedState, change: Partial<Question>): readonly ResourceId[] {
  const now = runningIn(placesOf(ClusterState.fromImage(saved.image)));
  if (now.size === 0) return [];
  const { after, changes } = forecast(saved, { ...noQuestion, ...change });
  const left = runningIn(after);
  const changed = new Set(changes.map(({ resource }) => resource));
  return [...now].filter((resource) => changed.has(resource) && !left.has(resource));
}

function runningIn(places: InstancePlaces): ReadonlySet<ResourceId> {
  const running = Object.entries(places).filter(([, own]) => own.length > 0);
  return new Set(running.map(([instance]) => primitiveOf(instanceId(instance))));
}
