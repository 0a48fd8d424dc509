import { resourceSections } from './edits/edit-config.ts';
import { isRecord } from './fields.ts';
import {
  type FilePart,
  hasPlace,
  type KeptSetting,
  type Keys,
  mapAt,
  resourceDefaults,
} from './kept-settings.ts';
import { optionPlace, optionsByPath } from './option-paths.ts';

/** Keys of a resource that decide whether, and when, another node takes it over. */
const takeoverKeys: readonly string[] = [
  'overlap',
  'warm-standby',
  'on-lease-lost',
  'needs',
  'accept-split-brain',
  'data',
];

/** Options that are temporary settings, or that belong to a service which the file may remove. */
const otherOptions = /^(?:maintenance|stop-all$|coordination\.|discovery\.)/;

/** The settings of a file that decide which failures the cluster survives. */
export function survivalSettings(file: FilePart): readonly KeptSetting[] {
  return [
    ...Object.keys(mapAt(file, 'nodes')).flatMap((node) => ofNode(file, node)),
    ...Object.keys(mapAt(file, 'fencing', 'devices')).flatMap((name) => ofDevice(file, name)),
    ...Object.keys(mapAt(file, 'fencing', 'levels')).map((node) => ofLevels(file, node)),
    ...ofOptions(file),
    ...[...resourceSections, 'templates'].flatMap((section) =>
      Object.entries(mapAt(file, section)).flatMap(([name, body]) =>
        isRecord(body) ? ofResource(section, name, body) : [],
      ),
    ),
    ...resourceDefaults(file).flatMap(ofDefaults),
  ];
}

/** The role of a member that can have no other one. */
export function sharedWitnessRole(node: string): KeptSetting {
  const written = keyAt(['nodes', node, 'role'], 'witness');
  return setting(`${node} is a shared witness`, `node remove ${node} --leave`, written);
}

/**
 * A setting of a group or clone that `file` does not have, as settings of its members that `file` has: they had it by
 * inheritance. `present`: the file in which it is written. Any other setting stays as it is.
 */
export function passedDown(
  kept: KeptSetting,
  present: FilePart,
  file: FilePart,
): readonly KeptSetting[] {
  const { written } = kept;
  if (kept.isTemporary || written.kind !== 'keys' || hasPlace(file, written.place)) return [kept];
  const [section = '', name = ''] = written.place;
  const isInherited = !Object.hasOwn(written.values, 'warm-standby');
  if ((section !== 'groups' && section !== 'clones') || !isInherited) return [kept];
  const { members, of } = mapAt(present, section, name);
  return [members ?? of ?? []].flat().flatMap((member) => {
    const part = String(member);
    const inner = hasPlace(present, ['groups', part]) ? 'groups' : 'resources';
    const own = mapAt(present, inner, part);
    if (Object.keys(written.values).some((key) => Object.hasOwn(own, key))) return [];
    return ofResource(inner, part, written.values).flatMap((it) => passedDown(it, present, file));
  });
}

function ofNode(file: FilePart, node: string): readonly KeptSetting[] {
  const { role } = mapAt(file, 'nodes', node);
  const { site } = mapAt(file, 'nodes', node, 'attributes');
  const roleKey = keyAt(['nodes', node, 'role'], role);
  const siteKey = keyAt(['nodes', node, 'attributes', 'site'], site);
  return [
    ...(role === undefined
      ? []
      : [setting(`${node} has the role ${role}`, `node role ${node} auto`, roleKey)]),
    ...(site === undefined
      ? []
      : [setting(`${node} is on site ${site}`, `node attribute ${node} site --delete`, siteKey)]),
  ];
}

/** The device as a whole, and each of its keys, for a file that has the device. Values may be secrets: none is shown. */
function ofDevice(file: FilePart, name: string): readonly KeptSetting[] {
  const place = ['fencing', 'devices', name];
  const body = mapAt(file, ...place);
  const keys = Object.entries(body).flatMap(([key, value]): readonly [string[], unknown][] =>
    (key === 'with' || key === 'secrets') && isRecord(value)
      ? Object.entries(value).map(([inner, item]) => [[key, inner], item])
      : [[[key], value]],
  );
  const whole = { ...keyAt(place, body), isWhole: true } as const;
  return [
    setting(`fence device ${name}`, `fence delete ${name}`, whole),
    ...keys.map(([path, value]) =>
      setting(
        `${path.join('.')} of fence device ${name}`,
        `fence set ${name} ${path.join('.')}=`,
        keyAt([...place, ...path], value, [place]),
      ),
    ),
  ];
}

function ofLevels(file: FilePart, node: string): KeptSetting {
  const levels = mapAt(file, 'fencing', 'levels')[node];
  const devices = [levels].flat(2).map((name) => ['fencing', 'devices', String(name)]);
  const written = keyAt(['fencing', 'levels', node], levels, devices);
  return setting(`the order of the fence devices of ${node}`, `fence levels ${node}`, written);
}

function ofOptions(file: FilePart): readonly KeptSetting[] {
  return [...optionsByPath.keys()].flatMap((key) => {
    const path = optionPlace(key);
    if (otherOptions.test(key) || !hasPlace(file, path)) return [];
    const value = mapAt(file, ...path.slice(0, -1))[path.at(-1) ?? ''];
    const needs = path[0] === 'fencing' ? [['fencing', 'devices']] : [];
    return [setting(`option ${key} is ${value}`, `set ${key}=`, keyAt(path, value, needs))];
  });
}

function ofResource(section: string, name: string, body: FilePart): readonly KeptSetting[] {
  const noun = section === 'templates' ? 'template' : 'resource';
  return takeoverKeys
    .filter((key) => body[key] !== undefined)
    .map((key) =>
      setting(
        `${name} has ${key}: ${body[key]}`,
        `${noun} set ${name} ${key}=`,
        keyAt([section, name, key], body[key], [[section, name]]),
      ),
    );
}

function ofDefaults(entry: FilePart): readonly KeptSetting[] {
  const when = typeof entry.when === 'string' ? entry.when : undefined;
  const [where, flag] =
    when === undefined
      ? ['', '']
      : [` where ${when}`, ` --when='${when.replaceAll("'", `'\\''`)}'`];
  return takeoverKeys
    .filter((key) => entry[key] !== undefined)
    .map((key) => ({
      id: idOf(['defaults', ...(when === undefined ? [] : [when]), key]),
      text: `resources have ${key}: ${entry[key]} by default${where}`,
      end: `holdfast defaults ${key}=${flag}`,
      isTemporary: false,
      written: { kind: 'default', when, values: { [key]: entry[key] } },
    }));
}

function keyAt(path: readonly string[], value: unknown, needs: Keys['needs'] = []): Keys {
  return { kind: 'keys', place: path.slice(0, -1), values: { [path.at(-1) ?? '']: value }, needs };
}

function setting(text: string, end: string, written: Keys): KeptSetting {
  const id = idOf([...written.place, ...Object.keys(written.values)]);
  return { id, text, end: `holdfast ${end}`, isTemporary: false, written };
}

function idOf(path: readonly string[]): string {
  return path.join('.').replaceAll(/[\s,]+/g, '_');
}
