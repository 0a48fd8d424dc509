import { configInput } from '../../core/scheduler/config-input/config-input.ts';
import type { NodeInput, NodeStateInput, PolicyInput } from '../../core/scheduler/policy/input.ts';
import { isTrue } from '../../core/scheduler/policy/texts.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { parametersOn } from '../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { Notes } from '../notes.ts';
import { attributeName } from './conditions.ts';
import { newDefinitionReader, type ParametersOf } from './definition.ts';
import { childNamed, childrenNamed, type Element, indexById } from './element.ts';
import { withHistories } from './history/with-histories.ts';
import { importConfig, timeOf } from './import-config.ts';
import { nodeNamesById } from './nodes-from.ts';
import { operationsOf } from './operations-from.ts';
import { readPairsNow, type Texts } from './pairs.ts';
import { parseCib } from './parse-cib.ts';
import type { Source } from './source.ts';
import { readNodeStates, readTickets } from './status.ts';
import { withTemplate } from './templates.ts';

type StatusSource = Pick<Source, 'index' | 'nowS' | 'notes'>;

/** A Pacemaker configuration with its status, as the policy reads it. `nowS`: where it names no time. Throws NotCib. */
export function readCib(text: string, nowS: number): PolicyInput {
  return directInput(parseCib(text), nowS);
}

/** The same for a configuration that is read already. */
export function directInput(cib: Element, nowS: number): PolicyInput {
  const input = policyInput(cib, importConfig(cib, nowS, 'memory').config, nowS);
  return { ...input, options: { ...input.options, hasWatchdogFencing: hasWatchdog(cib, nowS) } };
}

/** Pacemaker counts a watchdog as a fence device even if it has no timeout to wait for, which the import does not. */
function hasWatchdog(cib: Element, nowS: number): boolean {
  const source = { index: indexById(cib), nowS: timeOf(cib, nowS), notes: new Notes() };
  const section = childNamed(childNamed(cib, 'configuration'), 'crm_config');
  const place = source.notes.at(section);
  const sets = readPairsNow(
    section,
    'cluster_property_set',
    source,
    place,
    'cib-bootstrap-options',
  );
  return isTrue(sets.always['have-watchdog']);
}

/** Whether a file has no state of its nodes, like those that people write: then all count as online. */
export function isStateless(cib: Element): boolean {
  return childNamed(cib, 'status') === undefined;
}

/** The input of the policy: a configuration, and the status of the original. */
export function policyInput(cib: Element, config: ClusterConfig, nowS: number): PolicyInput {
  const source = { index: indexById(cib), nowS: timeOf(cib, nowS), notes: new Notes() };
  const { input } = configInput(config, source.nowS * 1000);
  const status = childNamed(cib, 'status');
  const isQuorate = isStateless(cib) || isTrue(cib.attributes['have-quorum']);
  const { withoutQuorum } = input.options;
  // Nodes fence themselves only where their partition ever had quorum, which its status alone knows.
  const isFenced =
    withoutQuorum !== 'fence' || isQuorate || isTrue(cib.attributes['no-quorum-panic']);
  const nodes = withIds(input.nodes, cib);
  const withoutStates: Omit<PolicyInput, 'states'> = {
    ...input,
    nodes,
    options: { ...input.options, withoutQuorum: isFenced ? withoutQuorum : 'stop' },
    nowS: source.nowS,
    isQuorate,
    tickets: readTickets(status),
    leader: cib.attributes['dc-uuid'],
  };
  if (isStateless(cib)) return { ...withoutStates, states: nodes.map(onlineState) };
  const recorded = readNodeStates(
    status,
    (state) => transientAttributes(state, source),
    newDefinitionReader(parametersReader(config, nodes, status, source)),
  );
  return withHistories(withoutStates, recorded);
}

/**
 * The state for an original without a status section, like a file that people write: the node is online and runs
 * nothing.
 */
function onlineState({ id, name }: NodeInput): NodeStateInput {
  return {
    id,
    name,
    isMember: true,
    isOnline: true,
    join: 'member',
    expected: 'member',
    wasFenced: false,
    isMaintenance: false,
    attributes: {},
    instances: [],
  };
}

/** The status knows nodes by ids, which are no part of the configuration here. */
function withIds(nodes: readonly NodeInput[], cib: Element): readonly NodeInput[] {
  const section = childNamed(childNamed(cib, 'configuration'), 'nodes');
  const ids = new Map([...nodeNamesById(section)].map(([id, name]) => [name, id]));
  return nodes.map((node) => ({ ...node, id: ids.get(node.name) ?? node.id }));
}

function transientAttributes(state: Element | undefined, source: StatusSource): Texts {
  const section = childNamed(state, 'transient_attributes');
  const place = source.notes.at(section);
  const { always } = readPairsNow(section, 'instance_attributes', source, place);
  return Object.fromEntries(
    Object.entries(always).map(([name, value]) => [attributeName(name), value]),
  );
}

/** The parameters of each primitive on each node, for the comparison with those of its start. */
function parametersReader(
  config: ClusterConfig,
  nodes: readonly NodeInput[],
  status: Element | undefined,
  source: StatusSource,
): ParametersOf {
  const primitives = new Map<string, PrimitiveConfig>(
    allPrimitives(config).map((primitive) => [primitive.id, primitive]),
  );
  const attributes = new Map<string, Texts>();
  const attributesOf = (name: string): Texts => {
    const found = attributes.get(name);
    if (found !== undefined) return found;
    const state = childrenNamed(status, 'node_state').find(
      (item) => (item.attributes.uname ?? item.attributes.id) === name,
    );
    const lasting = nodes.find((node) => node.name === name)?.attributes;
    const all = { ...lasting, ...transientAttributes(state, source) };
    attributes.set(name, all);
    return all;
  };
  return (resource, node, task) => {
    const id = resource.replace(/:\d+$/, '');
    const primitive = primitives.get(id);
    const element = source.index.get(id);
    if (primitive === undefined || element === undefined) return undefined;
    const own = parametersOn(primitive, node, attributesOf(node));
    return { own, extra: operationParameters(element, task, source) };
  };
}

/** Parameters that are given for one operation alone. */
function operationParameters(element: Element, task: string, source: StatusSource): Texts {
  const whole = withTemplate(element, source.index) ?? element;
  const operation = operationsOf(whole, source.index).find(
    ({ attributes }) => attributes.name === task && Number(attributes.interval ?? 0) === 0,
  );
  const place = source.notes.at(operation);
  return readPairsNow(operation, 'instance_attributes', source, place).always;
}
