import { canonicalJson } from '../base/canonical-json.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { LateProblem } from '../model/config-file/problem-at.ts';
import { slotPlace } from '../model/fencing/fence-disk.ts';
import type { FenceDevice } from '../model/fencing/fencing.ts';
import { watchdogVariable } from '../model/fencing/watchdog.ts';
import type { NodeId } from '../model/ids.ts';
import type { FenceAgents } from '../runtime/fence/fence-agents.ts';
import { type Completed, withAskedNodes } from './asked-nodes.ts';

/** Adds to a new configuration the facts that only this node knows, and finds the problems that only it can see. */
export async function completeConfig(
  written: ClusterConfig,
  state: ClusterState,
  self: NodeId,
  agents: FenceAgents,
): Promise<Completed> {
  const { notRunYet } = await import('../model/config-file/checks/not-run-yet.ts');
  const { masksForSecrets } = await import('../model/config-file/masks-for-secrets.ts');
  const { addressProblems } = await import('../model/config-file/checks/check-addresses.ts');
  const { zoneProblems } = await import('../host-answers/zone-problems.ts');
  // The next leader may be this node.
  const zones = zoneProblems(written);
  const before = state.config;
  const members = state.members().map(({ node }) => node);
  const asked = await withAskedNodes(written, before, members, agents);
  const ofDevices = await fencingProblems(asked.config, before, self, agents);
  // Of a device that cannot even be asked the first cause is enough.
  const late = ofDevices.length > 0 ? ofDevices : asked.problems;
  return {
    config: asked.config,
    problems: [
      ...notRunYet(written),
      ...masksForSecrets(written, before),
      ...addressProblems(written, state.members(), before),
      ...zones,
      ...missingWatchdogs(written, state),
      ...late,
    ],
  };
}

/**
 * Problems of new or changed fence devices, by the descriptions of their agents on this node. Devices that this node
 * may not run are checked by other nodes.
 */
async function fencingProblems(
  config: ClusterConfig,
  before: ClusterConfig | undefined,
  self: NodeId,
  agents: FenceAgents,
): Promise<readonly LateProblem[]> {
  const known = new Set(before?.fencing?.devices.map((device) => canonicalJson(device)));
  const devices = (config.fencing?.devices ?? []).filter(
    (device) =>
      device.disks === undefined &&
      !known.has(canonicalJson(device)) &&
      (device.runners?.includes(self) ?? true),
  );
  const found: LateProblem[] = [];
  for (const device of devices) {
    for (const { parameter, message, hint } of await agents.check(device)) {
      found.push({ path: pathOf(device, parameter), message, hint });
    }
  }
  return found;
}

/** A disk fences a node only with its watchdog. A node that the device names already is left to `status`. */
function missingWatchdogs({ fencing }: ClusterConfig, state: ClusterState): readonly LateProblem[] {
  return (fencing?.devices ?? []).flatMap(({ id, disks, targets }) => {
    const lacking = targets
      .map(({ node }) => node)
      .filter((node) => slotPlace(state.config?.fencing, state.fencing, node) === undefined)
      .filter((node) => {
        const member = state.member(node);
        return member?.presence === 'joined' && member.watchdogMs === undefined;
      });
    if (disks === undefined || lacking.length === 0) return [];
    return {
      path: ['fencing', 'devices', id, 'nodes'],
      message: `a disk can only fence a node that has a watchdog, and there is none on ${lacking.join(', ')}`,
      hint: `there, run "systemctl edit holdfast", add Environment='${watchdogVariable}=/dev/watchdog0 5s' under [Service], then stop and start holdfast`,
    };
  });
}

function pathOf({ id, secrets }: FenceDevice, parameter: string | undefined): string[] {
  const device = ['fencing', 'devices', id];
  if (parameter === undefined) return [...device, 'agent'];
  return [...device, Object.hasOwn(secrets, parameter) ? 'secrets' : 'with', parameter];
}
