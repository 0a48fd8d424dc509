import { journal } from '../../../../runtime/journal.ts';
import type { Goal } from '../../model/replicas/protocol.ts';
import type { Examiner } from './examiner.ts';
import type { Live } from './queries.ts';
import { highest, type Server } from './server.ts';
import { startFailure } from './start-failure.ts';

/** Applies settings. Returns why the server rejects them; it then has the previous ones again. */
export async function configure(
  server: Server,
  examiner: Examiner,
  live: Live,
  goal: Goal,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { files, installation } = server;
  const ofOthers = await files.fault();
  if (ofOthers !== undefined) throw new Error(`PostgreSQL rejects its configuration: ${ofOthers}`);
  // A primary keeps the limits that it had as a replica, because its clients are used to them.
  const carried = Object.entries(server.note.applied?.limits ?? {}).filter(
    ([name]) => !(name in goal.settings),
  );
  const limits = live.timeline
    ? Object.fromEntries(carried)
    : highest([goal.limits, (await server.disk()).limits]);
  try {
    const { written: applied } = await files.writeBase({ ...goal, limits });
    const fault = await files.fault();
    if (fault !== undefined) return fault;
    await server.reload(live);
    if ((await examiner.facts(0)).isRestartDue) {
      journal('notice', `agent: restarting PostgreSQL ${installation.name} for its settings`);
      const hasStarted = await server.restart(signal).then(
        () => true,
        () => false,
      );
      const fatal = hasStarted ? undefined : await startFailure(installation);
      if (fatal === undefined) signal.throwIfAborted();
      if (!hasStarted) return fatal ?? `it does not start; see ${installation.logFile}`;
    }
    await server.amend({ applied });
    return undefined;
  } finally {
    if (server.note.applied?.id !== goal.id) await server.writeBase();
  }
}
