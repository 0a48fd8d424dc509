/* The rule M8 of docs/dev/model/maintenance.md. */

import type { Command } from '../../../model/command.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { isFoundPromoted, isLeftAlone } from '../../../model/lease/outside.ts';
import { RELEASE_LEVEL } from '../../../model/levels.ts';
import { type InstanceStatus, runningCodes } from '../../../model/status.ts';
import { record } from '../event-log.ts';
import { hasOrder, putStatus } from '../outside.ts';
import type { State } from '../state.ts';

/**
 * A copy that a person has promoted or demoted has not failed: it is adopted in its new role. A recovery would restart it, and could
 * promote a copy that lacks its writes. Returns whether the failure was such a change.
 */
export function takeChangedRole(
  state: State,
  status: InstanceStatus,
  { action, exitCode, byLease, check, atMs }: Extract<Command, { kind: 'failure' }>,
): boolean {
  const { instance, node } = status;
  const role = isFoundPromoted({ exitCode }) ? 'promoted' : 'started';
  const isChanged = runningCodes.includes(exitCode) && role !== status.role;
  if (state.level < RELEASE_LEVEL || action !== 'monitor' || !isChanged || byLease || check)
    return false;
  if (status.outside !== undefined || hasOrder(state, instance, node)) return false;
  const id = primitiveOf(instance);
  const primaries = [
    ...state.instances.of(id).filter((it) => it.role === 'promoted'),
    ...state.orders.of(id).filter((it) => it.action === 'promote'),
  ];
  // A primary that the cluster manages would be demoted in favour of this copy.
  if (![status, ...primaries].every((it) => isLeftAlone(state.config, it.instance, it.node)))
    return false;
  putStatus(state, { ...status, role, assignment: undefined, outside: {}, sinceMs: atMs });
  const probe = { order: 0, action: 'probe', instance, node, durationMs: 0 } as const;
  record(state, atMs, { kind: 'done', ...probe, outcome: role });
  return true;
}
