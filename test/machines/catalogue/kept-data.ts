import { until } from '../machine-cluster.ts';
import { asClient, writeData } from './by-hand.ts';
import { waitMaxMs } from './clients.ts';
import type { CatalogueEvent } from './events.ts';
import { HostView } from './host-view.ts';
import type { Trial } from './trial.ts';

/** A server with data waits for its node, and all others fail over without a setting. The other events have `data: disposable`, which this one removes meanwhile. */
export const keptData: CatalogueEvent = {
  name: 'data',
  title: 'a client writes, the owner loses its power, and the client reads',
  async run(trial) {
    const { cluster } = trial;
    await cluster.apply(cluster.rows, false);
    try {
      await failOver(trial);
    } finally {
      await trial.recover();
      await cluster.apply(cluster.rows);
    }
  },
};

async function failOver(trial: Trial): Promise<void> {
  const { cluster, owner, successor } = trial;
  const staying = cluster.rows.filter(({ directory }) => directory !== undefined);
  const value = await writeData(cluster);
  let wrong: readonly string[] = [];
  const isTold = async (): Promise<boolean> => {
    const problems = (await cluster.problems()) ?? [];
    wrong = cluster.rows.flatMap(({ name, directory }) => {
      const { text } =
        problems.find(
          ({ code, about }) => code.startsWith('data-') && [name, `${name}-group`].includes(about),
        ) ?? {};
      const isRight = directory === undefined ? text === undefined : text?.includes(directory);
      return isRight ? [] : (text ?? `nothing about ${name}`);
    });
    return wrong.length === 0;
  };
  await until('status names the data', isTold, waitMaxMs).catch(() => {
    throw new Error(`status says: ${wrong.join('; ')}`);
  });
  await trial.powerOff(owner);
  const others = cluster.rows.filter((row) => !staying.includes(row));
  await trial.takenOver('while the owner is off', others);
  const moved = staying.find((row) => new HostView(successor).runs(row));
  if (moved !== undefined) throw new Error(`${moved.name} has started without its data`);
  await trial.recover();
  await trial.served('after the return of the owner', owner, staying);
  for (const row of staying.filter(({ data }) => data && !data.isInMemory)) {
    if (!(await asClient(cluster, row, row.data.read, value)).includes(value))
      throw new Error(`${row.name} has lost its data`);
  }
}
