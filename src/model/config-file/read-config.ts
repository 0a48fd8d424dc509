import { type Document, isScalar, LineCounter, type Node, visit, type YAMLMap } from 'yaml';
import { canonicalJson } from '../../base/canonical-json.ts';
import { writesSharedData } from '../agents/shared-data.ts';
import type {
  ClusterConfig,
  DefaultsConfig,
  NodeConfig,
  OperationDefaults,
  ResourceConfig,
  ResourceDefaults,
} from '../config.ts';
import { isName, type ResourceId, resourceId } from '../ids.ts';
import { chainTo, settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import { nodeSettings } from '../settings/nodes.ts';
import { operationSettings } from '../settings/operations.ts';
import { complete } from '../settings/setting.ts';
import { parseShallow, tooDeepText } from '../text/yaml-depth.ts';
import { refuseFiles } from './checks/check-files.ts';
import { refuseHealth } from './checks/check-health.ts';
import { checkIndependent } from './checks/check-independent.ts';
import { checkLeaseLost, sectionOf } from './checks/check-lease-lost.ts';
import { checkWarmStandby } from './checks/check-warm-standby.ts';
import type { ConfigProblem } from './config-problem.ts';
import { readSettings, shapeOf } from './declared-settings.ts';
import { featureConfigs, featureKeys, writtenPath } from './feature-config.ts';
import { describe, readFields, readMap, reportUnknownKey } from './fields.ts';
import { Findings, inTextOrder, Place } from './findings.ts';
import { type ForeignFormat, foreignFormat } from './foreign-format.ts';
import { readPartName, readParts } from './named-parts/read-parts.ts';
import { checkFenceAgents } from './native-parameters.ts';
import { pastedBreaks, withoutBreaks } from './pasted-text.ts';
import type { Plain } from './plain.ts';
import { checkProtection, checkTwoNode, readFencing } from './read-fencing.ts';
import { readMeta } from './read-meta.ts';
import { type ConfigDefaults, readOptions } from './read-options.ts';
import { type ResourceNames, readResources } from './read-resources.ts';
import { defaultsKeys, metaShape, operationDefaultsShape, whenShape } from './resource-schema.ts';
import { defaultNames, readCondition } from './rules/read-condition.ts';
import { readRules } from './rules/read-rules.ts';
import { checkResource } from './rules/rule-parts.ts';
import { anything } from './shape-parts.ts';
import { shown } from './shown.ts';
import { nameWords, readNamed } from './texts.ts';

/** Longest text that is read, in UTF-16 units: the log and every member hold a copy of it. */
export const CONFIG_TEXT_MAX = 1_000_000;

export type ReadConfig =
  | {
      readonly kind: 'valid';
      readonly config: ClusterConfig;
      /** The file has only this part of a cluster's configuration; `config` is the part alone. */
      readonly part?: string;
    }
  | { readonly kind: 'invalid'; readonly problems: readonly ConfigProblem[] };

/**
 * The purpose of the configuration. A simulation of another cluster may place fence devices like resources, or have
 * none although they are needed.
 */
export type ConfigUse = 'cluster' | 'simulation';

/** Reads a configuration text and finds everything that is wrong with it in one run. */
export function readConfig(
  text: string,
  file?: string,
  use: ConfigUse = 'cluster',
  defaults: ConfigDefaults = 'present',
): ReadConfig {
  const foreign = foreignFormat(text);
  if (foreign !== undefined) {
    const hint = `holdfast import pacemaker ${file ?? 'FILE'} > cluster.yaml`;
    const place = { file, line: 1, column: 1, path: '' };
    return { kind: 'invalid', problems: [{ ...place, message: foreignWords[foreign], hint }] };
  }
  if (text.length > CONFIG_TEXT_MAX) {
    const message = `is longer than ${CONFIG_TEXT_MAX} characters`;
    const place = { file, line: 1, column: 1, path: '', hint: undefined };
    return { kind: 'invalid', problems: [{ ...place, message }] };
  }
  const lines = new LineCounter();
  const document = parseShallow(text, {
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
    uniqueKeys: false, // Its own check takes a time that grows with the square of the keys.
  });
  if (typeof document === 'number') {
    const { line, col: column } = lines.linePos(document);
    const problem = { file, line, column, path: '', message: tooDeepText, hint: undefined };
    return { kind: 'invalid', problems: [problem] };
  }
  const findings = new Findings(document, lines, file, writtenPath);
  // The parser misses the lines below a tab in the indentation: its other complaints follow from that.
  const tabs = document.errors.filter(({ code }) => code === 'TAB_AS_INDENT');
  const complaints = tabs.length > 0 ? tabs : [...document.errors, ...document.warnings];
  for (const { pos, code, message } of complaints) {
    findings.addAt(pos[0], [], yamlWords[code] ?? shownLine(message));
  }
  const isOdd = reportOddYaml(document, findings);
  const isFatal = isOdd || document.errors.length > 0;
  const config = isFatal ? undefined : readWhole(document, { use, defaults }, new Place(findings));
  if (config !== undefined && findings.empty) {
    const part = document.get('part');
    return typeof part === 'string' ? { kind: 'valid', config, part } : { kind: 'valid', config };
  }
  const problems = findings.list();
  const breaks = pastedBreaks(text);
  if (breaks.length === 0) return { kind: 'invalid', problems };
  // Most problems may follow from pasted characters. Those that remain without them are reported as well.
  const repaired = readConfig(withoutBreaks(text, breaks), file, use, defaults);
  const others = repaired.kind === 'invalid' ? repaired.problems : [];
  // In a comment or a quoted text they break nothing.
  if (canonicalJson(others) === canonicalJson(problems)) return { kind: 'invalid', problems };
  const causes = new Findings(document, lines, file);
  for (const { offset, message, hint } of breaks) causes.addAt(offset, [], message, hint);
  return { kind: 'invalid', problems: inTextOrder([...causes.list(), ...others]) };
}

const foreignWords: Readonly<Record<ForeignFormat, string>> = {
  cib: 'this is a Pacemaker configuration (XML)',
  crmsh: 'this is what `crm configure show` prints, a Pacemaker configuration',
  'crm-script': 'this is a script of crm commands, a Pacemaker configuration',
  pcs: 'this is what `pcs config` prints, a Pacemaker configuration',
  'pcs-script': 'this is a script of pcs commands, a Pacemaker configuration',
};

/** What YAML allows and no command could change afterwards. Returns whether there is any. */
function reportOddYaml(document: Document, findings: Findings): boolean {
  let isOdd = false;
  const report = (node: Node, message: string, hint: string): void => {
    findings.addAt(node.range?.[0] ?? 0, [], message, hint);
    isOdd = true;
  };
  visit(document, {
    Map: (_, map) => reportTwice(map, findings),
    Alias: (_, alias) =>
      report(
        alias,
        `'*${shown(alias.source)}' stands for something else, which is not understood here`,
        'write it out, or use a template or the defaults',
      ),
    Pair: (_, { key }) => {
      if (!isScalar(key) || typeof key.value === 'string') return;
      const source = shown(key.source ?? String(key.value));
      report(key, `${source} is no text, and names must be`, `write "${source}"`);
    },
  });
  return isOdd;
}

function reportTwice(map: YAMLMap, findings: Findings): void {
  const seen = new Set<unknown>();
  for (const { key } of map.items) {
    if (!isScalar(key)) continue;
    if (seen.has(key.value)) {
      findings.addAt(key.range?.[0] ?? 0, [], 'this key occurs twice in one map');
    }
    seen.add(key.value);
  }
}

const yamlWords: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'tabs cannot indent YAML: use spaces',
  MULTIPLE_DOCS: 'a second document (`---`) begins here; one file describes one cluster',
  TAG_RESOLVE_FAILED: 'YAML tags (`!…`) have no meaning here',
};

