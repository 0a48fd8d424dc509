import { damageText, isDamage } from '../runtime/disk/damaged-log.ts';
import { DiskError } from '../runtime/disk/disk-error.ts';
import { type LogSettings, LogStore } from '../runtime/disk/log-store.ts';
import type { NodeFile } from '../runtime/identity/node-file.ts';
import { journal } from '../runtime/journal.ts';

/**
 * Opens the log for the agent. A damaged one is replaced, so that the other nodes repair it. The only node of a cluster has
 * nothing to wait for: its files stay as they are. Rejects with a `DiskError`.
 */
export async function openLog({ node, seeds }: NodeFile, settings: LogSettings): Promise<LogStore> {
  if (seeds.some((seed) => seed.node !== node)) {
    const log = await LogStore.openToRepair(settings);
    if (log.damage !== undefined) journal('error', `agent: ${damageText(log.damage)}`);
    return log;
  }
  return LogStore.open(settings).catch((error: unknown) => {
    if (!isDamage(error)) throw error;
    const remedy = `the disk has lost or changed data, and this node knows no other one that has it: holdfast quorum recover --damaged ${node}`;
    throw new DiskError(error.kind, error.finding, remedy);
  });
}
