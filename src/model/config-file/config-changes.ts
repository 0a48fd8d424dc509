import { canonicalJson } from '../../base/canonical-json.ts';
import type { ClusterConfig, Rule } from '../config.ts';
import { allRules } from '../rules/rule-names.ts';
import { madeNames, serviceKeys } from './feature-config.ts';
import { isRecord } from './fields.ts';
import { namedSections } from './named-parts/things.ts';
import type { Plain } from './plain.ts';
import { configSections } from './write-config.ts';

export interface ConfigPart {
  /** The word for it, such as `resource`, `fence device`, `option` or `task`. */
  readonly kind: string;
  readonly name: string;
}

export interface ConfigChanges {
  readonly added: readonly ConfigPart[];
  readonly changed: readonly ConfigPart[];
  readonly removed: readonly ConfigPart[];
}

/** Compares the meaning of two configurations, without comments and the order of the text. */
export function configChanges(before: ClusterConfig, after: ClusterConfig): ConfigChanges {
  const old = partsOf(before);
  const fresh = partsOf(after);
  const changes = { added: [], changed: [], removed: [] } as {
    readonly [Key in keyof ConfigChanges]: ConfigPart[];
  };
  for (const [key, { part, meaning }] of fresh) {
    const former = old.get(key);
    if (former?.meaning === meaning) continue;
    changes[former === undefined && !isSetting(part) ? 'added' : 'changed'].push(part);
  }
  for (const [key, { part }] of old) {
    if (!fresh.has(key)) changes[isSetting(part) ? 'changed' : 'removed'].push(part);
  }
  return changes;
}

/** Settings have defaults: one that is no longer written has changed, and is not gone. */
function isSetting({ kind }: ConfigPart): boolean {
  return kind === 'node settings' || kind === 'option' || kind === 'defaults';
}

type Parts = ReadonlyMap<string, { readonly part: ConfigPart; readonly meaning: string }>;

function partsOf(config: ClusterConfig): Parts {
  const sections = configSections(config);
  const made = madeNames(config);
  const { devices, ...fencing } = recordAt(sections, 'fencing');
  const entries = namedSections.flatMap(([section, kind]) =>
    named(kind, recordAt(sections, section)),
  );
  const found: readonly (readonly [ConfigPart, unknown])[] = [
    ...entries.filter(([{ kind }]) => kind !== 'service'),
    ...allRules(config)
      .filter(({ id }) => !made.has(id))
      .map((rule: Rule) => [{ kind: 'rule', name: rule.id }, rule] as const),
    ...named('part', recordAt(sections, 'parts')),
    ...named('fence device', isRecord(devices) ? devices : {}),
    ...named('node settings', recordAt(sections, 'nodes')),
    ...named('option', recordAt(sections, 'options')),
    ...named('option', fencing, 'fencing.'),
    ...named('defaults', recordAt(sections, 'defaults')),
    ...serviceKeys.flatMap(({ key }) =>
      config[key] === undefined ? [] : named('service', { [key]: config[key] }),
    ),
  ];
  // A service for clients may have the name of a service of the whole cluster, such as `discovery`.
  const services = entries.filter(([{ kind }]) => kind === 'service');
  return new Map([...keyed(found), ...keyed(services, 'services ')]);
}

function keyed(found: readonly (readonly [ConfigPart, unknown])[], prefix = ''): Parts {
  return new Map(
    found.map(([part, value]) => [
      `${prefix}${part.kind} ${part.name}`,
      { part, meaning: canonicalJson(value) },
    ]),
  );
}

function named(
  kind: string,
  section: Readonly<Record<string, unknown>>,
  prefix = '',
): readonly (readonly [ConfigPart, unknown])[] {
  return Object.entries(section).map(([name, value]) => [{ kind, name: prefix + name }, value]);
}

function recordAt(sections: Plain, section: string): Readonly<Record<string, unknown>> {
  const value = sections[section];
  return isRecord(value) ? value : {};
}
