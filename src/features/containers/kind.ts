import type { AgentSpecs } from '../../model/agents/agent-spec.ts';
import { shown } from '../../model/config-file/shown.ts';
import type { ResourceKind } from '../../model/kinds/kind.ts';
import { readContainer } from './model/container.ts';
import { containerData } from './model/mounts.ts';
import { containerNeedKinds, containerNeeds } from './model/needs.ts';
import { containerParameters } from './model/parameters.ts';

declare module '../../model/agents/agent-spec.ts' {
  interface AgentSpecs {
    /** An image that holdfast runs with podman. */
    readonly container: { readonly kind: 'container' };
  }
}

export const resourceKind: ResourceKind<AgentSpecs['container']> = {
  name: 'container',
  staysInGate: () => true,
  seesOnlyOwn: true,
  summary: 'Runs the image of a container with podman',
  parameters: containerParameters,
  problems: (parameters) =>
    readContainer(parameters).problems.map((it) => ({ ...it, message: shown(it.message, 200) })),
  needs: containerNeeds,
  hostNeeds: () => [
    {
      kind: 'version',
      program: 'podman',
      flag: '--version',
      lowest: '4.3',
      grade: 'risk',
      effect: 'containers may not start',
    },
  ],
  needKinds: containerNeedKinds,
  data: (parameters, resource, found) =>
    containerData(resource, readContainer(parameters).spec, found),
  installed: () => ({ what: 'podman', program: 'podman' }),
  hasLightMonitor: ({ health }) => health === undefined,
  hasOwnNetwork: ({ network }) => network !== 'host',
  downloads: ({ pull }) => pull === 'newer' || pull === 'always',
  checkParameter: { name: 'health', where: 'in the container' },
  healthHint: (line) =>
    /\bpodman\b/.test(line)
      ? undefined
      : '`with: { health: COMMAND }` runs it inside the container',
};
