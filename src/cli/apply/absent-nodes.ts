import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import { fullUnitOf } from '../../model/kinds/kinds.ts';
import { listText } from '../../model/reason-text.ts';
import { cloneShapeOf } from '../../model/resources/clone-shape.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../model/resources/resources.ts';

/** A node that is away does not learn of a new unit before its next boot, so systemd starts that unit there if it is enabled. */
export function absentNodeWarnings(
  config: ClusterConfig,
  { facts, resources }: Pick<StatusReport, 'facts' | 'resources'>,
): readonly string[] {
  const away = facts.members
    .filter(({ node, presence }) => presence !== 'joined' && config.nodes[node]?.role !== 'witness')
    .map(({ node }) => node);
  if (away.length === 0) return [];
  const known = new Set(allPrimitives({ resources }).map(({ agent }) => fullUnitOf(agent)));
  return allPrimitives(config).flatMap(({ id, agent }) => {
    const unit = fullUnitOf(agent);
    if (unit === undefined || known.has(unit) || cloneShapeOf(config, id) !== undefined) return [];
    if (mayOverlap(settingsOf(config, id), facts.level)) return [];
    const nodes = listText(away);
    return `${id} runs twice after a boot of ${nodes} if ${unit} is enabled there, until the cluster finds the second copy; add it when all nodes are online, unless you know that it is disabled there`;
  });
}
