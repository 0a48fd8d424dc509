import type { NodeConfig } from '../../model/config.ts';
import type { FenceDevice, FencingConfig } from '../../model/fencing/fencing.ts';
import { childrenNamed, type Element } from './element.ts';
import { regularExpression } from './places-from.ts';
import type { Source } from './source.ts';

/** The imported fencing topology. */
export interface FenceLevels {
  readonly levels: FencingConfig['levels'];
  /**
   * Nodes that have lost all their levels, because devices of them are missing. No other device may fence them: with
   * two power supplies, one outlet that is off proves nothing.
   */
  readonly unfenceable: ReadonlySet<string>;
}

/** Pacemaker ignores levels with any other index. */
const indexes = [1, 9] as const;

/** The fencing topology of Pacemaker for each node, with the devices that could be imported. */
export function levelsFrom(
  topology: Element | undefined,
  nodes: Readonly<Record<string, NodeConfig>>,
  devices: readonly FenceDevice[],
  source: Source,
): FenceLevels {
  const written = childrenNamed(topology, 'fencing-level').filter((element) =>
    hasIndex(element, source),
  );
  const levels: Record<string, readonly (readonly string[])[]> = {};
  const unfenceable = new Set<string>();
  const ids = new Set(devices.map(({ id }) => id));
  const names = namesOf(written, nodes, devices, source);
  for (const node of names) {
    const own = levelsOf(node, nodes, written, source);
    if (own.length === 0) continue;
    // Entries with the same index are one level, so all their devices must succeed.
    const usable = [...Map.groupBy(own, indexOf).values()]
      .map((elements) => devicesOf(elements, ids, source))
      .filter((level) => level !== undefined);
    if (usable.length > 0) levels[node] = usable;
    else unfenceable.add(node);
  }
  for (const element of written) noteTarget(element, written, names, nodes, source);
  return { levels, unfenceable };
}

function indexOf({ attributes }: Element): number {
  return Number(attributes.index);
}

function hasIndex(element: Element, { notes }: Source): boolean {
  const index = indexOf(element);
  const [min, max] = indexes;
  if (Number.isInteger(index) && index >= min && index <= max) return true;
  const { index: text = 'none', devices = '' } = element.attributes;
  notes
    .at(element, 'fencing', 'levels')
    .leftOut(`level ${devices}: Pacemaker ignores it, because its index (${text}) is not 1 to 9`);
  return false;
}

/** The nodes of the cluster, and others that a level or a device names. */
function namesOf(
  levels: readonly Element[],
  nodes: Readonly<Record<string, NodeConfig>>,
  devices: readonly FenceDevice[],
  { nodeNames }: Source,
): readonly string[] {
  const named = levels.flatMap(({ attributes: { target } }) =>
    target === undefined ? [] : [nodeNames.of(target)],
  );
  const targets = devices.flatMap((device) => device.targets.map(({ node }): string => node));
  return [...new Set([...Object.keys(nodes), ...named, ...targets])];
}

/** The levels for a node in their order: those for its name, or else the first others that fit it. */
function levelsOf(
  node: string,
  nodes: Readonly<Record<string, NodeConfig>>,
  written: readonly Element[],
  source: Source,
): readonly Element[] {
  const config = Object.hasOwn(nodes, node) ? nodes[node] : undefined;
  const fitting = written.filter((element) => fits(element, node, config, source));
  const chosen = fitting.find(({ attributes }) => attributes.target !== undefined) ?? fitting[0];
  return fitting
    .filter((element) => targetText(element) === (chosen && targetText(chosen)))
    .toSorted((a, b) => indexOf(a) - indexOf(b));
}

function targetText({ attributes }: Element): string {
  const { target, 'target-pattern': pattern, 'target-value': value } = attributes;
  return JSON.stringify([target?.toLowerCase(), pattern, attributes['target-attribute'], value]);
}

function fits(
  { attributes }: Element,
  node: string,
  config: NodeConfig | undefined,
  { nodeNames }: Source,
): boolean {
  const { target, 'target-pattern': pattern, 'target-attribute': name } = attributes;
  if (target !== undefined) return nodeNames.of(target).toLowerCase() === node.toLowerCase();
  if (pattern !== undefined) return regularExpression(pattern)?.test(node) === true;
  const value = name === undefined ? undefined : attributeOf(config, name);
  return value !== undefined && value === attributes['target-value'];
}

function attributeOf(config: NodeConfig | undefined, name: string): string | undefined {
  const attributes = config?.attributes ?? {};
  return Object.hasOwn(attributes, name) ? attributes[name] : undefined;
}

/** The devices of a level; undefined where one of them is missing. */
function devicesOf(
  elements: readonly Element[],
  devices: ReadonlySet<string>,
  { names, notes }: Source,
): readonly string[] | undefined {
  const written = elements.flatMap((element) => {
    const { devices: list = '' } = element.attributes;
    const ids = list.split(',').map((id) => id.trim());
    const missing = ids.filter((id) => !devices.has(names.of(id)));
    if (missing.length > 0) {
      const text = `level ${list}: there is no fence device ${missing.join(', ')} here`;
      notes.at(element, 'fencing', 'levels').leftOut(text);
    }
    return ids.map((id) => names.of(id));
  });
  return written.every((id) => devices.has(id)) ? [...new Set(written)] : undefined;
}

/** Says where a level has gone that does not name its node. */
function noteTarget(
  element: Element,
  written: readonly Element[],
  names: readonly string[],
  nodes: Readonly<Record<string, NodeConfig>>,
  source: Source,
): void {
  const { target, 'target-pattern': pattern, 'target-attribute': name } = element.attributes;
  if (target !== undefined) return;
  const place = source.notes.at(element, 'fencing', 'levels');
  const value = element.attributes['target-value'];
  const text = pattern === undefined ? `with ${name}=${value}` : `that fit ${pattern}`;
  const isUsed = names.some((node) => levelsOf(node, nodes, written, source).includes(element));
  if (isUsed) place.adapted(`the level for nodes ${text} stands at each of them now`);
  else place.leftOut(`level for nodes ${text}: no node uses it`);
}
