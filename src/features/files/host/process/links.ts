import { realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { sortedBy } from '../../../../base/order.ts';
import { isWithin } from '../../../../model/readiness/file-paths.ts';
import type { OutsideLink } from '../../model/tree.ts';
import { FileTrouble, unlessMissing } from './directories.ts';
import { hashOf, type Scan, TreeReader } from './scan.ts';

/** Packages bring these, or they differ from host to host by their nature. */
const notCompared =
  /^\/(?:usr(?!\/local\/)|s?bin|lib|lib64|dev|proc|sys|run|var\/(?:run|log|cache|tmp|spool))(?:\/|$)/;

export interface Links {
  /** The selected files to which links lead, by their paths. */
  readonly inside: ReadonlySet<string>;
  readonly outside: readonly OutsideLink[];
  /** The files outside that links name directly, by the path of the link. */
  readonly files: ReadonlyMap<string, Buffer>;
}

/** The place of a selected path on this host. */
export function placeOf(path: string, roots: Scan['roots']): string | undefined {
  const [root, place] = [...roots].find(([it]) => isWithin(path, it)) ?? [];
  return root === undefined ? undefined : `${place}${path.slice(root.length)}`;
}

/** Follows the links of a scan. Without that, `/etc/letsencrypt/live` would look the same with any certificate. */
export function followLinks({ entries, roots }: Scan): Links {
  const inside = new Set<string>();
  const outside: OutsideLink[] = [];
  const files = new Map<string, Buffer>();
  // One reader, so that all targets together stay within the limits.
  const reader = new TreeReader([]);
  for (const { path, content } of entries.filter(({ kind }) => kind === 'link')) {
    const place = placeOf(path, roots) ?? path;
    const real = unlessMissing(() => realpathSync.native(place));
    const target = real ?? resolve(dirname(place), content);
    const [root, rootPlace = ''] = [...roots].find(([, it]) => isWithin(target, it)) ?? [];
    if (root !== undefined) inside.add(`${root}${target.slice(rootPlace.length)}`);
    if (root !== undefined || notCompared.test(target)) continue;
    const found = real === undefined ? [] : readTarget(reader, real);
    const bytes = found?.length === 1 ? reader.contents.get(found[0]?.[1] ?? '') : undefined;
    if (bytes !== undefined) files.set(path, bytes);
    outside.push({ path, target, digest: hashOf(JSON.stringify([found])), isLarge: !found });
  }
  return { inside, outside, files };
}

/** Names and contents. Undefined: the target is too large. */
function readTarget(
  reader: TreeReader,
  target: string,
): readonly (readonly [string, string])[] | undefined {
  if (target === '/') return undefined;
  const first = reader.entries.length;
  try {
    reader.read('', target);
  } catch (error) {
    if (error instanceof FileTrouble) return undefined;
    throw error;
  }
  return sortedBy(reader.entries.slice(first), ({ path }) => path).map((it) => [
    it.path,
    it.content,
  ]);
}
