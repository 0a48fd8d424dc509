import type { ClusterConfig, ClusterOptions, MetaConfig, ResourceConfig } from '../config.ts';
import { levelsFor } from '../fencing/fencing.ts';
import { type NodeId, nodeId } from '../ids.ts';
import { cutsPower, twoNodeLack } from '../quorum/two-node.ts';
import { partsOf } from '../resources/resource-settings.ts';
import { fencingDoubt } from './checks/unproven-fencing.ts';

/** Options whose defaults depend on the fence devices. */
export type TwoNodeOptions = Pick<ClusterOptions, 'twoNode' | 'takeover' | 'onLeaseLost'>;

/** The parts of a configuration on which these defaults depend. */
export type FencedConfig = Pick<ClusterConfig, 'nodes' | 'fencing' | 'resources' | 'defaults'>;

/**
 * By default only devices are trusted whose agent is known to switch the power off. With a device that reports a false
 * success, both nodes would continue alone.
 */
function areKnown({ fencing }: FencedConfig): boolean {
  // Two agents for OpenStack only restart the virtual machines of a node elsewhere.
  const known = /(?:^|\/)fence_(?!compute$|evacuate$)/;
  return (fencing?.devices ?? []).every(
    (device) =>
      device.disks !== undefined ||
      (known.test(device.agent) && fencingDoubt(device) === undefined),
  );
}

/** A level of `fence_kdump` is allowed in the mode, but a released file with one must keep its defaults. */
function allLevelsCutPower(config: FencedConfig): boolean {
  return namesIn(config)
    .flatMap((node) => levelsFor(config.fencing, node))
    .every((level) => level.length === 0 || level.some(cutsPower));
}

/**
 * Two nodes that can switch each other off use the two-node mode if the file does not say otherwise: without it, the
 * failure of the only voter stops everything. `written`: those options that are in the file.
 */
export function twoNodeDefaults(
  written: Partial<TwoNodeOptions>,
  config: FencedConfig,
): TwoNodeOptions {
  const isPossible =
    written.takeover !== 'lease' &&
    areKnown(config) &&
    allLevelsCutPower(config) &&
    twoNodeLack(config, namesIn(config)) === undefined;
  const twoNode = written.twoNode ?? isPossible;
  return {
    twoNode,
    takeover: twoNode ? 'fencing' : 'lease',
    // `keep` is for all resources of a node, or for none.
    onLeaseLost: twoNode && !config.resources.some(differs) && !saysMore(config) ? 'keep' : 'stop',
  };
}

/** The nodes that a file names. One that only joins later is not among them. */
export function namesIn({
  nodes,
  fencing,
}: Pick<ClusterConfig, 'nodes' | 'fencing'>): readonly NodeId[] {
  const members = Object.keys(nodes).filter((node) => (nodes[node]?.kind ?? 'member') === 'member');
  const targets = (fencing?.devices ?? []).flatMap((device) => device.targets);
  return [...new Set([...members.map(nodeId), ...targets.map(({ node }) => node)])];
}

function saysMore({ defaults }: FencedConfig): boolean {
  return (defaults?.resources ?? []).some(({ meta }) => isOwn(meta));
}

function differs(resource: ResourceConfig): boolean {
  const variants = resource.variants ?? [];
  return (
    isOwn(resource.meta) ||
    variants.some(({ meta }) => isOwn(meta)) ||
    partsOf(resource).some(differs)
  );
}

/** Whether a resource has a rule of its own for a lost lease, or does not wait until its node is off. */
function isOwn({ onLeaseLost, needs }: MetaConfig): boolean {
  return onLeaseLost !== undefined || needs === 'quorum' || needs === 'nothing';
}
