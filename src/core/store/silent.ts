/**
 * The cluster waits for a silent member that runs something costly. Its resources that may overlap do not wait: they are given up,
 * and start on another node (docs/dev/adr/0135). They keep their status, in case that the member returns first.
 */

import type { Command } from '../../model/command.ts';
import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { applied, type Outcome, refused } from '../../model/outcome.ts';
import type { Snapshot } from '../../model/plan.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import { record } from './event-log.ts';
import { keyOf } from './instance-key.ts';
import type { State } from './state.ts';

export function markSilent(state: State, command: Extract<Command, { kind: 'silent' }>): Outcome {
  const { node, incarnation, givenUp, atMs } = command;
  const { config, members, instances, runs } = state;
  const member = members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation || config === undefined)
    return refused('stale', `${node} is no member now`);
  if (!givenUp.every((id) => mayOverlap(settingsOf(config, primitiveOf(id)), state.level)))
    return refused('unsafe', `a resource of ${node} must not overlap`);
  const changing = instances
    .on(node)
    .filter(({ instance, isGivenUp = false }) => isGivenUp !== givenUp.includes(instance));
  for (const { isGivenUp: wasGivenUp, ...status } of changing) {
    const { instance } = status;
    const run = runs.get(keyOf(status));
    const mark = wasGivenUp ? undefined : true;
    if (run !== undefined) runs.set({ ...run, isGivenUp: mark });
    const isReplaced =
      wasGivenUp && runs.concerning(primitiveOf(instance)).some((it) => it.node !== node);
    // As if a probe had found it beside its owner: it is stopped, and that is no failure that counts.
    const failed = {
      instance,
      node,
      action: 'monitor',
      exitCode: 0,
      reason: storedTexts.isFound,
      atMs,
    } as const;
    const stray = isReplaced && { assignment: undefined, failed };
    instances.set(keyOf(status), { ...status, ...stray, ...(mark && { isGivenUp: mark }) });
  }
  members.set(node, { ...member, isSilent: givenUp.length > 0 || undefined });
  if (givenUp.length > 0) record(state, atMs, { kind: 'node-silent', node, givenUp });
  return applied;
}

/** Whether a start replaces a run that was given up, whose host may still answer for its address. */
export function isGivenUpElsewhere({ runs }: State, instance: InstanceId): boolean {
  return runs.concerning(primitiveOf(instance)).some(({ isGivenUp }) => isGivenUp);
}

/** For the scheduler, the instances that were given up on these members have stopped, and nothing new can start there. */
export function withoutGivenUp(input: Snapshot, silent: readonly NodeId[]): Snapshot {
  if (silent.length === 0) return input;
  const instances = input.status.instances.map(
    (status): InstanceStatus =>
      status.isGivenUp && silent.includes(status.node)
        ? { ...status, role: 'stopped', assignment: undefined, failed: undefined }
        : status,
  );
  const members = input.status.members.map((member) =>
    silent.includes(member.node) ? { ...member, isSilent: true as const } : member,
  );
  return { ...input, status: { ...input.status, instances, members } };
}
