import type { StatusReport } from '../../../src/api/requests.ts';
import type { Host } from '../../lab/host.ts';
import type { TestCluster } from '../cluster.ts';

/** Waits until an instance has started on a host other than `except`. */
export async function hostRunning(
  cluster: TestCluster,
  name: string,
  except?: Host,
): Promise<Host> {
  const nodeIn = ({ facts }: StatusReport): string | undefined =>
    facts.instances.find(
      ({ instance, node, role }) =>
        instance === name && role === 'started' && node !== except?.name,
    )?.node;
  const status = await cluster.until(`${name} runs`, (report) => nodeIn(report) !== undefined);
  return cluster.host(nodeIn(status) ?? '');
}
