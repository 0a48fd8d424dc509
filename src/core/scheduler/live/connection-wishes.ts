import {
  connectionChangedMs,
  DOWN_MS,
  type MissingConnection,
  missingConnections,
  missingWays,
} from '../../../model/connections.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { patienceWithConnection } from '../../../model/patience/patience.ts';
import type { Reason } from '../../../model/reason.ts';
import { currentPlaces } from '../places.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import type { Unit } from '../units.ts';

/**
 * Stronger than usual preferences and stickiness, and finite: it never keeps an address from the only nodes that are left.
 * Ten addresses that are placed together reach `infinity`.
 */
const CONNECTED_SCORE = 100_000;

export interface ConnectionWishes {
  readonly bans: readonly BanInput[];
  /** When the patience with a lost connection ends; wall clock, ms. */
  readonly recheckAtMs?: number | undefined;
}

/**
 * Preferences of floating addresses for nodes that have their connections. If all nodes lack them there is no preference,
 * and nothing moves (docs/dev/adr/0052).
 */
export function connectionWishes(situation: Situation): ConnectionWishes {
  const missing = situation.nodes.map(({ attributes }) => missingConnections(attributes));
  const isRouted = situation.parts.some(({ primitive }) => primitive.parameters.via !== undefined);
  if (!isRouted && missing.every((list) => list.length === 0)) return { bans: [] };
  const { config, facts, nodes, wallMs } = situation;
  const times: number[] = [];
  const isGivenUp: IsGivenUp = (connection, node, resource) => {
    const patience = patienceWithConnection({ ...facts, config }, resource);
    if (patience === undefined) return true;
    const member = facts.members.find((it) => it.node === nodes[node]?.id);
    const untilMs = connectionChangedMs(member, connection) - DOWN_MS + patience.ms;
    if (wallMs < untilMs) times.push(untilMs);
    return wallMs >= untilMs;
  };
  const bans = situation.units.flatMap((unit) => wishesOf(situation, unit, missing, isGivenUp));
  return { bans, recheckAtMs: times.length === 0 ? undefined : Math.min(...times) };
}

/** Whether a connection of the node that has a resource has been down for longer than the patience. */
type IsGivenUp = (connection: MissingConnection, node: number, resource: ResourceId) => boolean;

/** One preference for a whole group, however many addresses it contains. */
function wishesOf(
  { nodes }: Situation,
  unit: Unit,
  missing: readonly (readonly MissingConnection[])[],
  isGivenUp: IsGivenUp,
): readonly BanInput[] {
  const [first] = unit.parts;
  const addresses = unit.parts.filter(({ primitive }) => kindOf(primitive.agent).setsAddresses);
  if (first === undefined || addresses.length === 0 || unit.clone !== undefined) return [];
  const here = new Set(
    addresses.flatMap(({ instances }) => instances.flatMap((instance) => currentPlaces(instance))),
  );
  const primitives = addresses.map(({ primitive }) => primitive);
  const ids = primitives.map(({ id }) => id);
  const lacks = missing.map((list, node) =>
    [...list, ...missingWays(primitives, nodes[node]?.attributes ?? {})].find(
      (it) =>
        (it.resources?.some((id) => ids.includes(id)) ?? true) &&
        // An unsteady node keeps the address, and does not get it.
        (!here.has(node) || (it.state === 'down' && isGivenUp(it, node, first.primitive.id))),
    ),
  );
  const without = nodes.filter(({ index, refusal }) => refusal === undefined && lacks[index]);
  const worst = without.find(({ index }) => here.has(index)) ?? without[0];
  if (worst === undefined) return [];
  const { device, what } = lacks[worst.index] ?? {};
  const score = CONNECTED_SCORE;
  const reason: Reason = {
    rule: 'not-connected',
    node: worst.id,
    device,
    score,
    ...(what && { what }),
  };
  return nodes.flatMap(({ index, id: node }) =>
    lacks[index] === undefined
      ? [{ resource: first.primitive.id, node, score, reason, isHabit: true }]
      : [],
  );
}
