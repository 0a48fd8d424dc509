/* The single keys of resources, alerts and the other things with a name, for `apply` to keep. */

import { shortKeys, shortPath } from '../edits/edit-parts.ts';
import { isRecord } from '../fields.ts';
import { type FilePart, type KeptSetting, longForm, mapAt, settingId } from '../kept-settings.ts';
import { namedSections } from '../named-parts/things.ts';
import { metaShape } from '../resource-schema.ts';

/** These say what a thing is, or have their own rules as temporary settings. */
const otherKeys: readonly string[] = [
  ...['agent', 'template', 'members', 'of'],
  ...['stopped', 'managed', 'maintenance'],
];

/** The word of the command `NOUN set` for each section that has one. */
const nouns: Readonly<Record<string, string>> = {
  resources: 'resource',
  groups: 'resource',
  clones: 'resource',
  bundles: 'resource',
  templates: 'template',
  alerts: 'alert',
};

export function thingSettings(file: FilePart): readonly KeptSetting[] {
  return namedSections.flatMap(([section]) =>
    Object.entries(mapAt(file, section)).flatMap(([name, body]) =>
      isRecord(body) ? settingsOfThing(section, name, body) : [],
    ),
  );
}

/** Each key of a map such as `with` or `health` is a setting of its own. */
export function settingsOfThing(
  section: string,
  name: string,
  body: FilePart,
): readonly KeptSetting[] {
  const thing = [section, name];
  const noun = nouns[section];
  const leaves = Object.entries(longForm(body))
    .filter(([key]) => !otherKeys.includes(key))
    .flatMap(([key, value]): readonly (readonly [readonly string[], unknown])[] =>
      isRecord(value) && Object.keys(value).length > 0
        ? Object.entries(value).map(([inner, item]) => [[key, inner], item])
        : [[[key], value]],
    );
  return leaves.map(([path, value]) => {
    const [head = ''] = path;
    const key = shortPath(path).join('.');
    const isOfResource = noun !== undefined && noun !== 'alert' && Object.hasOwn(metaShape, head);
    // Parameters, checks and commands may contain passwords.
    const isShown = isOfResource && (path.length === 1 || head === 'replicate');
    const isDetail = shortKeys.has(head) && key !== head;
    return {
      id: settingId([...thing, ...path]),
      text: `${name} has ${key}${isShown ? `: ${value}` : ''}`,
      end: noun === undefined ? 'holdfast config edit' : `holdfast ${noun} set ${name} ${key}=`,
      isTemporary: false,
      isOfDefinition: !isOfResource,
      written: {
        kind: 'keys',
        place: [...thing, ...path.slice(0, -1)],
        values: { [path.at(-1) ?? '']: value },
        needs: [isDetail ? [...thing, head] : thing],
        thing: { agent: head === 'with' ? body.agent : undefined },
      },
    };
  });
}
