import { canonicalJson } from '../../base/canonical-json.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { hazardLines } from '../../model/config-file/checks/config-hazards.ts';
import { fencingDoubt } from '../../model/config-file/checks/unproven-fencing.ts';
import { instanceId, type NodeId } from '../../model/ids.ts';
import { lackLines, type NodeLack } from '../../model/readiness/lacks.ts';
import { cloneMeta, cloneShapeOf } from '../../model/resources/clone-shape.ts';
import { allPrimitives, primitiveById } from '../../model/resources/resources.ts';
import { commandFeatures, hostWarnings } from '../feature-commands.ts';
import { healthWarnings } from './health-warnings.ts';
import { lacksWith } from './lacks-with.ts';
import { unstoppableWarnings } from './unstoppable-warnings.ts';

/** Maximum number of new resources that are checked one by one. */
const ASKED_MAX = 50;

/**
 * The doubts of the agents on this node about new or changed resources, and what any node lacks, one line each.
 * They are warnings only: the agent may be installed elsewhere, or may need something that is not there yet.
 */
export async function parameterWarnings(
  client: ControlClient,
  before: ClusterConfig | undefined,
  after: ClusterConfig,
  lacks?: readonly NodeLack[],
): Promise<readonly string[]> {
  const fresh = allPrimitives(after).filter((primitive) => isNew(primitive, before));
  const ofFeatures = await Promise.all(
    commandFeatures.flatMap((feature) => feature.doubts?.(before, after, client) ?? []),
  );
  const lines = [
    ...unstoppableWarnings(after, new Set(fresh.map(({ id }) => id))),
    ...fencingWarnings(before, after),
    ...(await hostWarnings(client, after)),
    ...ofFeatures.flatMap((found) => found.lines),
    ...(await missingInCluster(client, after)),
    ...(await healthWarnings(client, before, after)),
    ...hazardLines(after),
  ];
  let members: readonly NodeId[] | undefined;
  for (const { id, agent, parameters } of fresh.slice(0, ASKED_MAX)) {
    try {
      let meta: Readonly<Record<string, string>> | undefined;
      if (cloneShapeOf(after, id) !== undefined) {
        members ??= (await client.ask('local', {})).local.facts.members.map(({ node }) => node);
        meta = cloneMeta(instanceId(id), cloneShapeOf(after, id, members));
      }
      const checked = { agent: agentName(agent), parameters, meta };
      const { doubts } = await client.ask('check-agent', checked);
      lines.push(...doubts.map((doubt) => `${id}: ${doubt}`));
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      return lines; // No agent answers. The command itself will report that.
    }
  }
  for (const { id, agent } of ofFeatures.flatMap(({ agents }) => agents).slice(0, ASKED_MAX)) {
    const answer = client.ask('check-agent', { agent, parameters: {}, meta: undefined });
    const { doubts } = await answer.catch(withoutDoubts);
    lines.push(...doubts.map((doubt) => `${id}: ${doubt}`));
  }
  return [...lines, ...lackLines(lacks ?? (await lacksWith(client, before, after)))];
}

/** What the configuration needs and the cluster does not have, such as secrets. */
async function missingInCluster(
  client: ControlClient,
  config: ClusterConfig,
): Promise<readonly string[]> {
  try {
    const lines = commandFeatures.map((feature) => feature.missingFor?.(client, config) ?? []);
    return (await Promise.all(lines)).flat();
  } catch (error) {
    return withoutDoubts(error).doubts;
  }
}

function withoutDoubts(error: unknown): { readonly doubts: readonly string[] } {
  if (error instanceof ClusterError) return { doubts: [] };
  throw error;
}

/** New fence devices that cannot prove that a node is off. */
function fencingWarnings(
  before: ClusterConfig | undefined,
  { fencing }: ClusterConfig,
): readonly string[] {
  const known = new Map(before?.fencing?.devices.map(({ id, agent }) => [id, agent]));
  return (fencing?.devices ?? [])
    .filter(({ id, agent }) => known.get(id) !== agent)
    .flatMap((device) => {
      const doubt = fencingDoubt(device);
      return doubt === undefined ? [] : [`${device.id}: ${doubt.message}; ${doubt.hint}`];
    });
}

function isNew(
  { id, agent, parameters }: PrimitiveConfig,
  before: ClusterConfig | undefined,
): boolean {
  const known = primitiveById(before, id);
  if (known === undefined) return true;
  return canonicalJson([known.agent, known.parameters]) !== canonicalJson([agent, parameters]);
}
