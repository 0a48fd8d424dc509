import type { StatusReport } from '../../api/requests.ts';
import { partsOf } from '../../api/view/resource-view.ts';
import { withAssumed } from '../../api/view/seen-status.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { primitiveOf } from '../../model/ids.ts';
import { type HeldStop, heldStops } from '../../model/resources/by-hand.ts';
import { UserError } from '../user-error.ts';

/** How long a member of a group waits for the one before it, without --wait. */
const MEMBER_MS = 120_000;

/** The instances of a resource that were stopped by hand, in the order of their starts. */
export function heldParts(report: StatusReport, resource: string): readonly HeldStop[] {
  const status = withAssumed(report);
  const held = heldStops(status, status.facts);
  return partsOf(status, resource).flatMap((part) =>
    held.filter(({ instance }) => primitiveOf(instance) === part),
  );
}

/** Asks their nodes to start them, one after the other. */
export async function startHeld(
  client: ControlClient,
  held: readonly HeldStop[],
  waitMs: number | undefined,
): Promise<void> {
  for (const [at, { instance, node }] of held.entries()) {
    const resource = primitiveOf(instance);
    await client.ask('restart', { resource, stoppedOn: node }).catch((error: unknown) => {
      const hasFailed = error instanceof ClusterError && error.code === 'conflict';
      throw hasFailed ? new UserError('unsatisfied', error.message, error.hint) : error;
    });
    if (waitMs === undefined && at === held.length - 1) return;
    const { poll } = await import('../waiting/wait-until-settled.ts');
    await poll(
      client,
      waitMs ?? MEMBER_MS,
      (status) =>
        (status && heldParts(status, resource).every((it) => it.node !== node)) || undefined,
      () =>
        new UserError(
          'timeout',
          `${resource} has not started on ${node}`,
          `holdfast logs --resource=${resource}`,
        ),
    );
  }
}
