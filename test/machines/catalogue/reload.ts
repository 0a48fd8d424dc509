import { setTimeout as pause } from 'node:timers/promises';
import { checkUndisturbed, unitsOf, writeData } from './by-hand.ts';
import type { CatalogueEvent } from './events.ts';

const reloads = 20;
/** The reloads are spread over more than the interval of a monitor, so each unit is also checked among them. */
const betweenMs = 500;

export const reload: CatalogueEvent = {
  name: 'reload',
  title: `systemctl reloads each unit that can reload ${reloads} times, and nothing is restarted`,
  async run(trial) {
    const { cluster, owner } = trial;
    const show = async (property: string, units: readonly string[]): Promise<readonly string[]> =>
      (await owner.execOrThrow(['systemctl', 'show', '-P', property, ...units]))
        .trim()
        .split(/\s+/);
    const all = unitsOf(cluster);
    const canReload = await show('CanReload', all);
    // The reload of a mount unit is a remount.
    const units = all.filter((unit, at) => canReload[at] === 'yes' && !unit.endsWith('.mount'));
    if (units.length === 0) return;
    const failures = async (): Promise<number> =>
      (await cluster.command('events', '--lines', '10000')).match(/ (?:died|failed)\b/g)?.length ??
      0;
    const runs = await show('InvocationID', units);
    const failed = await failures();
    const value = await writeData(cluster);
    for (let done = 0; done < reloads; done += 1) {
      await owner.execOrThrow(['systemctl', 'reload', ...units], { timeoutMs: 400_000 });
      await pause(betweenMs);
    }
    await checkUndisturbed(trial, value);
    const later = await show('InvocationID', units);
    const restarted = units.filter((_, at) => later[at] !== runs[at]);
    if (restarted.length > 0) throw new Error(`the reloads have restarted ${restarted}`);
    if ((await failures()) > failed) throw new Error('holdfast events shows a new failure');
  },
};
