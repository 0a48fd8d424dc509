import type { ClusterConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { listText } from '../../../model/reason-text.ts';
import { type Amounts, hasCapacity } from '../../../model/rules/capacity.ts';

/** Reports tasks that use more than any node has, so that they never run. */
export function oversizedTasks(config: ClusterConfig): readonly LateProblem[] {
  const nodes = Object.keys(config.nodes);
  return (config.tasks ?? []).flatMap(({ id, uses }) => {
    if (uses === undefined || nodes.some((node) => hasCapacity(config, uses, node))) return [];
    const message = `the task fits on no node: ${lackText(uses, config)}`;
    const hint = 'use less, or set the `capacity` of the nodes';
    return [{ path: ['tasks', id, 'uses'], message, hint }];
  });
}

function lackText(uses: Amounts, { nodes }: ClusterConfig): string {
  const lacks = Object.entries(uses).flatMap(([name, amount]) => {
    const most = Math.max(0, ...Object.values(nodes).map(({ capacity }) => capacity?.[name] ?? 0));
    if (amount <= most) return [];
    if (most === 0) return [`no node has a capacity for ${name}`];
    return [`it uses ${amount} ${name}, and the largest node has ${most}`];
  });
  if (lacks.length > 0) return lacks.join('; ');
  return `none has enough of ${listText(Object.keys(uses))} together`;
}
