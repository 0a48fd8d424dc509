import type { ResourceId } from '../model/ids.ts';
import { dataNotices } from '../model/local-data/data-notices.ts';
import type { DataPlace } from '../model/local-data/data-status.ts';
import { dataTies } from '../model/local-data/data-ties.ts';
import type { Remedy } from '../model/quorum/survival.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Data about which the user has not decided. With one node there is nothing to decide yet. */
export function dataProblems(status: StatusReport): readonly StatusProblem[] {
  if (status.facts.members.length < 2) return [];
  return dataNotices(status, status.facts)
    .filter(({ unit }) => awaitedNode(status, unit) === undefined)
    .map(({ kind, unit, text, remedies }) => {
      const code = kind === 'stays' ? 'data-on-one-node' : 'data-left-behind';
      return { ...problem('warning', code, unit, text, remedies[0]?.command), remedies };
    });
}

/** The ways out for a resource that does not run, if the node with its data is away. */
export function awaitedDataRemedies(
  status: StatusReport,
  unit: ResourceId,
): Pick<StatusProblem, 'remedies'> {
  const node = awaitedNode(status, unit);
  if (node === undefined) return {};
  const waiting: readonly Remedy[] = node.isGone
    ? []
    : [{ text: `bring ${node.node} back`, command: `holdfast status ${node.node}` }];
  const remedies: readonly Remedy[] = [
    ...waiting,
    {
      text: 'if you have copied the data to a node',
      command: `holdfast resource data ${unit} --on NODE`,
    },
    {
      text: 'if the data is gone for good, start without it',
      command: `holdfast resource data ${unit} --forget`,
    },
  ];
  return { remedies };
}

function awaitedNode(status: StatusReport, unit: ResourceId): DataPlace | undefined {
  const { facts } = status;
  const isAway = ({ node, isGone }: DataPlace): boolean =>
    isGone === true || !facts.members.some((it) => it.node === node && it.presence === 'joined');
  return dataTies(status, facts)
    .filter(({ user }) => user.unit === unit)
    .flatMap(({ places }) => places)
    .find(isAway);
}
