import type { FenceDevice, FenceTarget } from '../../model/fencing/fencing.ts';
import { nodeId } from '../../model/ids.ts';
import type { Names } from '../names.ts';
import type { Place } from '../notes.ts';
import type { Texts } from './pairs.ts';

export interface TargetsFrom {
  readonly nodeNames: Names;
  readonly nodes: readonly string[];
}

/** Agents that reach every node by the storage or the segment that all of them share. */
const sharedAgents: ReadonlySet<string> = new Set(['fence_sbd', 'fence_scsi', 'fence_mpath']);

/**
 * The nodes that a device can fence, with their names on the device. The name of the device often contains the node.
 */
export function targetsFrom(
  { id, agent }: Pick<FenceDevice, 'id' | 'agent'>,
  { pcmk_host_map: map = '', pcmk_host_list: list = '' }: Texts,
  { nodeNames, nodes }: TargetsFrom,
  place: Place,
): readonly FenceTarget[] {
  const plugs = readHostMap(map, place);
  const listed = list.split(/[\s,;]+/).filter((name) => name !== '' && !plugs.has(name));
  const named = [
    ...[...plugs].map(([name, plug]) => ({ name, plug })),
    // Beside a map, a node of the list is called by its own name.
    ...listed.map((name) => ({ name, plug: plugs.size === 0 ? undefined : name })),
  ];
  // Pacemaker does not mind the case of letters.
  const nodeOf = (name: string): string =>
    nodes.find((node) => node.toLowerCase() === name.toLowerCase()) ?? nodeNames.of(name);
  const targets = named.map(({ name, plug }) => ({ node: nodeId(nodeOf(name)), plug }));
  for (const { node } of targets) {
    if (!nodes.includes(node))
      place.adapted(`${node}, which it can fence, is not under \`nodes:\``);
  }
  if (targets.length > 0) return targets;
  const meant = nodes.filter((node) => words(id).includes(words(node)));
  const [only, second] = meant;
  if (only !== undefined && second === undefined && nodes.length > 1) {
    place.adapted(`did not say which nodes it can fence: ${only}, by its name`);
    return [{ node: nodeId(only), plug: undefined }];
  }
  if (!sharedAgents.has(agent)) {
    const text =
      'did not say which nodes it can fence, so all are named: a wrong one would count as off while it runs';
    place.adapted(text);
  }
  return nodes.map((node) => ({ node: nodeId(node), plug: undefined }));
}

/** The text with bounds around each word, so that `node1` is not found in `fence-node10`. */
function words(text: string): string {
  return ` ${text.toLowerCase().replaceAll(/[^a-z0-9]+/g, ' ')} `;
}

/**
 * `node:plug;node:plug`, also with `=`, blanks and tabs. A comma belongs to the plug (`2,3`: two outlets of one node), and a
 * backslash takes the meaning from what follows it.
 */
function readHostMap(text: string, place: Place): ReadonlyMap<string, string> {
  const plugs = new Map<string, string>();
  for (const [pair] of text.matchAll(/(?:\\[\s\S]|[^\\; \t])+/g)) {
    const match = /^((?:\\[\s\S]|[^\\:=])+)[:=]([\s\S]+)$/.exec(pair);
    if (match === null) {
      place.leftOut(`'${pair}' in pcmk_host_map is not NODE:PLUG`);
      continue;
    }
    const [, name = '', plug = ''] = match;
    if (/(?:^|[^\\])[:=]/.test(plug)) {
      place.adapted(
        `'${pair}' in pcmk_host_map has a second separator: ${plug} is taken as the plug`,
      );
    }
    if (plugs.has(name)) place.leftOut(`${name} is in pcmk_host_map twice: the last one counts`);
    plugs.set(plain(name), plain(plug));
  }
  return plugs;
}

function plain(text: string): string {
  return text.replaceAll(/\\([\s\S])/g, '$1');
}
