import type { ClusterConfig } from '../../config.ts';
import { healthChecks } from '../../health/health-checks.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { allPrimitives, primitiveById, resourceById } from '../../resources/resources.ts';
import type { LateProblem } from '../problem-at.ts';
import { sectionOf } from './check-lease-lost.ts';

/** The setting `health` and the parameter of containers with that name are easily confused. */
export function healthRemarks(config: ClusterConfig): readonly LateProblem[] {
  const ignored = allPrimitives(config)
    .filter(({ agent, parameters }) => kindOf(agent).service && parameters.health !== undefined)
    .map(({ id }) => ({
      path: ['resources', id, 'with', 'health'],
      message: 'has no effect here',
      hint: 'write `health` beside `with`',
    }));
  const outside = healthChecks(config).flatMap(({ form, server, subject }) => {
    const agent = primitiveById(config, server)?.agent;
    const hint = agent && form.kind === 'command' && kindOf(agent).healthHint?.(form.line);
    if (!hint) return [];
    const path = [sectionOf[resourceById(config, subject)?.kind ?? 'primitive'], subject, 'health'];
    return [{ path, message: 'this command runs on the node', hint }];
  });
  return [...ignored, ...outside];
}
