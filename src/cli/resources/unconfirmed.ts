import type { StatusReport } from '../../api/requests.ts';
import { awaitingProof } from '../../model/fencing/awaiting-proof.ts';
import { primitiveOf } from '../../model/ids.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';

/** Why a move or restart cannot happen until a person confirms that a node is off; undefined: nothing waits for that. */
export function unconfirmedText(status: StatusReport, resource: string): string | undefined {
  const { facts, fencing } = status;
  const member = facts.members
    .filter(
      ({ node, presence }) => presence === 'down' && fencing?.unfenceable.includes(node) !== false,
    )
    .find((it) =>
      awaitingProof(it, facts, status, false).some((instance) =>
        chainTo(status.resources, primitiveOf(instance)).some(({ id }) => id === resource),
      ),
    );
  const node = member?.node;
  return (
    node &&
    `${resource} waits, because ${node} may still run it; once ${node} is off: holdfast fence confirm ${node}`
  );
}
