import { featureStatuses } from '../../api/feature-status.ts';
import { type ClusterConfig, INFINITY_SCORE, type Rule } from '../../model/config.ts';
import { warmStandbyFault } from '../../model/config-file/checks/check-warm-standby.ts';
import { settingOfRule } from '../../model/feature-model.ts';
import { watchdogWaitMs } from '../../model/fencing/watchdog.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { TRIAL_LEVEL } from '../../model/levels.ts';
import { siteOf } from '../../model/nodes/sites.ts';
import { detectMinMsOf } from '../../model/quorum/cluster-size.ts';
import { isStateless } from '../../model/quorum/survival.ts';
import { listText } from '../../model/reason-text.ts';
import { allPrimitives, resourceById } from '../../model/resources/resources.ts';
import { isWarm, serversOf } from '../../model/resources/warm-standby.ts';
import { nodesThatMayRun } from '../../model/rules/may-run.ts';
import { durationText, spanText } from '../../model/text/duration.ts';
import { stuckRulesIn } from '../apply/stuck-warnings.ts';
import type { Examination, Finding } from './finding.ts';

/** A node that starts more programs in a second only to look is busy with that. */
const MONITORS_PER_SECOND = 10;
/** Heartbeats come five times within `detect.min`; the way there and back may take one of these parts. */
const ROUNDS = 5;

/** Settings that contradict each other or the measurements, and settings without an effect. */
export function settingFindings({
  config,
  status,
  hosts,
  wallMs,
}: Examination): readonly Finding[] {
  if (config === undefined || status === undefined) return [];
  const nodes = status.facts.members.map(({ node }) => node);
  return [
    ...config.rules.flatMap((rule) => ruleFindings(rule, nodes, wallMs)),
    ...placeFindings(config, nodes, wallMs),
    ...stuckRulesIn(config, status)
      .filter(({ isEvident }) => isEvident)
      .map(({ message, hint }) => setting('warning', message, `holdfast config edit, and ${hint}`)),
    ...idleServerFindings(config, nodes),
    ...timeFindings(config, status),
    ...monitorFindings(config),
    ...protectionFindings(config),
    ...watchdogFindings(status),
    ...warmFindings(config, nodes),
    ...featureStatuses
      .flatMap((feature) => feature.advice?.(status, config) ?? [])
      .map(({ text, command }) => setting('note', text, command)),
    ...nodeFindings(config, nodes),
    ...cloudFindings(config, hosts),
  ];
}

function setting(severity: Finding['severity'], text: string, fix: string): Finding {
  return { severity, topic: 'settings', node: undefined, text, fix };
}

function isOver(rule: Rule, wallMs: number): boolean {
  return 'untilMs' in rule && rule.untilMs !== undefined && rule.untilMs <= wallMs;
}

function ruleFindings(rule: Rule, nodes: readonly NodeId[], wallMs: number): readonly Finding[] {
  const forget = `holdfast rule delete ${rule.id}`;
  if (isOver(rule, wallMs) && 'untilMs' in rule && rule.untilMs !== undefined) {
    const text = `rule ${rule.id} expired ${spanText(wallMs - rule.untilMs)} ago and has no effect`;
    return [setting('note', text, forget)];
  }
  const named = rule.kind === 'location' ? [rule.node] : rule.kind === 'only' ? rule.nodes : [];
  // Without a rule `only` the resource could start on every node, also on those that lack its data.
  const source =
    rule.kind === 'only' ? (settingOfRule(rule.id, rule.resource) ?? `rule ${rule.id}`) : undefined;
  const fix = source === undefined ? forget : `holdfast config edit, and correct ${source}`;
  return named
    .filter((node) => !nodes.includes(node))
    .map((node) =>
      setting('warning', `rule ${rule.id} names ${node}, which is not a node of this cluster`, fix),
    );
}

