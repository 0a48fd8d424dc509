/** The return to a former feature level. Afterwards the state is one that the programs of that level could have made. */

import type { Command } from '../../model/command.ts';
import { gateLevelOf } from '../../model/former-levels.ts';
import type { HealthStatus } from '../../model/health/health-status.ts';
import {
  BY_HAND_LEVEL,
  CARRIED_UPDATES_LEVEL,
  LOWERING_LEVEL,
  PREPARATION_LEVEL,
  RELEASE_LEVEL,
  RUNS_LEVEL,
  SWITCHOVER_LEVEL,
  WARM_ADDRESS_LEVEL,
} from '../../model/levels.ts';
import { applied, type Objection, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { listText } from '../../model/reason-text.ts';
import { heldStops } from '../../model/resources/by-hand.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { switchesOver } from '../../model/resources/switchover.ts';
import type { MemberStatus } from '../../model/status.ts';
import { updateRules } from '../../model/updates/update-rules.ts';
import type { ClusterState } from './cluster-state.ts';
import { featuresAgainstLowering } from './feature-store.ts';
import { forgetHostData } from './host-data.ts';
import { keepReadableEvents } from './readable-events.ts';
import type { State } from './state.ts';

/** Why the cluster cannot return to that level now. An objection without a hint passes by itself. */
export function againstLowering(state: ClusterState, level: number): Objection | undefined {
  if (level >= state.level) return undefined;
  const { members, orders, updates = [], runs = [] } = state.facts();
  const [ofMember] = members.flatMap((member) => againstMember(member, level) ?? []);
  const first = ofMember ?? featuresAgainstLowering(state.facts(), level);
  if (first !== undefined) return first;
  for (const { section, state: held } of state.sections.all) {
    if (section.level > level && section.save(held).length > 0)
      return section.againstLowering ?? { text: `${section.name} needs level ${section.level}` };
  }
  const update = updates.find(
    ({ resource, preparation }) =>
      (level < PREPARATION_LEVEL && preparation) ||
      (level < WARM_ADDRESS_LEVEL &&
        state.config &&
        updateRules(state.config).get(resource)?.isOfAddresses),
  );
  if (update !== undefined) {
    const hint = `wait for it, or take the change back: holdfast config rollback ${update.former}`;
    return { text: `the update of ${update.resource} has not ended`, hint };
  }
  const [held] = state.config ? heldStops(state.config, state.facts()) : [];
  if (held !== undefined && level < BY_HAND_LEVEL)
    return { text: `${held.instance} was stopped by hand`, hint: held.command };
  const { released } = state.facts();
  if (released !== undefined && level < RELEASE_LEVEL) {
    const end = state.config?.options.maintenance ? 'maintenance off' : 'status';
    return { text: `${listText(released)} must not be in maintenance`, hint: `holdfast ${end}` };
  }
  const switchover = state.wishes.find(
    ({ kind, resource }) =>
      kind === 'move' &&
      switchesOver(chainTo(state.config?.resources ?? [], resource).at(-1), state.level),
  );
  if (switchover !== undefined && level < SWITCHOVER_LEVEL)
    return { text: `the switchover of ${switchover.resource} has not ended` };
  const restart = orders.find(({ restartOf }) => restartOf !== undefined);
  if (restart !== undefined) return { text: `${restart.node} is restarting ${restart.instance}` };
  // Below that level, only statuses and the present configuration say what may run.
  const run = runs.find(
    (it) => it.isSuspected || (level < RUNS_LEVEL && (it.isUnprobed || it.former || it.successors)),
  );
  return run && { text: `${run.instance} waits for a probe or a stop on ${run.node}` };
}

function againstMember(member: MemberStatus, level: number): Objection | undefined {
  const { node, presence, isSilent, evicted, behind } = member;
  if (presence !== 'joined' || isSilent || evicted || behind) {
    const hint = `bring it back, or: holdfast node remove ${node}`;
    return { text: `${node} does not work, and could not convert its data`, hint };
  }
  if ((member.level ?? 1) < LOWERING_LEVEL) {
    const hint = 'install the version of the other nodes there first';
    return { text: `${node} has version ${member.version}, which cannot lower the level`, hint };
  }
  if (gateLevelOf(member) <= level) return undefined;
  const text = `the services of ${node} have outlasted a pause or a time alone, and the former release would not find them`;
  return { text, hint: `holdfast node reboot ${node}` };
}

/** The caller has asked `againstLowering`. What it drops is either for screens, or is measured again. */
export function lowerLevel(
  state: State,
  { level, ifVersion }: Extract<Command, { readonly kind: 'lower-level' }>,
): Outcome {
  if (level >= state.level) return unchanged;
  if (ifVersion !== state.configVersion)
    return refused('conflict', 'the configuration has changed meanwhile');
  keepReadableEvents(state, level);
  forgetHostData(state, level);
  state.level = level;
  state.costs = undefined;
  state.hazards &&= undefined;
  state.disruption = undefined;
  state.removed = undefined;
  state.health = state.health?.map(formerHealth);
  for (const { hiccups: _, ...member } of state.members.list)
    state.members.set(member.node, member);
  if (level < CARRIED_UPDATES_LEVEL) forgetMissedRestarts(state);
  if (level < RUNS_LEVEL) state.runs.forgetRecords();
  return applied;
}

function forgetMissedRestarts({ runs }: State): void {
  for (const { hasMissedRestart, ...run } of runs.list) if (hasMissedRestart) runs.set(run);
  for (const { hasMissedRestart, ...run } of runs.ended) if (hasMissedRestart) runs.end(run);
}

function formerHealth({ standbys: _, incidents, avoided, ...rest }: HealthStatus): HealthStatus {
  return {
    ...rest,
    incidents: incidents.filter(({ hold }) => hold !== 'patience' && hold !== 'last-copy'),
    avoided: avoided.map(({ isClosed: __, ...it }) => it),
  };
}
