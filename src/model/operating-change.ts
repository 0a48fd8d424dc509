import { canonicalJson } from '../base/canonical-json.ts';
import { type ClusterConfig, defaultNode, type NodeConfig, type ResourceConfig } from './config.ts';
import type { FencingConfig } from './fencing/fencing.ts';

/** Settings that operators switch, also with a reason or an end. */
const switches: readonly string[] = ['standby', 'softStandby', 'targetRole', 'managed', 'stopAll'];

/**
 * Whether two configurations differ only in what operators switch: standby, maintenance, and whether resources should
 * run. Such a change cannot make a node run anything new.
 */
export function isOperatingChange(before: ClusterConfig, after: ClusterConfig): boolean {
  return canonicalJson(withoutSwitches(before)) === canonicalJson(withoutSwitches(after));
}

function withoutSwitches(config: ClusterConfig): unknown {
  const plain = nodeWithout(defaultNode);
  const nodes = Object.entries(config.nodes)
    .map(([name, node]) => [name, nodeWithout(node)] as const)
    // A node without an entry is one with the defaults.
    .filter(([, node]) => canonicalJson(node) !== canonicalJson(plain));
  const { fencing } = config;
  return {
    ...config,
    ...(fencing === undefined ? {} : { fencing: withoutAnswers(fencing) }),
    options: without(config.options),
    nodes: Object.fromEntries(nodes),
    resources: config.resources.map(resourceWithout),
  };
}

/** The node lists that devices have answered are not in the text. */
function withoutAnswers(fencing: FencingConfig): object {
  const devices = fencing.devices.map((device) =>
    device.asksNodes === true ? { ...device, targets: [] } : device,
  );
  return { ...fencing, devices };
}

function nodeWithout(node: NodeConfig): object {
  return without(node);
}

function resourceWithout(resource: ResourceConfig): object {
  const own = { ...resource, meta: without(resource.meta) };
  if (resource.kind === 'group') return { ...own, members: resource.members.map(resourceWithout) };
  if (resource.kind === 'primitive' || resource.of === undefined) return own;
  return { ...own, of: resourceWithout(resource.of) };
}

function without(settings: object): object {
  const kept = Object.entries(settings).filter(
    ([key, value]) =>
      value !== undefined && !switches.includes(key) && !key.startsWith('maintenance'),
  );
  return Object.fromEntries(kept);
}
