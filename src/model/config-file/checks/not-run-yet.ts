import { agentName } from '../../agents/agent-spec.ts';
import type { ClusterConfig } from '../../config.ts';
import { allPrimitives } from '../../resources/resources.ts';
import type { LateProblem } from '../problem-at.ts';

/** Reports resources that can be configured and simulated, but that no cluster runs yet. */
export function notRunYet(config: ClusterConfig): readonly LateProblem[] {
  const bundles = config.resources.filter(({ kind }) => kind === 'bundle');
  const remote = Object.entries(config.nodes).filter(([, { kind }]) => kind !== undefined);
  const hint = 'install holdfast there and let it join; `role: learner` never votes';
  return [
    ...bundles.map(({ id }) => ({
      path: ['bundles', id],
      message: 'bundles are not supported, except in simulations',
      hint: 'use resources with agent: container',
    })),
    ...allPrimitives(config).flatMap(({ id, guest, agent }) => [
      ...(guest === undefined
        ? []
        : [
            {
              path: ['resources', id, 'guest'],
              message: 'guest nodes are not supported yet, except in simulations',
              hint,
            },
          ]),
      ...(agentName(agent) === 'ocf:pacemaker:remote'
        ? [
            {
              path: ['resources', id, 'agent'],
              message: 'remote nodes are not supported yet, except in simulations',
              hint,
            },
          ]
        : []),
    ]),
    ...remote.map(([name]) => ({
      path: ['nodes', name, 'kind'],
      message: 'remote nodes are not supported yet, except in simulations',
      hint,
    })),
  ];
}
