import type { StatusReport } from '../../../api/requests.ts';
import type { Finding } from '../../../cli/doctor/finding.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';

/** Lets the nodes test their access to the providers of addresses. */
export async function tokenFindings(
  client: ControlClient,
  { providerAddresses = [] }: StatusReport,
  nodes: readonly string[],
): Promise<readonly Finding[]> {
  const topic = 'settings';
  const findingsOf = async (node: string): Promise<readonly Finding[]> => {
    try {
      const { answer } = await client.ask('provider-test', { node });
      return (answer.kind === 'provider-test' ? answer.tests : []).flatMap(
        ({ resource, fault }) => {
          if (fault === undefined) return [];
          const { provider } = providerAddresses.find((it) => it.resource === resource) ?? {};
          const text = `${resource} cannot move to this node, because the test at ${provider} fails: ${fault.text}`;
          return [{ severity: 'fault', topic, node, text, fix: fault.fix }];
        },
      );
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      const text = `the tokens of providers were not tested: ${error.message}`;
      return [{ severity: 'note', topic, node, text, fix: 'holdfast doctor' }];
    }
  };
  return (await Promise.all(nodes.map(findingsOf))).flat();
}