/** Resources that the rules let run nowhere, or on one node only. */
function placeFindings(
  config: ClusterConfig,
  nodes: readonly NodeId[],
  wallMs: number,
): readonly Finding[] {
  const places = new Map<ResourceId, ReadonlySet<NodeId>>();
  const narrow = (resource: ResourceId, may: (node: NodeId) => boolean): void => {
    const before = places.get(resource) ?? new Set(nodes);
    places.set(resource, new Set([...before].filter(may)));
  };
  for (const rule of config.rules) {
    if (isOver(rule, wallMs)) continue;
    if (rule.kind === 'location' && rule.score <= -INFINITY_SCORE && rule.role === undefined) {
      narrow(rule.resource, (node) => node !== rule.node);
    }
    if (rule.kind === 'only' && rule.when === undefined && rule.role === undefined) {
      narrow(rule.resource, (node) => rule.nodes.includes(node));
    }
  }
  return [...places].flatMap(([resource, left]) => {
    const show = `holdfast rule list ${resource}`;
    if (resourceById(config, resource) === undefined || nodes.length < 2) return [];
    if (left.size === 0)
      return [setting('fault', `the rules exclude every node for ${resource}`, show)];
    if (left.size > 1 || resourceById(config, resource)?.kind === 'clone') return [];
    const text = `the rules allow only ${[...left][0]} for ${resource}: there is no failover`;
    return [setting('warning', text, show)];
  });
}

function timeFindings(
  { options }: ClusterConfig,
  status: NonNullable<Examination['status']>,
): readonly Finding[] {
  // Between sites a long round trip is expected, and the leases grow with it.
  const near = status.links.filter(
    ({ peer }) => siteOf(status, peer) === siteOf(status, status.self),
  );
  const times = near.flatMap(({ up, rttMs }) => (up && rttMs !== undefined ? [rttMs] : []));
  const slowestMs = Math.max(0, ...times);
  const { level = 1, members } = status.facts;
  if (slowestMs * ROUNDS <= detectMinMsOf(options, level, members.length)) return [];
  const wanted = durationText(Math.ceil((slowestMs * ROUNDS * 2) / 100) * 100);
  const text = `the round trip on a link takes ${slowestMs.toFixed(0)} ms, and detect.min is ${durationText(options.detectMinMs)}: nodes may be declared lost without a fault`;
  return [setting('warning', text, `holdfast set detect.min=${wanted}`)];
}

function monitorFindings(config: ClusterConfig): readonly Finding[] {
  const primitives = allPrimitives(config);
  const rates = primitives
    .filter(({ agent, parameters }) => !kindOf(agent).hasLightMonitor?.(parameters))
    .flatMap(({ operations }) => operations.monitors.map(({ intervalMs }) => 1000 / intervalMs));
  const rate = rates.reduce((sum, each) => sum + each, 0);
  const found: Finding[] = [];
  if (rate > MONITORS_PER_SECOND) {
    const text = `if one node runs all resources, their monitors start ${rate.toFixed(0)} programs per second`;
    found.push(
      setting(
        'warning',
        text,
        'use longer intervals: the death of a process is detected immediately, without a monitor',
      ),
    );
  }
  for (const { id, operations } of primitives) {
    const slow = operations.monitors.find((it) => it.timeoutMs > 10 * it.intervalMs);
    if (slow === undefined) continue;
    const text = `${id} is monitored every ${durationText(slow.intervalMs)}, but a monitor that hangs is ended only after ${durationText(slow.timeoutMs)}`;
    found.push(
      setting(
        'note',
        text,
        `set a shorter timeout: holdfast resource set ${id} monitor.timeout=TIME`,
      ),
    );
  }
  return found;
}

function protectionFindings({ options, fencing, resources }: ClusterConfig): readonly Finding[] {
  const hasDevices = (fencing?.devices.length ?? 0) > 0;
  const asks = resources.some(({ meta }) => meta.needs === 'fencing');
  if (!hasDevices || options.takeover === 'fencing' || asks) return [];
  const text =
    'there are fence devices, but resources start elsewhere without waiting for a confirmed fencing';
  return [setting('note', text, 'holdfast set takeover=fencing')];
}

