/* The rule M4 of docs/dev/model/maintenance.md: a released unit can be started by hand on one node at a time. */

import type { Command } from '../../../model/command.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { isReleasedAndDown } from '../../../model/lease/released.ts';
import { applied, type Outcome, unchanged } from '../../../model/outcome.ts';
import { partnerElsewhere } from '../../../model/resources/partners.ts';
import { influencesOf, reachedFrom } from '../../../model/runs/neighbours.ts';
import { rivalsOf } from '../../../model/runs/rivals.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import { NOT_RUNNING } from '../../../model/status.ts';
import { tickets } from '../../../sections/tickets/tickets.ts';
import { keyOf } from '../instance-key.ts';
import { hasOrder, putStatus } from '../outside.ts';
import type { State } from '../state.ts';

/** The node gets a record, and then releases the unit. While another node has one, that node is asked to give it up. */
export function unitClaimed(
  state: State,
  command: Extract<Command, { kind: 'unit-claimed' }>,
): Outcome {
  const { instance, node, incarnation, atMs } = command;
  const { config, level, hazards, members, runs, instances } = state;
  const status = instances.get(keyOf(command));
  const member = members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation) return unchanged;
  if (config === undefined || status?.role !== 'stopped' || hasOrder(state, instance, node))
    return unchanged;
  if (!state.released?.includes(primitiveOf(instance)) || lacksTicket(state, config, instance))
    return unchanged;
  const recorded = runs.list.flatMap((run) => instances.get(keyOf(run)) ?? []);
  if (partnerElsewhere(config, recorded, command) !== undefined) return unchanged;
  const rivals = rivalsOf(
    { action: 'start', instance, node },
    {
      config,
      level,
      hazards,
      member: (it) => members.get(it),
      concerning: (it) => runs.concerning(it),
    },
  );
  for (const rival of rivals.flatMap((run) => instances.get(keyOf(run)) ?? [])) {
    if (!isReleasedAndDown(rival) || members.get(rival.node)?.presence !== 'joined') continue;
    instances.set(keyOf(rival), {
      ...rival,
      lookAgain: true,
      outside: { ...rival.outside, isWanted: true },
    });
  }
  if (rivals.length > 0) return applied;
  const reason = 'it is being started by hand';
  const failed = {
    instance,
    node,
    action: 'monitor',
    exitCode: NOT_RUNNING,
    reason,
    atMs,
  } as const;
  const outside = { run: state.nextOrder++, isPending: true } as const;
  putStatus(state, { ...status, role: 'started', failed, outside, sinceMs: atMs });
  return applied;
}

/** Without its ticket, the unit may be running on another site. */
function lacksTicket({ sections }: State, config: ClusterConfig, instance: InstanceId): boolean {
  const needed = reachedFrom([primitiveOf(instance)], influencesOf(config).prerequisites);
  return config.rules.some(
    (rule) =>
      rule.kind === 'ticket' &&
      sections.of(tickets).get(rule.ticket)?.granted !== true &&
      usersOf(config, rule.ticket)
        .keys()
        .some((id) => needed.has(id)),
  );
}