function shownLine(message: string): string {
  return shown(message.split('\n')[0] ?? message, 200);
}

const topKeys: readonly string[] = [
  'cluster',
  'options',
  'nodes',
  'resources',
  'groups',
  'clones',
  'bundles',
  'templates',
  'tags',
  'defaults',
  'rules',
  'fencing',
  ...featureKeys.map(({ key }) => key),
  'part',
  'parts',
];

function readWhole(
  document: Document,
  { use, defaults: version }: { readonly use: ConfigUse; readonly defaults: ConfigDefaults },
  root: Place,
): ClusterConfig | undefined {
  let value: unknown;
  try {
    value = document.toJS();
  } catch (cause) {
    root.add(cause instanceof Error ? shownLine(cause.message) : 'cannot be read');
    return undefined;
  }
  const written = readMap(value, root);
  if (written === undefined) return undefined;
  if (value === null) {
    root.add('the file is empty', 'the minimum is `cluster: NAME`');
    return undefined;
  }
  for (const key of Object.keys(written)) {
    if (!topKeys.includes(key)) reportUnknownKey(root.in(key), topKeys);
  }
  const { top, expansions } = expanded(written, root);
  const part = readPartName(written, root);
  const name =
    part !== undefined && top.cluster === undefined ? part : readClusterName(top.cluster, root);
  const nodes = readNodes(top.nodes, root);
  const defaults = readDefaults(top.defaults, root);
  const { resources, names, templates } = readResources(top, defaults, root);
  checkWarmStandby(resources, root);
  checkIndependent(resources, defaults, root);
  const fencing = readFencing(top.fencing, root);
  const tags = readTags(top.tags, names, root);
  const rules = readRules(top.rules, names, resources, root);
  const ofFeatures: Partial<ClusterConfig> = Object.assign(
    {},
    ...featureConfigs.map((feature, i) => ({
      ...expansions[i],
      ...feature.read?.(top, { use, names, resources, rules }, root),
    })),
  );
  const fenced = { nodes, resources, ...(fencing && { fencing }), ...(defaults && { defaults }) };
  const options = readOptions(top.options, { ...fenced, ...ofFeatures }, version, root);
  if (use === 'cluster') {
    checkProtection(options, fencing, root);
    checkTwoNode(options, nodes, fencing, root);
    checkFenceAgents(resources, root);
    checkLeaseLost(resources, options, fencing, root);
    checkOverlap(resources, defaults, root);
  }
  const config: ClusterConfig = {
    name,
    options,
    nodes,
    resources,
    rules,
    ...(Object.keys(templates).length === 0 ? {} : { templates }),
    ...(Object.keys(tags).length === 0 ? {} : { tags }),
    ...(defaults === undefined ? {} : { defaults }),
    ...(fencing === undefined ? {} : { fencing }),
    ...ofFeatures,
    ...readParts(written, root),
  };
  for (const feature of featureConfigs) feature.check?.(config, root);
  return config;
}

