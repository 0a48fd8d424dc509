import { Document, isMap, isScalar, parseDocument, visit, type YAMLMap } from 'yaml';
import { canonicalJson } from '../../base/canonical-json.ts';
import { type ClusterConfig, type DefaultsConfig, defaultOptions } from '../config.ts';
import {
  type FenceDevice,
  type FencingConfig,
  noFencing,
  usualTimeoutMs,
} from '../fencing/fencing.ts';
import { conditionText } from '../rules/condition-text.ts';
import { allRules } from '../rules/rule-names.ts';
import { clusterSettings } from '../settings/cluster.ts';
import { fenceDeviceSettings, fencingSettings } from '../settings/fencing.ts';
import { nodeSettings } from '../settings/nodes.ts';
import { operationSettings } from '../settings/operations.ts';
import { usualValues } from '../settings/setting.ts';
import { omissible } from '../written.ts';
import { settingsBody } from './declared-settings.ts';
import { tightLists } from './edits/edit-text.ts';
import {
  featureConfigs,
  madeNames,
  type ServiceKey,
  serviceKeys,
  writtenResources,
} from './feature-config.ts';
import { isRecord } from './fields.ts';
import { type Plain, some } from './plain.ts';
import { ruleBody } from './rules/write-rules.ts';
import { twoNodeDefaults } from './two-node-defaults.ts';
import { usualPlacement } from './usual-placement.ts';
import { metaBody, resourceSections } from './write-resources.ts';

/** The text of a configuration, without what is a default: reading it gives the same again. */
export function writeConfig(config: ClusterConfig): string {
  const sections = configSections(config);
  const document = new Document(
    { cluster: config.name, ...sections },
    // What is equal is written out each time: aliases are not understood here.
    { aliasDuplicateObjects: false },
  );
  // Leaves of maps and lists of names on one line each, as people write them.
  visit(document, {
    Seq: (_, list) => {
      if (list.items.every(isScalar)) list.flow = true;
    },
    Map: (_, map) => {
      const isLeaf = map.items.every(({ value }) => isScalar(value));
      if (map.items.length <= 3 && isLeaf && fitsLine(map)) map.flow = true;
    },
    Pair: (_, { key, value }) => {
      const isMeant = isMap(value) && isScalar(key) && flowKeys.has(String(key.value));
      if (isMeant && fitsLine(value)) value.flow = true;
    },
  });
  if (isMap(document.contents)) document.contents.flow = false;
  return documentText(document);
}

/** The text of a document, without spaces inside the brackets of lists unless that would change a value. */
export function documentText(document: Document): string {
  const text = document.toString({ lineWidth: 0 });
  const tight = tightLists(text);
  if (tight === text) return text;
  // The check of the keys takes a time that grows with the square of their number.
  const read = parseDocument(tight, { uniqueKeys: false });
  return canonicalJson(read.toJS()) === canonicalJson(document.toJS()) ? tight : text;
}

/** Whether a map can be read in one line: without line ends in its values, and not too long. */
function fitsLine(map: YAMLMap): boolean {
  const text = JSON.stringify(map.toJSON());
  return text.length <= 160 && !text.includes('\\n');
}

const flowKeys = new Set([
  'with',
  'attributes',
  'links',
  'order',
  'together',
  'apart',
  'prefer',
  'avoid',
]);

/** The sections of the file, without what is a default. */
export function configSections(config: ClusterConfig): Plain {
  const made = madeNames(config);
  const rules = allRules(config).filter(({ id }) => !made.has(id));
  const usualNode = usualValues(nodeSettings);
  const nodesBody = Object.fromEntries(
    Object.entries(config.nodes).map(([name, node]) => [
      name,
      settingsBody(nodeSettings, node, usualNode),
    ]),
  );
  return {
    ...some('options', settingsBody(clusterSettings, config.options, usualOptions(config))),
    ...some('nodes', nodesBody),
    ...some('defaults', defaultsBody(config.defaults)),
    ...resourceSections({
      ...config,
      resources: writtenResources(config).filter(({ id }) => !made.has(id)),
    }),
    ...(rules.length === 0 ? {} : { rules: rules.map(ruleBody) }),
    ...some('fencing', fencingBody(config.fencing)),
    ...Object.assign({}, ...featureConfigs.map((feature) => feature.write?.(config))),
    ...some('parts', config.parts ?? {}),
  };
}

/** What each option is if the file does not have it. */
function usualOptions(config: ClusterConfig): Partial<ClusterConfig['options']> {
  const { twoNode } = config.options;
  const usual = {
    ...defaultOptions,
    placement: usualPlacement(config),
    ...twoNodeDefaults({ twoNode }, config),
    twoNode: twoNodeDefaults({}, config).twoNode,
  };
  return omissible(usual, config.options);
}

