import type { Plain } from '../../model/config-file/plain.ts';
import type { Track } from './node-settings.ts';
import { byValue, type OfNode } from './per-node.ts';
import type { Remarks } from './remarks.ts';
import { type SharedInstance, trackingsOf, type Unit } from './units.ts';

/**
 * Score of one point of priority. It is more than the stickiness of 1, so that a node whose priority is higher by a single
 * point takes the address back, and equal priorities leave it where it is.
 */
const POINT = 10;

export interface RulesFrom {
  readonly resource: string;
  /** The resource for the rules about checks. In a warm standby a rule about the group would also stop the servers. */
  readonly checked: string;
  readonly nodes: readonly (string | undefined)[];
  /** The attribute with the result of a check, by the key of the check. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly remarks: Remarks;
}

/** Where a unit runs: by the priorities of its nodes, and by its checks. */
export function unitRules(unit: Unit, from: RulesFrom): readonly Plain[] {
  return [...priorityRules(unit, from), ...checkRules(unit, from)];
}

function priorityRules(
  { members }: Unit,
  { resource, nodes, remarks }: RulesFrom,
): readonly Plain[] {
  const [first, ...others] = members;
  if (first === undefined) return [];
  const path = first.on[0]?.value.path ?? [];
  for (const other of others) {
    if (prioritiesOf(other) === prioritiesOf(first)) continue;
    const text = `${other.name} has other priorities than ${first.name}, which count for the whole group`;
    remarks.adapted(path, other.on[0]?.value.at, text);
  }
  const on = first.on.toSorted((a, b) => b.value.priority - a.value.priority);
  const lowest = on.at(-1)?.value.priority ?? 0;
  if (nodes.length === 1) return onlyNode(first, resource, remarks);
  const only =
    on.length === nodes.length ? [] : [{ only: { resource, nodes: on.map(({ node }) => node) } }];
  if (on.length > 1 && on[0]?.value.priority === lowest) {
    remarks.adapted(path, on[0].value.at, `priority ${lowest} on each node: none is preferred`);
  }
  const prefer = on
    .filter(({ value }) => value.priority > lowest)
    .map(({ node, value }) => ({
      prefer: { resource, node, score: (value.priority - lowest) * POINT },
    }));
  return [...only, ...prefer];
}

function prioritiesOf({ on }: SharedInstance): string {
  return JSON.stringify(on.map(({ node, value }) => [node, value.priority]));
}

/** Whether another node has a higher priority is not known; the initial state is a hint. */
function onlyNode({ on }: SharedInstance, resource: string, remarks: Remarks): readonly Plain[] {
  const [{ node, value } = { node: undefined, value: undefined }] = on;
  if (value === undefined) return [];
  const isPreferred = value.isMaster && node !== undefined;
  const text =
    `priority ${value.priority} of one node: the priorities of the others are missing, so ` +
    `${isPreferred ? `${node} is preferred because its state is MASTER` : 'no node is preferred'}. ` +
    'Import the files of all nodes together: holdfast import keepalived alpha=FILE bravo=FILE';
  remarks.adapted(value.path, value.at, text);
  return isPreferred ? [{ prefer: { resource, node, score: 50 * POINT } }] : [];
}

/** What a track does on a node, without its place in the file. */
type Effect = Pick<Track, 'check' | 'weight'>;

function checkRules(unit: Unit, from: RulesFrom): readonly Plain[] {
  const effects = trackingsOf(unit).flatMap(({ node, value }) =>
    value.tracks.map(({ check, weight }): OfNode<Effect> => ({ node, value: { check, weight } })),
  );
  return byValue(effects).flatMap((same) => {
    const [first] = same;
    const attribute = first && from.attributes.get(first.value.check);
    if (attribute === undefined) return [];
    const nodes = [...new Set(same.map(({ node }) => node))];
    const some = nodes.length === from.nodes.length ? [] : nodes;
    return [checkRule(first?.value.weight ?? noWeight, attribute, some, from.checked)];
  });
}

const noWeight: Track['weight'] = { points: 0, isReversed: false };

/**
 * Without a weight the unit may only be where the check has succeeded: a node that has just started has no result yet.
 * With a weight, the nodes with the higher priority are preferred. What keepalived subtracts from a node is added to the
 * others instead, because a resource runs nowhere if its score is negative on every node.
 */
function checkRule(
  { points, isReversed }: Track['weight'],
  attribute: string,
  nodes: readonly (string | undefined)[],
  resource: string,
): Plain {
  if (points === 0) {
    const failed = `${attribute} != ${isReversed ? 'failed' : 'ok'}`;
    return { never: { resource, when: onNodes(nodes, failed) } };
  }
  const result = points > 0 ? 'ok' : 'failed';
  const isAdded = points > 0 !== isReversed;
  const when = isAdded
    ? onNodes(nodes, `${attribute} = ${result}`)
    : exceptOn(nodes, `${attribute} != ${result}`);
  return { prefer: { resource, when, score: Math.abs(points) * POINT } };
}

/** A condition for some of the nodes; none: for all. */
function onNodes(nodes: readonly (string | undefined)[], condition: string): string {
  const names = nodes.map((node) => `node = ${node}`).join(' or ');
  if (nodes.length === 0) return condition;
  return `${nodes.length === 1 ? names : `(${names})`} and ${condition}`;
}

/** The same for what is subtracted on some nodes: all others always have it. */
function exceptOn(nodes: readonly (string | undefined)[], condition: string): string {
  const others = nodes.map((node) => `node != ${node}`).join(' and ');
  return nodes.length === 0 ? condition : `(${others}) or ${condition}`;
}
