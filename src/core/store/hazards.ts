import type { ClusterConfig } from '../../model/config.ts';
import { primitiveOf } from '../../model/ids.ts';
import {
  areSameHazards,
  type HazardsCommand,
  hazardsOf,
  type InstanceHazards,
} from '../../model/lease/hazards.ts';
import { HAZARD_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { isOutside } from '../../model/runs/run-record.ts';
import { changeOf } from './definition-on.ts';
import { keyOf } from './instance-key.ts';
import { noteAdopted } from './runs/run-notes.ts';
import type { State } from './state.ts';

/** Only a member with a run of the instance is believed: a late report must not replace that of the next owner. */
export function noteHazards(state: State, command: HazardsCommand): Outcome {
  const { instance, node, stops, outlives } = command;
  const run = state.runs.get(keyOf(command));
  const isOwner = run !== undefined && state.members.get(node)?.presence === 'joined';
  const isKnown = areSameHazards(hazardsOf(state, instance), command);
  if (state.level < HAZARD_LEVEL || !isOwner || isKnown) return unchanged;
  const others = (state.hazards ?? []).filter((it) => it.instance !== instance);
  const found = { instance, ...(stops && { stops }), ...(outlives && { outlives }) };
  setHazards(state, stops || outlives ? [...others, found] : others);
  // The custody of a run depends on its hazards.
  if (!isOutside(run)) noteAdopted(state, run);
  return applied;
}

/** The hazards of a removed or changed resource are kept for as long as its old run may exist. */
export function forgetChangedHazards(state: State, before: ClusterConfig | undefined): void {
  if (state.hazards === undefined) return;
  const kept = state.hazards.filter(({ instance }) => {
    const id = primitiveOf(instance);
    const [former, present] = [before, state.config].map((it) => primitiveById(it, id));
    const isSame = former && present && changeOf(former, present, undefined) !== 'restart';
    return isSame || state.runs.concerning(id).length > 0;
  });
  setHazards(state, kept);
}

function setHazards(state: State, all: readonly InstanceHazards[]): void {
  state.hazards = all.length === 0 ? undefined : all;
}
