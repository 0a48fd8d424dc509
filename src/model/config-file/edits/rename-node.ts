import { isMap, isScalar, isSeq, type Node, visit } from 'yaml';
import { featureConfigs } from '../feature-config.ts';
import { editText } from './edit-text.ts';

/** The places that hold names of nodes, apart from rules and conditions. */
const nodePlaces: readonly (readonly string[])[] = [
  ['nodes'],
  ['fencing', 'levels'],
  ['fencing', 'devices', '*', 'nodes'],
  ['fencing', 'devices', '*', 'run-on'],
  ...featureConfigs.flatMap((feature) => feature.nodePlaces ?? []),
];

/** Says of another node all that was said of this one: settings, rules, conditions and fence devices. */
export function renameNode(text: string, from: string, to: string): string {
  return editText(text, (document) => {
    for (const path of nodePlaces) {
      for (const place of placesAt(document.contents, path)) renameIn(place, from, to);
    }
    visit(document, {
      Pair: (_, { key, value }) => {
        const word = isScalar(key) ? key.value : undefined;
        if (word === 'when' && isScalar(value) && typeof value.value === 'string') {
          value.value = renamedCondition(value.value, from, to);
        }
      },
    });
    const rules = document.get('rules', true);
    if (!isSeq(rules)) return;
    visit(rules, {
      Pair: (_, pair) => {
        const word = isScalar(pair.key) ? pair.key.value : undefined;
        if (word === 'node' || word === 'nodes') renameIn(pair.value, from, to);
      },
    });
  });
}

/** The parts of a document at a path, in which `*` stands for every key of a map. */
function placesAt(part: unknown, [key, ...rest]: readonly string[]): readonly unknown[] {
  if (key === undefined) return [part];
  if (!isMap(part)) return [];
  const inner = key === '*' ? part.items.map(({ value }) => value) : [part.get(key, true)];
  return inner.flatMap((item) => placesAt(item, rest));
}

/** The name itself, one of a list, or a key of a map. */
function renameIn(place: unknown, from: string, to: string): void {
  const names: readonly unknown[] = isMap(place)
    ? place.items.map(({ key }) => key)
    : isSeq(place)
      ? place.items
      : [place];
  for (const name of names) if (isName(name, from)) name.value = to;
}

function isName(node: unknown, name: string): node is Node & { value: unknown } {
  return isScalar(node) && node.value === name;
}

/** `node = alpha`, with or without quotes around the name. */
function renamedCondition(condition: string, from: string, to: string): string {
  const name = from.replaceAll('.', '\\.');
  const pattern = new RegExp(
    `((?:^|[\\s(])(?:node|#uname)\\s*!?=\\s*)(["']?)${name}\\2(?![\\w.-])`,
    'g',
  );
  return condition.replace(pattern, `$1$2${to}$2`);
}
