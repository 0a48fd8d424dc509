import { type ClusterConfig, INFINITY_SCORE, type PrimitiveConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { featureModels } from '../../../model/feature-model.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { isIpv4 } from '../../../model/network/ip-address.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { addressOf, assignedAddresses } from '../model/assigned-addresses.ts';

/** What DigitalOcean cannot do with IPv4 addresses. These are warnings, because running clusters may have such files. */
export function reservedIpHazards(config: ClusterConfig): readonly LateProblem[] {
  const reserved = assignedAddresses(config).filter(
    ({ parameters }) => parameters.via === 'digitalocean' && isIpv4(addressOf(parameters)),
  );
  return reserved.flatMap((address, i) => [
    ...reserved.slice(0, i).flatMap(({ id }) => sharedDroplet(config, id, address.id)),
    ...deafListeners(config, address),
  ]);
}

function sharedDroplet(
  { resources, rules }: ClusterConfig,
  first: ResourceId,
  second: ResourceId,
): readonly LateProblem[] {
  const namesOf = (id: ResourceId) => chainTo(resources, id).map((resource) => resource.id);
  const ones = namesOf(first);
  const others = namesOf(second);
  const isApart = rules.some(
    (rule) =>
      rule.kind === 'colocation' &&
      rule.score <= -INFINITY_SCORE &&
      [ones, others].every((it) => it.includes(rule.dependent) || it.includes(rule.primary)),
  );
  const group = ones.find((name) => others.includes(name));
  if (isApart && group === undefined) return [];
  const rule = `add the rule \`apart: { dependent: ${second}, with: ${first} }\``;
  return [
    {
      path: ['resources', second],
      message: `a Droplet can have only one Reserved IP, so ${first} and ${second} do not both work on one node`,
      hint: group === undefined ? rule : `take ${second} out of ${group}, and ${rule}`,
    },
  ];
}

function deafListeners(
  config: ClusterConfig,
  { id, parameters }: PrimitiveConfig,
): readonly LateProblem[] {
  const address = addressOf(parameters);
  return featureModels.flatMap((feature) =>
    (feature.ports?.(config) ?? []).flatMap(([resource, listeners]) => {
      const owner = feature.ownerOf?.(config, resource);
      const name = owner?.name === undefined ? resource : `the ${owner.kind} ${owner.name}`;
      return listeners
        .filter((listener) => listener.startsWith(`${address}:`))
        .map((listener) => ({
          path: owner?.name === undefined ? ['resources', id] : [owner.key, owner.name],
          message: `${name} gets no clients at ${listener}: DigitalOcean delivers them to the anchor address of the Droplet`,
          hint: `listen at ${listener.replace(address, '0.0.0.0')}`,
        }));
    }),
  );
}
