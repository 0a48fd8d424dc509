import type { Host } from '../../lab/host.ts';
import { until } from '../machine-cluster.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import { unserved, waitMaxMs } from './clients.ts';
import type { Row } from './row.ts';

/**
 * Brings all rows to one node before an event, and returns that node and the other one. After an event that did damage both
 * nodes boot again, so that each event has only its own findings.
 */
export async function lineUp(
  cluster: CatalogueCluster,
  isDamaged: boolean,
): Promise<readonly [owner: Host, successor: Host]> {
  const [alpha, beta] = cluster.nodes;
  const isBeta = rowsOn(cluster, beta).length > rowsOn(cluster, alpha).length;
  const [owner, successor] = isBeta ? [beta, alpha] : [alpha, beta];
  await forgetFailures(cluster);
  // What stays broken is a finding of the next event.
  const rest = (): Promise<void> =>
    until('at rest', async () => (await cluster.unrest()) === undefined, waitMaxMs).catch(() => {});
  if (!isDamaged && rowsOn(cluster, successor).length === 0) {
    await rest();
    return [owner, successor];
  }
  await cluster.command('node', 'standby', successor.name, '--allow-stop');
  if (isDamaged) {
    await Promise.all(cluster.nodes.map((node) => node.powerOff()));
    await Promise.all(cluster.nodes.map((node) => node.powerOn()));
    await rest();
    await cluster.command('node', 'online', owner.name);
    await forgetFailures(cluster);
  }
  await unserved(cluster, cluster.rows, owner);
  await cluster.command('node', 'online', successor.name);
  await rest();
  return [owner, successor];
}

/** The failures and losses of earlier events must not add up to `restarts` or `loss-limit`. */
async function forgetFailures(cluster: CatalogueCluster): Promise<void> {
  for (const { name } of cluster.nodes)
    await cluster.command('resource', 'cleanup', '--node', name);
}

function rowsOn(cluster: CatalogueCluster, node: Host): readonly Row[] {
  const view = cluster.views().find(({ host }) => host === node);
  return cluster.rows.filter(
    (row) => view?.holds(row) || cluster.ledger(row).at(-1)?.host === node.name,
  );
}
