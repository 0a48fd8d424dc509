import { quoted } from '../text/shell-words.ts';
import { serviceKeys } from './feature-config.ts';
import { isRecord } from './fields.ts';
import { settingsOfThing, thingSettings } from './kept/thing-settings.ts';
import {
  type DefaultsSection,
  defaultsIn,
  type FilePart,
  hasPlace,
  type KeptSetting,
  type Keys,
  mapAt,
  settingId,
} from './kept-settings.ts';
import { optionPlace, optionsByPath } from './option-paths.ts';
import { temporarySettings } from './temporary-settings.ts';

/** Keys of a group or clone that decide whether, and when, another node takes its members over. */
const takeoverKeys: readonly string[] = [
  'overlap',
  'on-lease-lost',
  'needs',
  'accept-split-brain',
  'data',
];

/** Options that are temporary settings. */
const otherOptions = /^(?:maintenance|stop-all$)/;

/** The settings of a file that are not temporary. Any of them may decide which failures a service survives. */
export function survivalSettings(file: FilePart): readonly KeptSetting[] {
  const temporary = new Set(temporarySettings(file, 0).flatMap(idsOfKeys));
  return [
    ...Object.keys(mapAt(file, 'nodes')).flatMap((node) => ofNode(file, node)),
    ...Object.keys(mapAt(file, 'fencing', 'devices')).flatMap((name) => ofDevice(file, name)),
    ...Object.keys(mapAt(file, 'fencing', 'levels')).map((node) => ofLevels(file, node)),
    ...ofOptions(file),
    ...thingSettings(file).filter((it) => !idsOfKeys(it).some((id) => temporary.has(id))),
    ...(['resources', 'operations'] as const).flatMap((section) =>
      defaultsIn(file, section).flatMap((entry) => ofDefaults(section, entry)),
    ),
  ];
}

/** The keys of a resource, node or other thing in which a setting is written. */
function idsOfKeys({ written }: KeptSetting): readonly string[] {
  if (written.kind !== 'keys') return [];
  return Object.keys(written.values).map((key) => settingId([...written.place, key].slice(0, 3)));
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
  const isInherited =
    written.place.length === 2 && takeoverKeys.some((key) => Object.hasOwn(written.values, key));
  if ((section !== 'groups' && section !== 'clones') || !isInherited) return [kept];
  const { members, of } = mapAt(present, section, name);
  return [members ?? of ?? []].flat().flatMap((member) => {
    const part = String(member);
    const inner = hasPlace(present, ['groups', part]) ? 'groups' : 'resources';
    const own = mapAt(present, inner, part);
    if (Object.keys(written.values).some((key) => Object.hasOwn(own, key))) return [];
    return settingsOfThing(inner, part, written.values).flatMap((it) =>
      passedDown(it, present, file),
    );
  });
}

function ofNode(file: FilePart, node: string): readonly KeptSetting[] {
  const { role } = mapAt(file, 'nodes', node);
  const { site, ...attributes } = mapAt(file, 'nodes', node, 'attributes');
  const { probes } = mapAt(file, 'nodes', node);
  const others = [
    ...Object.entries(attributes).map(([key, value]) => [['attributes', key], value] as const),
    ...Object.entries(mapAt(file, 'nodes', node, 'capacity')).map(
      ([key, value]) => [['capacity', key], value] as const,
    ),
    ...(probes === undefined ? [] : [[['probes'], probes] as const]),
  ];
  const roleKey = keyAt(['nodes', node, 'role'], role);
  const siteKey = keyAt(['nodes', node, 'attributes', 'site'], site);
  return [
    ...(role === undefined
      ? []
      : [setting(`${node} has the role ${role}`, `node role ${node} auto`, roleKey)]),
    ...(site === undefined
      ? []
      : [setting(`${node} is on site ${site}`, `node attribute ${node} site --delete`, siteKey)]),
    ...others.map(([path, value]) =>
      setting(
        `${node} has ${path.join('.')}: ${value}`,
        `node set ${node} ${path.join('.')}=`,
        keyAt(['nodes', node, ...path], value),
      ),
    ),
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
    const service = serviceKeys.find((it) => it.key === path[0]);
    const needs = path[0] === 'fencing' ? [['fencing', 'devices']] : service ? [[service.key]] : [];
    const text = `option ${key} is ${isRecord(value) ? 'set' : value}`;
    return [setting(text, `set ${key}=`, keyAt(path, value, needs))];
  });
}

function ofDefaults(section: DefaultsSection, entry: FilePart): readonly KeptSetting[] {
  const when = typeof entry.when === 'string' ? entry.when : undefined;
  const [where, flag] =
    when === undefined ? ['', ''] : [` where ${when}`, ` --when=${quoted(when)}`];
  const head = section === 'operations' ? 'operations.' : '';
  return Object.keys(entry)
    .filter((key) => key !== 'when')
    .map((key) => ({
      id: settingId(['defaults', ...(when === undefined ? [] : [when]), `${head}${key}`]),
      text: `${section} have ${key}${isRecord(entry[key]) ? '' : `: ${entry[key]}`} by default${where}`,
      end: `holdfast defaults ${head}${key}=${flag}`,
      isTemporary: false,
      written: { kind: 'default', section, when, values: { [key]: entry[key] } },
    }));
}

function keyAt(path: readonly string[], value: unknown, needs: Keys['needs'] = []): Keys {
  return { kind: 'keys', place: path.slice(0, -1), values: { [path.at(-1) ?? '']: value }, needs };
}

function setting(text: string, end: string, written: Keys): KeptSetting {
  const id = settingId([...written.place, ...Object.keys(written.values)]);
  return { id, text, end: `holdfast ${end}`, isTemporary: false, written };
}
