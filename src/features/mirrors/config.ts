import { didYouMean } from '../../base/nearest-word.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { some } from '../../model/config-file/plain.ts';
import { shown } from '../../model/config-file/shown.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { MIRRORS_LEVEL } from '../../model/levels.ts';
import { complete } from '../../model/settings/setting.ts';
import { isAtOrBelow, isInPart } from '../coordination/model/tree-part.ts';
import {
  isCopiedTo,
  MIRRORS_MAX,
  type MirrorConfig,
  mirrorSettings,
  ownTrees,
  partOf,
} from './model.ts';

const shape = shapeOf(mirrorSettings);
const required = ['from'];
const TEXT_MAX = 1000;

export const featureConfig: FeatureConfig = {
  rank: 10,
  keys: [{ kind: 'named', key: 'mirrors', each: 'mirror', level: MIRRORS_LEVEL, shape, required }],
  read(file, _around, root) {
    const mirrors = readNamed(file.mirrors, root.in('mirrors'), 'mirror', readMirror);
    return mirrors.length === 0 ? {} : { mirrors: mirrors.map(([, mirror]) => mirror) };
  },
  check(config, root) {
    const { mirrors = [] } = config;
    if (mirrors.length > MIRRORS_MAX) {
      root.in('mirrors').addKey(`has ${mirrors.length} mirrors, and ${MIRRORS_MAX} are possible`);
      return;
    }
    for (const [i, mirror] of mirrors.entries()) {
      checkMirror(config, mirror, mirrors.slice(0, i), root.in('mirrors', mirror.id));
    }
  },
  write: ({ mirrors = [] }) =>
    some(
      'mirrors',
      Object.fromEntries(mirrors.map(({ id, ...it }) => [id, settingsBody(mirrorSettings, it)])),
    ),
};

function readMirror(value: unknown, place: Place): MirrorConfig | undefined {
  const fields = readFields(value, place, shape, required);
  const written = readSettings(mirrorSettings, fields ?? {}, place);
  const { from, tree, keys } = written;
  if (from === undefined) return undefined;
  if ((tree === undefined) === (keys === undefined)) {
    const message = tree === undefined ? 'names no data' : 'has both `tree` and `keys`';
    place.addKey(message, '`tree: /app`, or `keys: shop/`');
    return undefined;
  }
  if (tree !== undefined && !isGoodTree(tree, place.in('tree'))) return undefined;
  if (keys !== undefined && !(isPlainText(keys) && /^(?:[^/].*)?\/$/.test(keys))) {
    place.in('keys').add(`'${shown(keys)}' is no folder of keys`, 'such as shop/, or / for all');
    return undefined;
  }
  return { id: place.key, ...complete(mirrorSettings, { ...written, from }) };
}

function isPlainText(text: string): boolean {
  return text.length <= TEXT_MAX && !/\p{C}/u.test(text);
}

function isGoodTree(path: string, place: Place): boolean {
  const own = ownTrees.find((root) => isAtOrBelow(path, root));
  if (!isPlainText(path) || !/^(?:\/|(?:\/(?!\.\.?(?:\/|$))[^/]+)+)$/.test(path)) {
    place.add(`'${shown(path)}' is no path of the tree`, 'such as /app/config, or / for all');
  } else if (own !== undefined) {
    place.add(`${own} belongs to this cluster alone`, "for Consul's keys, use `keys:`");
  } else return true;
  return false;
}

function checkMirror(
  { name, sites = [], coordination }: ClusterConfig,
  mirror: MirrorConfig,
  earlier: readonly MirrorConfig[],
  place: Place,
): void {
  const clusters = sites.filter(({ arbiter }) => !arbiter).map(({ id }) => id);
  if (clusters.length < 2) {
    place.addKey('needs two clusters in sites:');
    return;
  }
  const checkSite = (site: string, at: Place): void => {
    if (clusters.includes(site)) return;
    const hint = didYouMean(site, clusters) ?? `possible: ${clusters.join(', ')}`;
    at.add(`'${shown(site)}' is no cluster in sites:`, hint);
  };
  checkSite(mirror.from, place.in('from'));
  for (const [i, site] of (mirror.to ?? []).entries()) {
    if (site === mirror.from) place.in('to', i).add(`${shown(site)} has the original`);
    else checkSite(site, place.in('to', i));
  }
  if (coordination === undefined && (mirror.from === name || isCopiedTo(mirror, name))) {
    place.addKey('needs the coordination service', 'add `coordination: {}`');
  }
  const other = earlier.find((it) => overlap(it, mirror));
  if (other !== undefined) {
    place.addKey(`overlaps with mirror ${other.id}`, 'each node or key can be in one mirror');
  }
}

function overlap(a: MirrorConfig, b: MirrorConfig): boolean {
  const first = partOf(a);
  const second = partOf(b);
  return first.root === second.root || isInPart(first.root, second) || isInPart(second.root, first);
}
