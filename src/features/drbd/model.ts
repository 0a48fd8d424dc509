import type { PolicyInput } from '../../core/scheduler/policy/input.ts';
import type { Snapshot } from '../../model/plan.ts';
import { bannedResources } from './model/bans.ts';

/** Copies of DRBD that must not be promoted, because another node has written without them. */
export function outdatedCopies({
  config,
  status,
}: Snapshot): NonNullable<PolicyInput['unpromotable']> {
  return bannedResources(config, status).flatMap(({ primitive: { id: resource }, current }) =>
    status.members
      .filter(({ node }) => !current.includes(node))
      .map(({ node }) => ({
        resource,
        node,
        reason: { rule: 'data-outdated', resource, node, current },
      })),
  );
}
