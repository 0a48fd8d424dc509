import { sortedBy } from '../../base/order.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  madeNames,
  namedKeys,
  type ServiceKey,
  serviceKeys,
} from '../../model/config-file/feature-config.ts';
import { isRecord } from '../../model/config-file/fields.ts';
import type { Plain } from '../../model/config-file/plain.ts';
import { ruleText } from '../../model/config-file/rules/write-rules.ts';
import { configSections } from '../../model/config-file/write-config.ts';
import { shellWord } from '../../model/text/shell-words.ts';
import { commandTable } from '../command-table.ts';

/**
 * The commands that create a configuration in an empty cluster with the same name and nodes. The configuration is valid
 * after each of them, so parts come before the parts that refer to them. Options come last, because some need a fence
 * device.
 */
export function commandLines(config: ClusterConfig): readonly string[] {
  const sections = configSections(config);
  const made = madeNames(config);
  const part = (name: string): Plain => mapOf(sections[name]);
  const { devices, levels, ...fencing } = part('fencing');
  return [
    ...entries(part('nodes'))
      .filter(([, body]) => Object.keys(body).length > 0)
      .map(([name, body]) => ['node', 'set', name, ...pairs(body)]),
    ...defaultsLines(part('defaults')),
    ...entries(part('templates')).map(([name, { agent, ...body }]) => [
      ...['template', 'create', name, String(agent)],
      ...pairs(early(body)),
    ]),
    ...entries(part('resources')).flatMap(resourceLines),
    ...entries(part('groups')).flatMap(([name, { members, ...body }]) => [
      ['group', 'create', name, ...listOf(members)],
      ...settingLines(name, body),
    ]),
    ...entries(part('clones')).map(([name, { of, ...body }]) => [
      ...['clone', 'create', String(of), `--name=${name}`],
      ...pairs(early(body)),
    ]),
    ...Object.entries(part('tags')).map(([name, list]) => ['tag', 'add', name, ...listOf(list)]),
    ...config.rules
      .filter(({ id }) => !made.has(id))
      .map((rule) => ['rule', 'add', ruleText(rule)]),
    ...withCommands.flatMap(({ key, each }) =>
      entries(part(key)).map(([name, body]) => [each, 'create', name, ...listPairs(body)]),
    ),
    ...entries(mapOf(devices)).flatMap(deviceLines),
    ...Object.entries(mapOf(levels)).map(([node, list]) => [
      ...['fence', 'levels', node],
      ...levelsOf(list),
    ]),
    ...['templates', 'resources', 'groups', 'clones'].flatMap((name) =>
      entries(part(name)).flatMap(([id, body]) => lateLines(name, id, body)),
    ),
    ...optionLines({
      ...part('options'),
      ...prefixed('fencing', fencing),
      ...Object.assign({}, ...serviceKeys.map((key) => serviceOptions(key, config, part(key.key)))),
    }),
  ]
    .map((words) => ['holdfast', ...words].map(quoted).join(' '))
    .concat(
      withoutCommands.flatMap(({ key, each }) =>
        Object.keys(part(key)).map((name) => `# ${each} ${name}: holdfast config show`),
      ),
    );
}

const withCommands = namedKeys.filter(({ each }) => commandTable.has(`${each} create`));

/** Parts of the file that no command creates: a comment says where to find them. */
const withoutCommands = sortedBy(
  [{ key: 'bundles', each: 'bundle' }, ...namedKeys.filter((key) => !withCommands.includes(key))],
  ({ key }) => key,
);

/** With its defaults alone the service is there as soon as one of them is set. */
function serviceOptions(
  { key, mainSetting }: ServiceKey,
  config: ClusterConfig,
  body: Plain,
): Plain {
  const isPlain = config[key] !== undefined && Object.keys(body).length === 0;
  return prefixed(key, isPlain ? { [mainSetting]: mapOf(config[key])[mainSetting] } : body);
}

type Words = readonly string[];

