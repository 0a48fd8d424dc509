import { beyondLease } from '../../../model/agents/beyond-lease.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { warmGroupOf } from '../../../model/resources/warm-standby.ts';
import { rulesOf, type TicketUser, usersOf } from '../../../model/runs/ticket-users.ts';

export interface Refusal {
  readonly message: string;
  readonly hint: string;
}

const MANUAL = 'or use failover: manual';

/** What could outlive an automatic ticket: a site that is cut off must be able to stop everything by itself. */
export function outlivers(config: ClusterConfig, ticket: string): readonly Refusal[] {
  const refusals = [...usersOf(config, ticket).values()].flatMap(
    (user) => outliver(config, user) ?? [],
  );
  if (config.options.onLeaseLost === 'keep') {
    const message = 'resources would outlive the ticket, because of the option on-lease-lost: keep';
    refusals.push({ message, hint: `set on-lease-lost: stop, ${MANUAL}` });
  }
  for (const { id, onLoss } of rulesOf(config, ticket)) {
    if (onLoss !== 'freeze') continue;
    const message = `resources would outlive the ticket, because rule ${id} has on-loss: freeze`;
    refusals.push({ message, hint: `remove on-loss, ${MANUAL}` });
  }
  return refusals;
}

function outliver(config: ClusterConfig, { primitive }: TicketUser): Refusal | undefined {
  const { id } = primitive;
  const { overlap, onLeaseLost, acceptSplitBrain } = settingsOf(config, id);
  const because = (why: string, fix: string): Refusal => ({
    message: `${id} would outlive the ticket, because ${why}`,
    hint: `${fix}, ${MANUAL}`,
  });
  if (overlap === 'allowed') {
    return because('a node may run it alone with overlap: allowed', 'remove overlap');
  }
  if (onLeaseLost === 'keep') return because('it has on-lease-lost: keep', 'remove on-lease-lost');
  if (warmGroupOf(config, id) !== undefined && !kindOf(primitive.agent).setsAddresses) {
    return because(
      'it runs without a lease with warm-standby',
      'give the ticket to the address alone',
    );
  }
  if (!mustRunOnce(config, id)) {
    return because('copies of a clone run without a lease', 'give the ticket to its address');
  }
  const beyond = beyondLease(primitive);
  if (beyond === undefined || acceptSplitBrain === true) return undefined;
  const instead = beyond.instead === undefined ? '' : `use ${beyond.instead}, `;
  return because(beyond.why, `${instead}set accept-split-brain: true if it may run on two sites`);
}
