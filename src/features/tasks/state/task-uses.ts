import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { type Amounts, countsCapacity } from '../../../model/rules/capacity.ts';
import { partCount } from '../model/part-set.ts';
import { type SpreadNode, type TaskStatus, tasksById } from '../model.ts';

/** The capacity that a run takes of one node. */
export interface NodeUse {
  readonly task: ResourceId;
  readonly node: NodeId;
  readonly uses: Amounts;
}

/** What the runs that are under way use of each node, as the log has it. */
export function usesOfRuns(
  active: readonly TaskStatus[],
  config: ClusterConfig,
): readonly NodeUse[] {
  if (!countsCapacity(config)) return [];
  return active.flatMap(({ task, run }): readonly NodeUse[] => {
    const uses = tasksById(config).get(task)?.uses;
    if (run === undefined || uses === undefined) return [];
    if (run.spread === undefined) return [{ task, node: run.node, uses }];
    return run.spread.nodes
      .filter((item) => runningParts(item) > 0)
      .map((item) => ({ task, node: item.node, uses: multiplied(uses, runningParts(item)) }));
  });
}

/** Parts that a node has, without those that it took in advance. */
function runningParts({ taken, slots = Number.POSITIVE_INFINITY }: SpreadNode): number {
  const count = taken.reduce((sum, { parts }) => sum + partCount(parts), 0);
  return Math.min(count, slots);
}

function multiplied(uses: Amounts, times: number): Amounts {
  return Object.fromEntries(Object.entries(uses).map(([name, amount]) => [name, amount * times]));
}
