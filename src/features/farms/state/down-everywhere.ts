import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { resourceContains } from '../../../model/resources/resources.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import type { BalancerStatus } from '../model/farm-status.ts';

/** Why no working balancer of a farm uses the copy of these primitives on a node; undefined: one does, or it is in no farm. */
export function downEverywhere(
  balancers: readonly BalancerStatus[],
  primitives: readonly ResourceId[],
  node: NodeId,
  { config, members }: SectionEntry,
): string | undefined {
  if (config === undefined || balancers.length === 0) return undefined;
  const joined = members().filter(({ presence }) => presence === 'joined');
  const host = joined.find((member) => member.node === node)?.addresses[0]?.host.toLowerCase();
  const services = (config.services ?? []).filter(
    ({ of }) => of && primitives.some((id) => resourceContains(config, of.resource, id)),
  );
  for (const farm of config.farms ?? []) {
    const working = balancers.filter(
      (it) => it.farm === farm.name && it.backEnds && joined.some((one) => one.node === it.node),
    );
    for (const { port } of services.filter(({ name }) => farm.to.includes(name))) {
      const seen = working.map((it) =>
        it.backEnds?.find((one) => one.address === `${host}:${port}`),
      );
      if (seen.length === 0 || seen.some((backEnd) => backEnd?.state !== 'down')) continue;
      return `the farm ${farm.name} finds it down${seen[0]?.reason ? ` (${seen[0].reason})` : ''}`;
    }
  }
  return undefined;
}
