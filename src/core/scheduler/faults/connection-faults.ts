import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  connectionChangedMs,
  DOWN_MS,
  type MissingConnection,
  missingConnections,
  missingWays,
} from '../../../model/network/connections.ts';
import { patienceWithConnection } from '../../../model/patience/patience.ts';
import { currentPlaces } from '../places.ts';
import type { Situation } from '../situation.ts';
import { aboveAllScores, type Fault, holdersOf } from './fault.ts';

/** The connections that nodes lack for floating addresses (docs/dev/adr/0052). */
export function connectionFaults(situation: Situation): readonly Fault[] {
  const { nodes, units, parts, wallMs } = situation;
  const missing = nodes.map(({ attributes }) => missingConnections(attributes));
  const isRouted = parts.some(({ primitive }) => primitive.parameters.via !== undefined);
  if (!isRouted && missing.every((list) => list.length === 0)) return [];
  return units.flatMap((unit) => {
    const [first] = unit.parts;
    const addresses = unit.parts.filter(({ primitive }) => kindOf(primitive.agent).setsAddresses);
    if (first === undefined || addresses.length === 0 || unit.clone !== undefined) return [];
    const holders = holdersOf(situation, { parts: addresses }, currentPlaces);
    const primitives = addresses.map(({ primitive }) => primitive);
    return nodes.flatMap(({ id: node, index, attributes }) =>
      [...(missing[index] ?? []), ...missingWays(primitives, attributes)]
        .filter(({ resources }) => primitives.some(({ id }) => resources?.includes(id) ?? true))
        .map((lack): Fault => {
          const { device, what } = lack;
          const details = { node, device, ...aboveAllScores, ...(what && { what }) };
          const untilMs = holders.has(node)
            ? keptUntil(situation, first.primitive.id, node, lack)
            : 0;
          const effect = wallMs < untilMs ? 'none' : 'avoids';
          const reason = { rule: 'not-connected', ...details } as const;
          return { kind: 'no-connection', unit, node, reason, effect, untilMs };
        }),
    );
  });
}

/** A node keeps its address while the connection is unsteady, and then for the patience of the resource. */
function keptUntil(
  { config, facts }: Situation,
  resource: ResourceId,
  node: NodeId,
  lack: MissingConnection,
): number {
  if (lack.state !== 'down') return Number.POSITIVE_INFINITY;
  const patience = patienceWithConnection({ ...facts, config, facts: () => facts }, resource);
  const member = facts.members.find((it) => it.node === node);
  return patience === undefined ? 0 : connectionChangedMs(member, lack) - DOWN_MS + patience.ms;
}