/** One node at a time, because a measurement resets it. */
function watchdogFindings({ facts, self }: NonNullable<Examination['status']>): readonly Finding[] {
  const unmeasured = facts.members.filter(
    (it) =>
      it.presence === 'joined' && it.watchdogMs !== undefined && it.watchdogResetMs === undefined,
  );
  const next = unmeasured.find(({ node }) => node !== self) ?? unmeasured[0];
  if (next === undefined || facts.members.length < 2 || (facts.level ?? 1) < TRIAL_LEVEL) return [];
  const wait = durationText(
    Math.max(...unmeasured.map((it) => watchdogWaitMs(it.watchdogMs ?? 0))),
  );
  const text = `the watchdog is not measured on ${listText(unmeasured.map(({ node }) => node))}, so a takeover waits ${wait} for it; a measurement resets the node, and is started on another one`;
  return [setting('note', text, `holdfast fence test --measure ${next.node}`)];
}

/** Servers of a warm standby on nodes that a rule about its address excludes for good. Up to feature level 12 they did not run there. */
function idleServerFindings(config: ClusterConfig, nodes: readonly NodeId[]): readonly Finding[] {
  return config.resources.filter(isWarm).flatMap((group) => {
    const servers = serversOf(group);
    const useful = nodesThatMayRun(config, group, nodes);
    const idle = nodesThatMayRun(config, { ...group, members: servers }, nodes).filter(
      (node) => !useful.includes(node),
    );
    if (idle.length === 0) return [];
    const names = listText(servers.map(({ id }) => id));
    const text = `a rule keeps the address of ${group.id} off ${listText(idle)}, but from feature level 13 on not ${names}`;
    return [
      setting(
        'note',
        text,
        `holdfast config edit, and let the rule name ${group.id} if it is meant for all members`,
      ),
    ];
  });
}

/** Groups whose servers may run twice already, and are still started only after a failure. */
function warmFindings(config: ClusterConfig, nodes: readonly NodeId[]): readonly Finding[] {
  return config.resources.flatMap((group) => {
    if (group.kind !== 'group' || isWarm(group) || !isStateless(group, config)) return [];
    const isSpread = nodesThatMayRun(config, group, nodes).length > 1;
    if (!isSpread || warmStandbyFault(group) !== undefined) return [];
    const servers = listText(serversOf(group).map(({ id }) => id));
    const text = `a failover of ${group.id} waits for the start of ${servers}; with a warm standby on every node only the address moves`;
    return [setting('note', text, `holdfast resource set ${group.id} warm-standby=true`)];
  });
}

function nodeFindings(config: ClusterConfig, nodes: readonly NodeId[]): readonly Finding[] {
  return Object.entries(config.nodes)
    .filter(([name, { kind = 'member' }]) => kind === 'member' && !nodes.some((it) => it === name))
    .map(([name]) =>
      setting(
        'note',
        `there are settings for ${name}, which is not a node of this cluster`,
        'holdfast config edit',
      ),
    );
}

/** The networks of these providers route an address by their own tables and ignore gratuitous ARP. */
const clouds = /^(?:Amazon EC2|Google|Microsoft Corporation|Alibaba Cloud|Oracle Corporation)/;

function cloudFindings(config: ClusterConfig, hosts: Examination['hosts']): readonly Finding[] {
  const cloud = hosts.map(({ checkUp }) => checkUp.vendor ?? '').find((name) => clouds.test(name));
  const address = allPrimitives(config).find(({ agent }) => kindOf(agent).setsAddresses);
  if (cloud === undefined || address === undefined) return [];
  const text = `the nodes run in ${cloud}: its network may ignore gratuitous ARP, so that ${address.id} is not reachable after a failover`;
  const fix =
    'use an agent that moves the address with the API of the cloud, such as ocf:heartbeat:awsvip';
  return [setting('warning', text, fix)];
}
