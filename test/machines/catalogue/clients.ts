import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import type { HostView } from './host-view.ts';
import type { Row } from './row.ts';
import { addressOf } from './table.ts';

/** How long a service may give no answer. It is below `pause-max`, at which a paused owner frees its locks anyway. */
export const waitMaxMs: number = Number(process.env.HOLDFAST_CATALOGUE_WAIT ?? 180) * 1000;

/** Waits until each row has served its client, from `node` if one is given. Returns the other rows with their errors. */
export async function unserved(
  cluster: CatalogueCluster,
  rows: readonly Row[],
  node?: Host,
): Promise<ReadonlyMap<Row, string>> {
  const marks = new Map(rows.map((row) => [row, cluster.ledger(row).length]));
  const errors = new Map(rows.map((row) => [row, '']));
  const endMs = performance.now() + waitMaxMs;
  for (;;) {
    const views = cluster.views().filter(({ host }) => node === undefined || host === node);
    const ask = async (row: Row): Promise<void> => {
      const error = await errorOf(cluster, row, views, marks.get(row) ?? 0);
      if (error === undefined) errors.delete(row);
      else errors.set(row, error);
    };
    await Promise.all([...errors.keys()].map(ask));
    if (errors.size === 0 || performance.now() > endMs) return errors;
    await pause(1000);
  }
}

/** The client is started last, because the other checks cost next to nothing. */
async function errorOf(
  cluster: CatalogueCluster,
  row: Row,
  views: readonly HostView[],
  mark: number,
): Promise<string | undefined> {
  const hosts = views.map(({ host }) => host.name);
  if ((row.server ?? row.mountPoint) !== undefined && !views.some((view) => view.runs(row))) {
    return `it does not run on ${hosts.join(' or ')}`;
  }
  const lines = cluster.ledger(row).slice(mark);
  const silent = row.writers?.find(
    (name) => !lines.some(({ host, writer }) => writer === name && hosts.includes(host)),
  );
  if (silent !== undefined) return `${silent} does not write on ${hosts.join(' or ')}`;
  if (row.client === undefined) return undefined;
  const argv = ['timeout', '8', 'sh', '-c', row.client];
  const { exitCode, stderr } = await cluster.pc.exec(argv, { env: { IP: addressOf(row) } });
  if (exitCode === 0) return undefined;
  return `the client exits with ${exitCode}: ${stderr.trim().replaceAll(/\s+/g, ' ')}`;
}

/** What becomes of a new TCP connection to a node's own address. */
export async function connection(pc: Host, node: Host, port: number): Promise<string> {
  const connect = `: </dev/tcp/${node.address()}/${port}`;
  const { exitCode, stderr } = await pc.exec(['timeout', '5', 'bash', '-c', connect]);
  if (exitCode === 0) return 'accepted';
  return stderr.includes('Connection refused') ? 'refused' : 'unanswered';
}
