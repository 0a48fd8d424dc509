import { counted } from '../../model/reason-text.ts';
import type { CreatePlan, CreateReport } from '../../provision/remote/create-cluster.ts';
import { safeText } from '../../screen/safe-text.ts';

/** The plan as people read it before anything is done. */
export function planLines(cluster: string, { networks, hosts }: CreatePlan): readonly string[] {
  const column = Math.max(...hosts.map(({ host }) => host.length));
  const paths = networks.map(({ link, network }) => `${link} ${network}`).join(', ');
  return [
    `cluster ${cluster}: ${nodesText(hosts)}${paths === '' ? '' : `; ${paths}`}`,
    ...hosts.map(({ host, node, links, steps }) => {
      const name = node === host ? '' : `${node} `;
      const addresses = links.map((link) => link.host).join(' ');
      const todo = steps.length === 0 ? 'nothing to do' : steps.join(', ');
      return safeText(`  ${host.padEnd(column)}  ${name}${addresses}: ${todo}`);
    }),
  ];
}

/** The result and the next steps. */
export function endLines(report: CreateReport): readonly string[] {
  const { outcome, changed, hosts, cluster, configFailure } = report;
  const failed = hosts.filter(({ failure }) => failure !== undefined);
  switch (outcome) {
    case 'unfit':
      return [];
    case 'planned':
      return [changed ? 'dry run: nothing was changed' : 'unchanged'];
    case 'done':
      return [changed ? `cluster ${cluster} is ready: ${nodesText(hosts)}` : 'unchanged'];
    case 'incomplete':
      return [
        ...failed.map(({ host, failure }) => `${host}: ${failure}`),
        ...(configFailure === undefined ? [] : [`the configuration: ${configFailure}`]),
        `${failed.length} of ${hosts.length} hosts failed; fix the reported problems and run the same command again`,
      ];
  }
}

function nodesText({ length }: readonly unknown[]): string {
  return counted(length, 'node', 'nodes');
}
