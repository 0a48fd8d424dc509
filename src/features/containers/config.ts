import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { resourceKind } from './kind.ts';
import { isNamedNetwork, readContainer } from './model/container.ts';
import { namePortHint, takesNamePort } from './model/name-port.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  remark(config, findings) {
    const containers = allPrimitives(config).filter(({ agent }) => kindOf(agent) === resourceKind);
    const named = containers.find(({ parameters }) => isNamedNetwork(parameters.network));
    if (named === undefined) return;
    for (const { id, parameters } of containers) {
      const { network, ports } = readContainer(parameters).spec;
      if (isNamedNetwork(network) || !ports.some(takesNamePort)) continue;
      const message = `port 53 on all addresses collides with podman's DNS server on a node that runs ${named.id}`;
      findings.add(['resources', id, 'with', 'ports'], message, namePortHint);
    }
  },
};