/** The file with the resources and rules that features make, and what each feature has read for that. */
function expanded(
  written: Plain,
  root: Place,
): { readonly top: Plain; readonly expansions: readonly Partial<ClusterConfig>[] } {
  let top = written;
  const expansions: Partial<ClusterConfig>[] = [];
  for (const feature of featureConfigs) {
    const { file = top, config = {} } = feature.expand?.(top, root) ?? {};
    top = file;
    expansions.push(config);
  }
  return { top, expansions };
}

function readClusterName(value: unknown, root: Place): string {
  if (typeof value === 'string' && isName(value)) return value;
  if (value === undefined || value === null) {
    (value === null ? root.in('cluster') : root).addKey("needs the key 'cluster': its name");
  } else {
    root.in('cluster').add(`${describe(value)} is not a name`, nameWords);
  }
  return '';
}

const nodeShape = { ...shapeOf(nodeSettings), attributes: anything, links: anything };

function readNodes(value: unknown, root: Place): Readonly<Record<string, NodeConfig>> {
  const nodes = readNamed(value, root.in('nodes'), 'node', (item, place) => {
    const fields = readFields(item, place, nodeShape) ?? {};
    return complete(nodeSettings, readSettings(nodeSettings, fields, place));
  });
  return Object.fromEntries(nodes);
}

