import { askLacks, withoutAnswer } from '../../../cli/apply/lacks-with.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { DRBD_LEVEL } from '../../../model/levels.ts';
import type { Need } from '../../../model/readiness/needs.ts';
import { listText } from '../../../model/reason-text.ts';
import { drbdResources } from '../model/bans.ts';

/** One line for each DRBD resource whose handlers are missing on some nodes, or cannot work yet. */
export async function drbdWarnings(
  client: ControlClient,
  config: ClusterConfig,
): Promise<readonly string[]> {
  const needs = drbdResources(config).map(
    ({ primitive: { id, parameters }, drbd }): Need => ({
      resource: id,
      kind: 'drbd-handlers',
      what: drbd,
      file: parameters.drbdconf,
    }),
  );
  const status = needs.length === 0 ? undefined : await client.status().catch(withoutAnswer);
  if (status === undefined) return [];
  const { members, level = 1 } = status.facts;
  if (level < DRBD_LEVEL) {
    return ['the handlers for DRBD only work after: holdfast cluster upgrade --finish'];
  }
  const working = members.filter(
    ({ node, presence }) => presence === 'joined' && config.nodes[node]?.role !== 'witness',
  );
  const lacks = await Promise.all(working.map(({ node }) => askLacks(client, node, needs)));
  const same = Map.groupBy(lacks.flat(), ({ resources, text, fix }) =>
    JSON.stringify([resources, text, fix]),
  );
  return [...same.values()].flatMap((group) => {
    const nodes = listText(group.map(({ node }) => node));
    return group
      .slice(0, 1)
      .map(({ resources, text, fix }) => `${listText(resources)}: ${text}; on ${nodes}: ${fix}`);
  });
}
