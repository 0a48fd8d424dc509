/** Why a planned change is refused: it would stop a resource that cannot leave the node of its data, or end that data. */

import type { ResourceId } from '../ids.ts';
import { tieText } from '../reason-text.ts';
import { chainTo } from '../resources/resource-settings.ts';
import { activeNodes } from '../runs/active-nodes.ts';
import type { ClusterStatus } from '../status.ts';
import { commandsText, dataAdvice } from './data-advice.ts';
import type { DataConfig } from './data-facts.ts';
import { allowsNode, type DataTie, dataTies, tiesTo } from './data-ties.ts';
import { dataUsers } from './data-users.ts';
import { replicableOf } from './replicable.ts';

export interface DataRefusal {
  readonly text: string;
  readonly hint: string;
}

/** `anyway`: how to do it all the same. */
export function whyNotEmptied(
  config: DataConfig,
  facts: ClusterStatus,
  nodes: readonly string[],
  anyway: string,
): DataRefusal | undefined {
  const ties = dataTies(config, facts);
  const running = nodes
    .flatMap((node) => tiesTo(ties, node))
    .filter((tie) => activeNodes(facts, tie.owner).some((node) => allowsNode(tie, node)));
  return refusal(running, 'would stop', (name) => `${anyway}; ${freeingText(config, facts, name)}`);
}

/** `to`: undefined for any other node. */
export function whyNotMoved(
  config: DataConfig,
  facts: ClusterStatus,
  resource: ResourceId,
  to: string | undefined,
): DataRefusal | undefined {
  const unit = chainTo(config.resources, resource).at(-1);
  if (unit?.kind === 'clone') return undefined;
  const ties = dataTies(config, facts).filter(
    (tie) => tie.user.unit === unit?.id && (to === undefined || !allowsNode(tie, to)),
  );
  return refusal(ties, `cannot move to ${to ?? 'another node'}`, (name) =>
    freeingText(config, facts, name),
  );
}

export function whyNotRemoved(
  config: DataConfig,
  facts: ClusterStatus,
  node: string,
): DataRefusal | undefined {
  const ways = (name: string): string =>
    `if you have copied the data: holdfast resource data ${name} --on NODE; ` +
    `to begin without it: holdfast resource data ${name} --forget`;
  return refusal(tiesTo(dataTies(config, facts), node), 'would lose data', ways);
}

function refusal(
  ties: readonly DataTie[],
  effect: string,
  hintFor: (resource: ResourceId) => string,
): DataRefusal | undefined {
  const [first] = ties;
  if (first === undefined) return undefined;
  const texts = [...Map.groupBy(ties, ({ user }) => user.unit)].map(
    ([unit, own]) => `${unit} ${effect}: ${own.map(tieText).join(', and ')}`,
  );
  return { text: texts.join('; '), hint: hintFor(first.user.unit) };
}

/** The ways to let a resource leave the node of its data. */
function freeingText(config: DataConfig, facts: ClusterStatus, unit: ResourceId): string {
  const users = [...dataUsers(config, facts).values()].filter((user) => user.unit === unit);
  const names = [...new Set(users.flatMap(({ written }) => written))];
  const way = users[0] && replicableOf(config, facts, users[0], names);
  const replicable = way === 'coming' ? undefined : way;
  const ways = dataAdvice({ unit, kind: 'stays', names, replicable }).filter(
    ({ setting }) => setting !== 'data: local',
  );
  return `${commandsText(ways)}; to copy the data: holdfast resource data ${unit}`;
}
