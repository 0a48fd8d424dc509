import type { ClusterConfig } from '../config.ts';
import { healthChecks } from '../health/health-checks.ts';
import { allPrimitives, primitiveById, resourceById } from '../resources.ts';
import { sectionOf } from './check-lease-lost.ts';
import type { LateProblem } from './problem-at.ts';

/** The setting `health` and the parameter of containers with that name are easily confused. */
export function healthRemarks(config: ClusterConfig): readonly LateProblem[] {
  const ignored = allPrimitives(config)
    .filter(
      ({ agent, parameters }) =>
        ['systemd', 'lsb'].includes(agent.kind) && parameters.health !== undefined,
    )
    .map(({ id }) => ({
      path: ['resources', id, 'with', 'health'],
      message: 'has no effect here',
      hint: 'write `health` beside `with`',
    }));
  const outside = healthChecks(config)
    .filter(
      ({ form, server }) =>
        form.kind === 'command' &&
        !/\bpodman\b/.test(form.line) &&
        primitiveById(config, server)?.agent.kind === 'container',
    )
    .map(({ subject }) => ({
      path: [sectionOf[resourceById(config, subject)?.kind ?? 'primitive'], subject, 'health'],
      message: 'this command runs on the node',
      hint: '`with: { health: COMMAND }` runs it inside the container',
    }));
  return [...ignored, ...outside];
}
