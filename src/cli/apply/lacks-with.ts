import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { isWorking } from '../../api/view/instance-view.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { READINESS_LEVEL } from '../../model/levels.ts';
import { listeningIn, type NodeLack } from '../../model/readiness/lacks.ts';
import type { Need } from '../../model/readiness/needs.ts';
import { needsOn } from '../../model/readiness/node-needs.ts';
import { primitiveById } from '../../model/resources/resources.ts';

/** A change must not wait for a node that hangs. */
const ANSWER_MS = 5000;
const NEEDS_MAX = 200;

/** Asks the nodes what they would lack with another configuration. Nodes that do not answer in time lack nothing. */
export async function lacksWith(
  client: ControlClient,
  before: ClusterConfig | undefined,
  after: ClusterConfig,
): Promise<readonly NodeLack[]> {
  const status = await client.status().catch(withoutAnswer);
  if (status === undefined) return [];
  const { members, kept } = status.facts;
  const { instances } = viewOf(status);
  const listening = members.flatMap(({ attributes }) => listeningIn(attributes));
  const asked = members.filter(
    ({ presence, level = 1 }) => presence === 'joined' && level >= READINESS_LEVEL,
  );
  const answers = asked.map(async ({ node, attributes: own }): Promise<readonly NodeLack[]> => {
    const facts = {
      node,
      attributes: { ...kept?.[node], ...own },
      listening,
      wallMs: status.wallMs,
    };
    const here = new Set(
      instances
        .filter((item) => item.node === node && item.last !== 'stopped')
        .map(({ instance }) => primitiveOf(instance)),
    );
    const met = new Set(
      (before === undefined ? [] : needsOn(before, facts))
        .filter(({ resource }) => here.has(resource))
        .map((need) => JSON.stringify(need)),
    );
    // Resources that are removed free their ports.
    const removed = [...here].filter((id) => primitiveById(after, id) === undefined);
    const needs = needsOn(after, facts)
      .filter(
        (need) => !met.has(JSON.stringify(need)) && (need.kind !== 'port' || removed.length === 0),
      )
      .slice(0, NEEDS_MAX);
    return needs.length === 0 ? [] : await askLacks(client, node, needs);
  });
  return (await Promise.all(answers)).flat();
}

/** One sentence for each resource that runs now, and for which every node would lack something. */
export function strandedBy(lacks: readonly NodeLack[], status: StatusReport): readonly string[] {
  const workers = status.facts.members.filter(
    ({ node, presence }) => presence === 'joined' && status.nodes[node]?.role !== 'witness',
  );
  const blocking = lacks.filter(({ isOfFiles }) => !isOfFiles);
  const lacksOn = (node: NodeId, id: ResourceId): boolean =>
    blocking.some((it) => it.node === node && it.resources.includes(id));
  return [...new Set(blocking.flatMap(({ resources }) => resources))]
    .filter((id) => viewOf(status).of(id).some(isWorking))
    .filter((id) => workers.every(({ node }) => lacksOn(node, id)))
    .map((id) => `${id} runs now, and no node could start it after this change`);
}

export async function askLacks(
  client: ControlClient,
  node: NodeId,
  needs: readonly Need[],
): Promise<readonly NodeLack[]> {
  const response = await Promise.race([
    client.ask('lacks', { node, needs }).catch(withoutAnswer),
    pause(ANSWER_MS, undefined, { ref: false }),
  ]);
  return response?.answer.kind === 'lacks'
    ? response.answer.lacks.map((lack) => ({ ...lack, node }))
    : [];
}

export function withoutAnswer(error: unknown): undefined {
  if (error instanceof ClusterError) return undefined;
  throw error;
}
