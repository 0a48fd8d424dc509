import { optionsByPath } from '../model/config-file/option-paths.ts';
import { cloneSettings } from '../model/settings/copies.ts';
import { fenceDeviceSettings } from '../model/settings/fencing.ts';
import { nodeSettings } from '../model/settings/nodes.ts';
import { monitorSettings, operationSettings } from '../model/settings/operations.ts';
import { resourceSettings } from '../model/settings/resources.ts';
import { byKey, meaningOf, type Setting } from '../model/settings/setting.ts';
import { commandFeatures } from './feature-commands.ts';

/** A key that a command takes as `KEY=VALUE`. */
export interface CommandSetting {
  readonly key: string;
  readonly meaning: string;
  /** Absent: any value. */
  readonly values?: readonly string[];
}

const primitive = [
  ...['start', 'stop', 'promote', 'demote', 'migrate'].flatMap((word) => [
    ...byKey(operationSettings, `${word}.`),
  ]),
  ...byKey(monitorSettings, 'monitor.'),
  ...byKey(resourceSettings),
];
const clone = [...byKey(cloneSettings), ...byKey(resourceSettings)];

const tables: Readonly<Record<string, Iterable<readonly [string, Setting]>>> = {
  set: optionsByPath,
  defaults: [...byKey(resourceSettings), ...byKey(operationSettings, 'operations.')],
  'resource set': [...primitive, ...byKey(cloneSettings)],
  'template create': primitive,
  'template set': primitive,
  'clone create': clone,
  'node set': byKey(nodeSettings),
  'fence set': byKey(fenceDeviceSettings),
  ...Object.fromEntries(
    commandFeatures
      .flatMap(({ settings = {} }) => Object.entries(settings))
      .map(([command, settings]) => [command, byKey(settings)]),
  ),
};

/** The declared settings that a command changes; empty: none. */
export function commandSettings(command: string): readonly CommandSetting[] {
  return [...(tables[command] ?? [])].map(([key, setting]) => {
    const values = valuesOf(setting);
    const meaning = meaningOf(setting).replaceAll('`', '');
    return { key, meaning, ...(values === undefined ? {} : { values }) };
  });
}

function valuesOf(setting: Setting): readonly string[] | undefined {
  if ('choice' in setting) return setting.choice;
  return 'type' in setting && setting.type === 'flag' ? ['true', 'false'] : undefined;
}