/** An option of the cluster as it is written. */
export interface OptionValue {
  /** The option's path: `detect.min`. */
  readonly key: string;
  readonly value: string;
  readonly isDefault: boolean;
}

/** Every option with the value that holds; those of fencing where there are devices. */
export function optionValues(config: ClusterConfig): readonly OptionValue[] {
  const usualServices = (key: ServiceKey) => config[key.key] && usualValues(key.settings);
  const usual = new Map(textsOf(usualOptions(config), noFencing, usualServices));
  return textsOf(config.options, config.fencing, ({ key }) => config[key]).map(([key, value]) => ({
    key,
    value,
    isDefault: usual.get(key) === value,
  }));
}

function textsOf(
  options: Partial<ClusterConfig['options']>,
  fencing: ClusterConfig['fencing'],
  valuesOf: (service: ServiceKey) => unknown,
): readonly (readonly [key: string, value: string])[] {
  return [
    ...flat(settingsBody(clusterSettings, options), ''),
    ...flat(settingsBody(fencingSettings, fencing ?? {}), 'fencing.'),
    ...serviceKeys.flatMap((service) =>
      flat(settingsBody(service.settings, Object(valuesOf(service))), `${service.key}.`),
    ),
  ];
}

function flat(body: Plain, prefix: string): readonly (readonly [key: string, value: string])[] {
  return Object.entries(body).flatMap(([key, value]) =>
    isRecord(value) ? flat(value, `${prefix}${key}.`) : [[`${prefix}${key}`, String(value)]],
  );
}

function defaultsBody(defaults: DefaultsConfig | undefined): Plain {
  const { resources, operations } = defaultsItems(defaults);
  return { ...listBody('resources', resources), ...listBody('operations', operations) };
}

function defaultsItems(
  defaults: DefaultsConfig | undefined,
): Readonly<Record<'resources' | 'operations', readonly Plain[]>> {
  const resources = (defaults?.resources ?? []).map(({ when, meta }) => ({
    ...(when === undefined ? {} : { when: conditionText(when) }),
    ...metaBody(meta),
  }));
  const operations = (defaults?.operations ?? []).map(({ when, ...operation }) => ({
    ...(when === undefined ? {} : { when: conditionText(when) }),
    ...settingsBody(operationSettings, operation),
  }));
  return { resources, operations };
}

/** A default as it is written. */
export interface DefaultValue extends Pick<OptionValue, 'key' | 'value'> {
  /** Where it holds; undefined: everywhere. */
  readonly when: string | undefined;
}

/** Every default that was set, in the order in which they count. */
export function defaultValues(defaults: DefaultsConfig): readonly DefaultValue[] {
  const { resources, operations } = defaultsItems(defaults);
  const valuesOf = (items: readonly Plain[], prefix: string): readonly DefaultValue[] =>
    items.flatMap(({ when, ...body }) =>
      flat(body, prefix).map(([key, value]) => ({
        key,
        value,
        when: when === undefined ? undefined : String(when),
      })),
    );
  return [...valuesOf(resources, ''), ...valuesOf(operations, 'operations.')];
}

/** One map for all is written without a list. */
function listBody(key: string, items: readonly Plain[]): Plain {
  const [first, second] = items;
  if (first === undefined) return {};
  const isForAll = second === undefined && first.when === undefined;
  return { [key]: isForAll ? first : items };
}

/** `fencing:` without default values. */
function fencingBody(fencing: FencingConfig | undefined): Plain {
  if (fencing === undefined) return {};
  const devices = fencing.devices.map((device) => [device.id, deviceBody(device, fencing)]);
  const levels = Object.entries(fencing.levels).map(([node, list]) => [
    node,
    list.map((names) => (names.length === 1 ? names[0] : names)),
  ]);
  return {
    ...some('devices', Object.fromEntries(devices)),
    ...some('levels', Object.fromEntries(levels)),
    ...settingsBody(fencingSettings, fencing, usualValues(fencingSettings)),
  };
}

function deviceBody(device: FenceDevice, fencing: FencingConfig): Plain {
  const { agent, disks, asksNodes, targets, checkEveryMs, ...declared } = device;
  const isMap = targets.some(({ plug }) => plug !== undefined);
  const nodes = isMap
    ? Object.fromEntries(targets.map(({ node, plug }) => [node, plug]))
    : targets.map(({ node }) => node);
  const timeoutMs = usualTimeoutMs(device.id, fencing);
  const usual = { ...usualValues(fenceDeviceSettings), timeoutMs };
  return {
    ...(disks === undefined ? { agent } : { disk: disks }),
    nodes: asksNodes ? 'ask' : nodes,
    ...settingsBody(fenceDeviceSettings, declared, usual),
    ...(checkEveryMs === undefined
      ? { check: 'off' }
      : settingsBody(fenceDeviceSettings, { checkEveryMs }, usual)),
  };
}
