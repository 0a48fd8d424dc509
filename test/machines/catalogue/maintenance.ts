import { setTimeout as pause } from 'node:timers/promises';
import { checkAll, checkUndisturbed, unitsOf, writeData } from './by-hand.ts';
import type { CatalogueEvent } from './events.ts';
import { HostView } from './host-view.ts';
import { inRelease } from './row.ts';

/** Longer than the longest patience, so the owner is lost and has to join again. */
const cutMs = 12_000;

/** The event after this one shows that the lease covers all services again. */
export const maintenance: CatalogueEvent = {
  name: 'maintenance',
  title:
    'in maintenance a cut touches no service, a standby starts none, and the end restarts none',
  async run(trial) {
    const { cluster, owner, successor } = trial;
    const notes = await cluster.command('maintenance', 'on');
    const released = cluster.rows.filter(({ name }) => !notes.includes(` ${name} on `));
    const bound = cluster.rows.filter((it) => !released.includes(it));
    if (bound.some((it) => !inRelease(it.resource, cluster.release).includes('agent: container')))
      throw new Error(notes);
    const servers = released.filter((row) => row.keepsProcesses);
    const pids = (): string =>
      servers.map((row) => `${row.name} ${new HostView(owner).mainPids(row)}`).join('; ');
    const before = pids();
    const value = await writeData(cluster);
    await successor.execOrThrow(['systemctl', 'start', ...unitsOf(cluster)], {
      timeoutMs: 400_000,
    });
    await checkAll(successor, cluster, 'ActiveState', /inactive|failed/);
    await cluster.lab.partition([[owner.name], [successor.name, cluster.witness.name]]);
    await pause(cutMs);
    await trial.served('during the cut', owner, released);
    await trial.recover();
    const plan = await cluster.command('maintenance', 'off', '--dry-run');
    await cluster.command('maintenance', 'off');
    await checkUndisturbed(trial, value);
    if (/^\s*(start|stop) /m.test(plan)) throw new Error(plan);
    if (pids() !== before) throw new Error(`processes have changed from ${before} to ${pids()}`);
  },
};
