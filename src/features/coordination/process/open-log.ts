import { damageText, openOrReplace } from '../../../runtime/disk/damaged-log.ts';
import { RecordLog } from '../../../runtime/disk/record-log.ts';
import type { RecordLogSettings } from '../../../runtime/disk/record-log-contract.ts';
import { readEnd } from '../../../runtime/disk/record-log-end.ts';
import { journal } from '../../../runtime/journal.ts';
import type { CoordinationGroup } from '../model.ts';

/**
 * Opens the log of a server. One that is damaged, or missing although this server has begun it, is replaced by an empty one,
 * which the leader repairs. Rejects with a `DiskError`.
 */
export async function openLog(
  { id, founders, hasBegun = false }: CoordinationGroup,
  settings: RecordLogSettings,
): ReturnType<typeof RecordLog.open> {
  const { directory } = settings;
  // The damage of a former group's log must not keep a founder from beginning the next group.
  const isVoid = founders !== undefined && ((await readEnd(directory))?.group ?? id) !== id;
  const opened = await openOrReplace({
    directory,
    open: () => RecordLog.open({ ...settings, mustExist: hasBegun, refusesDiffering: true }),
    create: async (path, damage) => {
      const made = { ...settings, directory: path, damage: isVoid ? undefined : damage };
      const [log] = await RecordLog.open(made);
      await log.close();
    },
  });
  const { damage } = opened[0].checkpoint;
  if (damage !== undefined) journal('error', `this server does not vote: ${damageText(damage)}`);
  return opened;
}
