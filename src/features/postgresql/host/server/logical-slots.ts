/* From PostgreSQL 17 on, replicas copy the logical slots of their primary themselves. This removes what stands in the way of that. */

import { missingSlots } from '../../model/replicas/replica-set.ts';
import { signalOwn } from './processes.ts';
import { dropSlotsQuery, type Facts, type Live } from './queries.ts';
import type { Server } from './server.ts';
import type { Vitals } from './vitals.ts';

/** The slots that survive a promotion of this server. */
export function survivingSlots({ logicalSlots }: Facts, isPrimary: boolean): readonly string[] {
  return logicalSlots
    .filter((it) => it.isFailover && it.isUsable && (isPrimary || it.isSynced))
    .map(({ name }) => name);
}

export async function tendSlots(
  server: Server,
  live: Live,
  { workers }: Vitals,
  facts: Facts,
): Promise<void> {
  const { around, session, installation } = server;
  const set = around.set();
  if (set === undefined || around.isLeftAlone()) return;
  if (live.timeline !== null) {
    // A replica can use its copy of a slot only after the consumer has passed two such records, which an idle server does not write.
    const missing = live.followers.flatMap(({ node }) => missingSlots(set, node));
    if (facts.logicalSlots.some(({ name, isActive }) => isActive && missing.includes(name)))
      await session.ask('select to_json(pg_log_standby_snapshot())');
    return;
  }
  const missing = server.role?.kind === 'replica' ? missingSlots(set, around.self) : [];
  if (missing.length === 0 || set.primary?.node === around.self) return;
  // The consumers of a previous primary have moved on with the address, and PostgreSQL refuses to overwrite the slots that they have left.
  const left = facts.logicalSlots.filter((it) => !it.isSynced && missing.includes(it.name));
  if (left.length > 0) await session.ask(dropSlotsQuery(left.map(({ name }) => name)));
  // The worker sleeps for up to 30 s between its rounds.
  for (const { pid, type } of workers)
    if (type === 'slotsync worker') signalOwn(installation, pid, 'SIGHUP');
}