/** Reads `tags:`: names for several resources. */
function readTags(
  value: unknown,
  names: ResourceNames,
  root: Place,
): Readonly<Record<string, readonly ResourceId[]>> {
  const tags: [string, readonly ResourceId[]][] = [];
  for (const [tag, list] of Object.entries(readMap(value, root.in('tags')) ?? {})) {
    const place = root.in('tags', tag);
    if (!Array.isArray(list)) {
      place.add(`must be a list of resources, not ${describe(list)}`);
      continue;
    }
    const members = list.map((item, i) => {
      const at = place.in(i);
      const name = String(item);
      if (names.get(name) === 'tag') {
        at.add(`'${shown(name)}' is a tag; a tag can contain only resources`);
      } else if (names.get(name) === 'task') {
        at.add(`'${shown(name)}' is a task; a tag can contain only resources`);
      } else checkResource(name, at, names);
      return resourceId(name);
    });
    tags.push([tag, members]);
  }
  return Object.fromEntries(tags);
}

/** Checks that `overlap: allowed` is only set for what two nodes may run without harm. */
function checkOverlap(
  resources: readonly ResourceConfig[],
  defaults: DefaultsConfig | undefined,
  root: Place,
): void {
  const config = { resources, ...(defaults === undefined ? {} : { defaults }) };
  for (const primitive of allPrimitives({ resources })) {
    const { overlap, needs } = settingsOf(config, primitive.id);
    if (overlap !== 'allowed') continue;
    const chain = chainTo(resources, primitive.id);
    const source = chain.find(({ meta }) => meta.overlap !== undefined) ?? primitive;
    const place = root.in(sectionOf[source.kind], source.id, 'overlap');
    const promotable = chain.find((part) => part.kind === 'clone' && part.promotable !== undefined);
    if (writesSharedData(primitive)) {
      const message = `${primitive.id} writes data that two nodes must never write simultaneously`;
      place.add(message, 'remove `overlap`, or set `overlap: never` for it');
    } else if (promotable !== undefined) {
      const message = `two copies of ${promotable.id} could be promoted`;
      place.add(message, 'remove `overlap`');
    } else if (needs === 'fencing' || needs === 'unfencing') {
      const message = `\`needs: ${needs}\` waits until a lost node is off, but \`overlap: allowed\` does not`;
      place.add(message, 'remove one of them');
    }
  }
}

/** Reads `defaults:`: a map for all, or a list of maps of which some are for some. */
function readDefaults(value: unknown, root: Place): DefaultsConfig | undefined {
  const top = readMap(value, root.in('defaults'));
  if (value === undefined || top === undefined) return undefined;
  for (const key of Object.keys(top)) {
    if (!defaultsKeys.includes(key)) reportUnknownKey(root.in('defaults', key), defaultsKeys);
  }
  return {
    resources: listOf(top.resources, root.in('defaults', 'resources'), readResourceDefaults),
    operations: listOf(top.operations, root.in('defaults', 'operations'), readOperationDefaults),
  };
}

function listOf<T>(
  value: unknown,
  place: Place,
  read: (item: unknown, place: Place) => T | undefined,
): readonly T[] {
  const items = Array.isArray(value)
    ? value.map((item, i) => read(item, place.in(i)))
    : [value === undefined ? undefined : read(value, place)];
  return items.filter((item) => item !== undefined);
}

function readResourceDefaults(value: unknown, place: Place): ResourceDefaults | undefined {
  const fields = readFields(value, place, { ...whenShape, ...metaShape });
  if (fields === undefined) return undefined;
  const when = readCondition(fields.when, place.in('when'), defaultNames);
  const meta = readMeta(fields, place);
  refuseHealth(meta, place);
  refuseFiles(meta, place);
  return { meta, ...(when === undefined ? {} : { when }) };
}

function readOperationDefaults(value: unknown, place: Place): OperationDefaults | undefined {
  const fields = readFields(value, place, operationDefaultsShape);
  if (fields === undefined) return undefined;
  const when = readCondition(fields.when, place.in('when'), defaultNames);
  const operation = readSettings(operationSettings, fields, place);
  return when === undefined ? operation : { ...operation, when };
}
