import {
  type ClusterConfig,
  INFINITY_SCORE,
  type PrimitiveConfig,
  type ResourceConfig,
  type Rule,
} from '../../model/config.ts';
import { secretPattern } from '../../model/config-file/read-fencing.ts';
import { type FenceDevice, fenceDefaults, noFencing } from '../../model/fencing/fencing.ts';
import { nodeId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { partsOf } from '../../model/resources/resource-settings.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import { fenceDeviceSettings } from '../../model/settings/fencing.ts';
import type { Place } from '../notes.ts';
import type { Element } from './element.ts';
import { delayPattern } from './fence-delays.ts';
import { type FenceLevels, levelsFrom } from './fence-levels.ts';
import { targetsFrom } from './fence-targets.ts';
import { fenceAgentFrom } from './glue-plugins.ts';
import type { Texts } from './pairs.ts';
import { namesOf } from './resource-names.ts';
import { withSbdDisks } from './sbd-disks.ts';
import { secretsFrom } from './secrets-from.ts';
import type { Source } from './source.ts';
import { allowedMs, readDuration } from './times.ts';
import { messageAgent } from './two-nodes.ts';

export interface FencingFrom extends Source {
  readonly topology: Element | undefined;
  /** The options of the cluster. */
  readonly texts: Texts;
}

/**
 * Fence devices are no resources here: takes them out, with the rules about them, and makes the section `fencing`
 * of them, so that the configuration can be applied.
 */
export function withFencing(config: ClusterConfig, from: FencingFrom): ClusterConfig {
  const found = fencePrimitives(config.resources).flatMap(
    (primitive) => deviceFrom(primitive, config, from) ?? [],
  );
  const topology = levelsFrom(from.topology, config.nodes, found, from);
  const nodes = Object.keys(config.nodes);
  const targeted = found.flatMap((device) => withTargets(device, nodes, topology, from) ?? []);
  const devices = withSbdDisks(targeted, from);
  const resources = config.resources.flatMap((resource) => withoutDevices(resource) ?? []);
  const left = new Set(namesOf(resources));
  const tags = Object.entries(config.tags ?? {}).flatMap(([tag, members]) => {
    const others = members.filter((name) => left.has(name));
    return others.length === 0 ? [] : [[tag, others] as const];
  });
  const templates = Object.entries(config.templates ?? {}).filter(
    ([, { agent }]) => kindOf(agent).fenceAgent === undefined,
  );
  const named = new Set([...left, ...[...templates, ...tags].map(([name]) => name)]);
  const isKept = (rule: Rule): boolean => ruleNames(rule).every((name) => named.has(name));
  const rules = config.rules.filter(isKept);
  for (const rule of config.rules) if (!isKept(rule)) noteRule(rule, devices, from);
  const { templates: _, tags: __, ...rest } = config;
  return {
    ...rest,
    options: protectedOptions(config, devices, from),
    resources,
    rules,
    fencing: { ...(config.fencing ?? noFencing), devices, levels: topology.levels },
    ...(templates.length === 0 ? {} : { templates: Object.fromEntries(templates) }),
    ...(tags.length === 0 ? {} : { tags: Object.fromEntries(tags) }),
  };
}

/** `takeover: fencing` without a device would start nothing again that a lost node ran. */
function protectedOptions(
  { options }: ClusterConfig,
  devices: readonly FenceDevice[],
  { notes }: Source,
): ClusterConfig['options'] {
  if (options.takeover !== 'fencing' || devices.length > 0) return options;
  const text =
    'fencing was on without a device that can be taken over: name devices under `fencing:`, then `takeover: fencing`';
  notes.at(undefined, 'options').adapted(text);
  return { ...options, takeover: 'lease' };
}

function isDevice(resource: ResourceConfig): resource is PrimitiveConfig {
  return resource.kind === 'primitive' && kindOf(resource.agent).fenceAgent !== undefined;
}

function fencePrimitives(resources: readonly ResourceConfig[]): readonly PrimitiveConfig[] {
  return resources.flatMap((resource) =>
    isDevice(resource) ? [resource] : fencePrimitives(partsOf(resource)),
  );
}

/** The resource without the fence devices in it; undefined if nothing is left. */
function withoutDevices(resource: ResourceConfig): ResourceConfig | undefined {
  if (isDevice(resource)) return undefined;
  if (resource.kind === 'group') {
    const members = resource.members.filter((member) => !isDevice(member));
    return members.length === 0 ? undefined : { ...resource, members };
  }
  if (resource.kind !== 'clone') return resource;
  const of = withoutDevices(resource.of);
  return of?.kind === 'primitive' || of?.kind === 'group' ? { ...resource, of } : undefined;
}

/** Says what has become of a rule about a fence device. */
function noteRule(rule: Rule, devices: readonly FenceDevice[], { index, notes }: Source): void {
  const node = bannedNode(rule);
  const device = devices.find(({ id }) => ruleNames(rule).some((name) => name === id));
  const place = notes.at(index.get(rule.id), 'fencing');
  if (node === undefined || device === undefined) {
    place.leftOut(`rule ${rule.id}: fence devices have no place; see run-on`);
  } else if (device.runners !== undefined) {
    place.adapted(`rule ${rule.id} has become \`run-on\` of ${device.id}`);
  } else if (device.targets.length === 1 && device.targets[0]?.node === node) {
    place.adapted(`rule ${rule.id}: not needed, because a node never fences itself`);
  } else place.leftOut(`rule ${rule.id}: with it no node could run ${device.id}`);
}

/** The node that a rule forbids without a condition. */
function bannedNode(rule: Rule): string | undefined {
  return rule.kind === 'location' && rule.score <= -INFINITY_SCORE ? rule.node : undefined;
}

/** Parameters that Pacemaker itself reads; the agent does not get them. */
const own = /^pcmk_|^(?:action|method|delay)$/;

function deviceFrom(
  { id, agent, parameters: texts, meta, operations }: PrimitiveConfig,
  config: ClusterConfig,
  from: FencingFrom,
): FenceDevice | undefined {
  const place = from.notes.at(from.index.get(id), 'fencing', 'devices', id);
  const type = kindOf(agent).fenceAgent?.(agent) ?? '';
  const leaveOut = (why: string): undefined => {
    from.notes.at(from.index.get(id), 'fencing').leftOut(`${id}: ${why}`);
    return undefined;
  };
  if (meta.targetRole === 'stopped') return leaveOut('the device was disabled');
  if (type === 'fence_watchdog') {
    return leaveOut(
      'only Pacemaker can fence with fence_watchdog; see the watchdog in `holdfast help protection`',
    );
  }
  const found = fenceAgentFrom(type, texts, place);
  if (found === undefined) {
    return leaveOut(`${type} is not in the fence-agents packages, and no replacement is known`);
  }
  const { parameters } = found;
  const given = Object.entries(parameters).filter(([name]) => !own.test(name));
  noteOwn(parameters, place);
  const nodes = Object.keys(config.nodes);
  const asksNodes = isAsked(parameters) && found.agent !== messageAgent;
  const named = { id, agent: found.agent };
  const targets = asksNodes ? [] : targetsFrom(named, parameters, { ...from, nodes }, place);
  const [monitor] = operations.monitors;
  return {
    id,
    agent: found.agent,
    ...secretsFrom(
      Object.fromEntries(given),
      isSecret,
      `/etc/holdfast/fence/${id}`,
      () => place,
      from.secrets,
    ),
    targets,
    ...(asksNodes ? { asksNodes: true } : {}),
    ...(meta.more?.provides === 'unfencing' || unfencing.includes(type) ? { unfences: true } : {}),
    runners: runnersFrom(
      id,
      config,
      targets.map(({ node }) => node),
    ),
    timeoutMs: timeoutFrom(parameters, from.texts, place),
    checkEveryMs:
      monitor === undefined || monitor.off === true
        ? fenceDefaults.checkEveryMs
        : allowedMs(fenceDeviceSettings.checkEveryMs, monitor.intervalMs),
  };
}

function isSecret(name: string): boolean {
  return secretPattern.test(name) && !name.endsWith('_script');
}

/** The nodes that may run a device, where a rule keeps it from others than those that it fences. */
function runnersFrom(
  id: string,
  { rules, nodes }: ClusterConfig,
  targets: readonly string[],
): readonly string[] | undefined {
  const banned = rules.flatMap((rule) =>
    ruleNames(rule).includes(id as never) ? (bannedNode(rule) ?? []) : [],
  );
  if (banned.every((node) => targets.length === 1 && targets.includes(node))) return undefined;
  const left = Object.keys(nodes).filter((node) => !banned.includes(node));
  return left.length === 0 ? undefined : left;
}

/** Of these Pacemaker knows it by their metadata. */
const unfencing: readonly string[] = ['fence_scsi', 'fence_mpath'];

/** Whether the device itself lists the nodes that it can fence. */
function isAsked(parameters: Texts): boolean {
  const isNamed = [parameters.pcmk_host_map, parameters.pcmk_host_list].some(
    (names) => names !== undefined && names.trim() !== '',
  );
  return parameters.pcmk_host_check === 'dynamic-list' && !isNamed;
}

/** Where nothing is written, Pacemaker gives a device a minute. */
const NORMAL_TIMEOUT_MS = 60_000;

/** A device that runs out of time proves nothing, so it has to have at least the time that it had. */
function timeoutFrom(parameters: Texts, options: Texts, place: Place): number {
  const { pcmk_off_timeout: off, pcmk_reboot_timeout: reboot } = parameters;
  const all = options['fencing-timeout'] ?? options['stonith-timeout'];
  const written = [off, reboot, all].map(readDuration).find((ms) => ms !== undefined && ms > 0);
  const ms = written ?? NORMAL_TIMEOUT_MS;
  const allowed = allowedMs(fenceDeviceSettings.timeoutMs, ms);
  if (ms > allowed) place.adapted(`had ${ms / 1000} s to fence a node: 10 min is the most here`);
  return allowed;
}

const takenOver = new Set([
  'pcmk_host_list',
  'pcmk_host_map',
  'pcmk_off_timeout',
  'pcmk_reboot_timeout',
]);

/** Notes the parameters of a device that Pacemaker itself reads. */
function noteOwn(parameters: Texts, place: Place): void {
  for (const [name, value] of Object.entries(parameters)) {
    const isNormal =
      (name === 'action' && /^(?:reboot|off)$/.test(value)) ||
      (name === 'pcmk_host_check' && /^(?:static|dynamic)-list$/.test(value));
    const isElsewhere = takenOver.has(name) || delayPattern.test(name);
    if (!own.test(name) || isElsewhere || isNormal) continue;
    const why = /^pcmk_.*_timeout$/.test(name)
      ? 'has no counterpart: `timeout` holds for all that a device does'
      : 'has no counterpart';
    place.leftOut(`${name}=${value} ${why}`);
  }
}

/** A device in a level of a node can fence that node. */
function withTargets(
  device: FenceDevice,
  nodes: readonly string[],
  { levels, unfenceable }: FenceLevels,
  { notes, index }: Source,
): FenceDevice | undefined {
  const { asksNodes = false, ...named } = device;
  if (asksNodes && unfenceable.size === 0) return device;
  const used = Object.keys(levels).filter((node) =>
    levels[node]?.some((names) => names.includes(device.id)),
  );
  const known = new Set<string>(device.targets.map(({ node }) => node));
  const missing = [...new Set([...(asksNodes ? nodes : []), ...used])].filter(
    (node) => !known.has(node),
  );
  const isMap = asksNodes || device.targets.some(({ plug }) => plug !== undefined);
  const more = missing.map((node) => ({ node: nodeId(node), plug: isMap ? node : undefined }));
  const targets = [...device.targets, ...more].filter(({ node }) => !unfenceable.has(node));
  if (targets.length === 0) {
    const text = `${device.id}: alone it cannot prove that a node is off; see the levels that are left out`;
    notes.at(index.get(device.id), 'fencing').leftOut(text);
    return undefined;
  }
  if (asksNodes) {
    // With `nodes: ask` it would also list a node of which it switches only one of several power supplies.
    const text = `the device listed its nodes itself. They are named here, without ${[...unfenceable].join(', ')}, whose levels are left out: check what the device calls them`;
    notes.at(index.get(device.id), 'fencing', 'devices', device.id).adapted(text);
  }
  return { ...named, targets };
}
