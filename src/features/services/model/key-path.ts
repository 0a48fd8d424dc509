import { textHash } from '../../../base/text-hash.ts';
import { CONSUL_ALIVE_PATH, ownRoots } from '../../coordination/model/access.ts';

/** Everything of Consul's API is below this node of the coordination service. */
export const root: string = ownRoots.consul;

type Place = 'kv' | 'sessions' | 'alive' | 'delays' | 'deletions';

/**
 * `kv`: folders and values of the keys. `sessions`: what is known of each, and below it the keys that it locks. `alive`: nodes
 * that go by themselves when a session is not renewed. `delays`: keys that cannot be locked for a while. `deletions`: nodes
 * whose versions count deletions.
 */
export const place: Readonly<Record<Place, string>> = {
  kv: `${root}/kv`,
  sessions: `${root}/sessions`,
  alive: CONSUL_ALIVE_PATH,
  delays: `${root}/delays`,
  deletions: `${root}/deletions`,
};

/** Values have names that begin with this sign, so that `a` and `a/b` can both have one. */
const valueSign = '=';
const emptyPart = '%';
const deletionCounters = 64;

/** The nodes that exist from the beginning, parents first. */
export const fixedPaths: readonly string[] = [
  root,
  ...Object.values(place),
  ...Array.from({ length: deletionCounters }, (_, at) => `${place.deletions}/${at}`),
];

/**
 * The counter that each deletion of this key raises. A key that is deleted and created again has its first version again, so a
 * change that depends on what was read before checks this as well.
 */
export function deletionsPath(key: string): string {
  return `${place.deletions}/${textHash(key) % deletionCounters}`;
}

/** The node with the value of a key, which may contain any character. */
export function valuePath(key: string): string {
  const at = key.lastIndexOf('/') + 1;
  return `${folderPath(key.slice(0, at))}/${valueSign}${encodePart(key.slice(at))}`;
}

/** The folder for keys that begin with this text, which is empty or ends with a slash. */
export function folderPath(prefix: string): string {
  const parts = prefix.split('/').slice(0, -1);
  return [place.kv, ...parts.map(folderName)].join('/');
}

/** All folders above a key, from the deepest to the one of all keys. */
export function foldersAbove(key: string): readonly string[] {
  const parts = key.split('/').slice(0, -1).map(folderName);
  return Array.from({ length: parts.length + 1 }, (_, left) =>
    [place.kv, ...parts.slice(0, parts.length - left)].join('/'),
  );
}

/** A key as one name, for nodes that belong to it. */
export function keyName(key: string): string {
  return encodeURIComponent(key);
}

export function keyOfName(name: string): string {
  return decodePart(name);
}

/** What the name of a node in a folder stands for: the last part of a key, or another folder. */
export function readName(name: string): { readonly part: string; readonly isValue: boolean } {
  const isValue = name.startsWith(valueSign);
  const text = isValue ? name.slice(1) : name;
  return { part: text === emptyPart ? '' : decodePart(text), isValue };
}

/** The key of a value; undefined: the path is that of a folder. */
export function keyOfPath(path: string): string | undefined {
  const names = path.slice(place.kv.length + 1).split('/');
  const last = names.pop() ?? '';
  if (!last.startsWith(valueSign)) return undefined;
  return [...names, last].map((name) => readName(name).part).join('/');
}

function folderName(part: string): string {
  const name = encodePart(part);
  return name === '' ? emptyPart : name;
}

/** Only letters, digits and `-_.~!*'()` remain; a path cannot have parts of dots alone. */
function encodePart(part: string): string {
  return /^\.{1,2}$/.test(part) ? part.replaceAll('.', '%2E') : encodeURIComponent(part);
}

/** Other clients of the coordination service may have made a node whose name is none of these. */
function decodePart(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}
