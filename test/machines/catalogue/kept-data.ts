import { until } from '../machine-cluster.ts';
import { asClient, writeData } from './by-hand.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import { waitMaxMs } from './clients.ts';
import type { CatalogueEvent } from './events.ts';
import { HostView } from './host-view.ts';
import type { Row } from './row.ts';
import type { Trial } from './trial.ts';

/** No write disappears unnoticed. The other events have `data: disposable`, which this one removes meanwhile. */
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
  const databases = cluster.rows.filter(({ data }) => data?.isDatabase);
  const value = await writeData(cluster);
  let unwarned: readonly string[] = [];
  const isWarned = async (): Promise<boolean> => {
    const problems = (await cluster.problems()) ?? [];
    const hasWarning = ({ name, data }: Row): boolean =>
      problems.some(
        ({ code, about, text }) =>
          code === (data?.isDatabase ? 'data-on-one-node' : 'data-left-behind') &&
          about === `${name}-group` &&
          text.includes(data?.directory ?? ''),
      );
    unwarned = cluster.rows.filter((row) => row.data && !hasWarning(row)).map(({ name }) => name);
    return unwarned.length === 0;
  };
  await until('status names the data', isWarned, waitMaxMs).catch(() => {
    throw new Error(`status does not name the directory of ${unwarned}`);
  });
  await checkNoFalseAlarm(cluster);
  await trial.powerOff(owner);
  const others = cluster.rows.filter((row) => !databases.includes(row));
  await trial.served('while the owner is off', successor, others);
  await until('the cluster has given up the owner', () => isDown(cluster, owner.name), waitMaxMs);
  const moved = databases.find((row) => new HostView(successor).runs(row));
  if (moved !== undefined) throw new Error(`${moved.name} has started without its data`);
  await trial.recover();
  await trial.served('after the return of the owner', owner, databases);
  for (const row of databases) {
    if (!(await asClient(cluster, row, row.data?.read ?? '', value)).includes(value))
      throw new Error(`${row.name} has lost its data`);
  }
}

async function checkNoFalseAlarm(cluster: CatalogueCluster): Promise<void> {
  const alarm = (await cluster.problems())?.find(
    ({ code, about = '' }) =>
      code.startsWith('data-') && /^(?:nginx|haproxy|memcached)-/.test(about),
  );
  if (alarm !== undefined) throw new Error(`false alarm: ${alarm.text}`);
}

async function isDown(cluster: CatalogueCluster, name: string): Promise<boolean> {
  const { settled, facts } = JSON.parse(await cluster.command('status', '--json')).status;
  const members: readonly { readonly node: string; readonly presence: string }[] = facts.members;
  return settled && members.some(({ node, presence }) => node === name && presence === 'down');
}