function resourceLines([name, body]: readonly [string, Plain]): readonly Words[] {
  const { agent, template, with: parameters, stopped, ...more } = body;
  const from = template === undefined ? String(agent) : `@${template}`;
  const isStopped = stopped === true ? ['--stopped'] : [];
  const rest = { ...more, ...(stopped === false ? { stopped } : {}) };
  return [
    ['resource', 'create', name, from, ...pairs(mapOf(parameters)), ...isStopped],
    ...settingLines(name, rest),
  ];
}

function settingLines(name: string, body: Plain): readonly Words[] {
  const words = pairs(early(body));
  return words.length === 0 ? [] : [['resource', 'set', name, ...words]];
}

/** `keep` needs a fence device, `demote` a clone: both come after the resources. */
function early({ 'on-lease-lost': _, ...body }: Plain): Plain {
  return body;
}

function lateLines(section: string, name: string, body: Plain): readonly Words[] {
  const value = body['on-lease-lost'];
  if (value === undefined) return [];
  const noun = section === 'templates' ? 'template' : 'resource';
  return [[noun, 'set', name, ...pairs({ 'on-lease-lost': value })]];
}

function deviceLines([name, body]: readonly [string, Plain]): readonly Words[] {
  const { agent, nodes, with: parameters, secrets, ...more } = body;
  const named = isRecord(nodes) ? pairs(nodes) : listOf(nodes);
  return [
    [
      ...['fence', 'create', name, String(agent), ...pairs(mapOf(parameters))],
      `--nodes=${named.join(',')}`,
      ...pairs(mapOf(secrets)).map((pair) => `--secret=${pair}`),
    ],
    ...(Object.keys(more).length === 0 ? [] : [['fence', 'set', name, ...pairs(more)]]),
  ];
}

/** `KEY=VALUE` for the commands of features: lists need no brackets, unless there is a comma in them. */
function listPairs(body: Plain): readonly string[] {
  return Object.entries(body).flatMap(([key, value]) => {
    const list = listOf(value);
    const isPlain = list.length > 0 && !/[,[]/.test(list.join(''));
    return isPlain ? [`${key}=${list.join(',')}`] : pairs({ [key]: value });
  });
}

/** The defaults are last in the file; they are found at any place. */
function defaultsLines(defaults: Plain): readonly Words[] {
  return ['resources', 'operations'].flatMap((section) => {
    const held = defaults[section];
    const items = held === undefined ? [] : [held].flat().map(mapOf);
    return items
      .toReversed()
      .map(({ when, ...body }) => [
        'defaults',
        ...pairs(section === 'operations' ? prefixed('operations', body) : body),
        ...(when === undefined ? [] : [`--when=${when}`]),
      ]);
  });
}

function optionLines(options: Plain): readonly Words[] {
  return Object.keys(options).length === 0 ? [] : [['set', ...pairs(options)]];
}

function levelsOf(levels: unknown): readonly string[] {
  return [levels].flat().map((level) => [level].flat().join(','));
}

function prefixed(head: string, body: Plain): Plain {
  return Object.fromEntries(Object.entries(body).map(([key, value]) => [`${head}.${key}`, value]));
}

/** `KEY=VALUE`: maps by their keys, lists as YAML has them on one line. */
function pairs(body: Plain): readonly string[] {
  return Object.entries(body).flatMap(([key, value]): readonly string[] => {
    if (isRecord(value)) return pairs(prefixed(key, value));
    // `KEY=` would remove a key within a map, so an empty text is quoted.
    if (value === '' && key.includes('.')) return [`${key}=""`];
    return [`${key}=${Array.isArray(value) ? JSON.stringify(value) : value}`];
  });
}

function entries(section: Plain): readonly (readonly [string, Plain])[] {
  return Object.entries(section).map(([name, body]) => [name, mapOf(body)]);
}

function mapOf(value: unknown): Plain {
  return isRecord(value) ? value : {};
}

function listOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

/** A word as a shell takes it. */
export function quoted(word: string): string {
  return shellWord(word);
}
