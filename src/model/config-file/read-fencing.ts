import type { ClusterConfig, ClusterOptions } from '../config.ts';
import { DISK_AGENT } from '../fencing/fence-disk.ts';
import {
  type FenceDevice,
  type FenceTarget,
  type FencingConfig,
  usualTimeoutMs,
} from '../fencing/fencing.ts';
import { nodeId } from '../ids.ts';
import { twoNodeLack, twoNodeLackText } from '../quorum/two-node.ts';
import { fenceDeviceSettings, fencingSettings } from '../settings/fencing.ts';
import { complete } from '../settings/setting.ts';
import { checkDiskDevice, checkDisksApart } from './checks/check-fence-disks.ts';
import { readSettings } from './declared-settings.ts';
import { fenceDeviceShape, fencingShape } from './fencing-schema.ts';
import { describe, type FieldsOf, isRecord, readFields } from './fields.ts';
import type { Place } from './findings.ts';
import { anything } from './shape-parts.ts';
import { shown } from './shown.ts';
import { checkName, checkSecretFiles, readNamed, readTexts } from './texts.ts';

/** What may name a fence agent: a program of the packages, or the path of one's own. */
const agentPattern = /^(?:fence_[A-Za-z0-9_.-]{1,60}|\/[\w./-]{1,200})$/;
/** Parameters that hold a secret, by their names. */
export const secretPattern: RegExp = /passw|secret|token|api[-_]?key|community|private[-_]?key/i;

/** Reads `fencing:`. Undefined where nothing is written. */
export function readFencing(value: unknown, root: Place): FencingConfig | undefined {
  if (value === undefined || value === null) return undefined;
  const place = root.in('fencing');
  const fields = readFields(value, place, { ...fencingShape, devices: anything }) ?? {};
  const read = readNamed(fields.devices, place.in('devices'), 'fence device', readDevice).map(
    ([, device]) => device,
  );
  checkDisksApart(read, place.in('devices'));
  const levels = readLevels(fields.levels ?? {}, read, root);
  const devices = read.map(({ timeoutMs, ...device }) => ({
    ...device,
    timeoutMs: timeoutMs ?? usualTimeoutMs(device.id, { devices: read, levels }),
  }));
  const written = readSettings(fencingSettings, fields, place);
  return { devices, levels, ...complete(fencingSettings, written) };
}

/** A policy that nothing could ever fulfil is refused: a lost node's resources would wait for ever. */
export function checkProtection(
  options: ClusterOptions,
  fencing: FencingConfig | undefined,
  root: Place,
): void {
  // The two-node mode needs more than that, and `checkTwoNode` says so.
  if (options.takeover !== 'fencing' || options.twoNode) return;
  if ((fencing?.devices.length ?? 0) > 0) return;
  root
    .in('options', 'takeover')
    .add(
      '`takeover: fencing` needs a fence device: without one, resources of a lost node would never start again',
      'add devices under `fencing: devices:`, or use `takeover: lease`',
    );
}

/** Two nodes that cannot fence each other can never go on alone. */
export function checkTwoNode(
  options: ClusterOptions,
  nodes: ClusterConfig['nodes'],
  fencing: FencingConfig | undefined,
  root: Place,
): void {
  if (!options.twoNode || options.takeover !== 'fencing') return;
  const targets = (fencing?.devices ?? []).flatMap((device) => device.targets);
  const names = [...new Set(targets.map(({ node }) => node))];
  const lack = twoNodeLack({ nodes, fencing }, names);
  if (lack === undefined) return;
  const text =
    lack.kind === 'not-two'
      ? `each of the two nodes needs a fence device; ${names.length === 0 ? 'there is none' : `there are devices for ${names.join(', ')}`}`
      : twoNodeLackText(lack);
  const hint = 'see "holdfast help protection"; without devices a third node with `role: witness`';
  root.in('options', 'two-node').add(text, hint);
}

/** A device as it is written: its usual time depends on the others. */
type WrittenDevice = Omit<FenceDevice, 'timeoutMs'> & { readonly timeoutMs: number | undefined };

function readDevice(value: unknown, place: Place): WrittenDevice {
  const shape: typeof fenceDeviceShape = {
    ...fenceDeviceShape,
    with: anything,
    secrets: anything,
    nodes: anything,
  };
  const isDisk = isRecord(value) && value.disk !== undefined;
  const fields = readFields(value, place, shape, [isDisk ? 'disk' : 'agent', 'nodes']) ?? {};
  const { agent = isDisk ? DISK_AGENT : '' } = fields;
  if (fields.agent !== undefined && !agentPattern.test(agent)) {
    const hint = 'fence_NAME of a fence-agents package, or an absolute path';
    place.in('agent').add(`'${shown(agent)}' cannot name a fence agent`, hint);
  }
  const isChecked = fields.check !== 'off';
  const declared = isChecked ? fields : { ...fields, check: undefined };
  const written = readSettings(fenceDeviceSettings, declared, place);
  const device = complete(fenceDeviceSettings, written);
  checkParameters(device.parameters, device.secrets, place);
  for (const [i, node] of (device.runners ?? []).entries()) {
    checkName(node, place.in('run-on', i), 'node');
  }
  const read: WrittenDevice = {
    id: place.key,
    agent,
    ...device,
    ...(fields.nodes === 'ask'
      ? { targets: [], asksNodes: true }
      : { targets: fields.nodes === undefined ? [] : readTargets(fields.nodes, place) }),
    timeoutMs: device.timeoutMs,
    checkEveryMs: isChecked ? device.checkEveryMs : undefined,
  };
  if (isDisk) checkDiskDevice(read, fields, place);
  return read;
}

function checkParameters(
  parameters: Readonly<Record<string, string>>,
  secrets: Readonly<Record<string, string>>,
  place: Place,
): void {
  for (const [name, text] of Object.entries(parameters)) {
    const at = place.in('with', name);
    if (secretPattern.test(name) && !name.endsWith('_script')) {
      const hint = `secrets: { ${name}: /etc/holdfast/fence/${place.key} }`;
      at.add('a secret must not be in the configuration: put it into a file on each node', hint);
    }
    if (name === 'action') at.addKey('is set by the cluster');
    if (name === 'method' && text === 'cycle') {
      const hint = 'remove it: holdfast switches off, checks that, and switches on';
      at.add('a power cycle can be reported as done while the node is still on', hint);
    }
    if (/[\r\n]/.test(text)) at.add('must be one line');
    if (Object.hasOwn(secrets, name)) at.addKey(`'${shown(name)}' is also under secrets`);
  }
  checkSecretFiles(secrets, place.in('secrets'));
}

function readTargets(value: unknown, place: Place): readonly FenceTarget[] {
  const at = place.in('nodes');
  if (Array.isArray(value)) {
    if (value.length === 0) at.add('must not be empty');
    return value.map((node: unknown, i) => {
      const text = String(node);
      if (typeof node !== 'string') {
        at.in(i).add(`must be a node's name, not ${describe(node)}`);
      } else checkName(text, at.in(i), 'node');
      return { node: nodeId(text), plug: undefined };
    });
  }
  if (!isRecord(value)) {
    at.add('must be a list of nodes, a map from nodes to their names on the device, or `ask`');
    return [];
  }
  return Object.entries(readTexts(value, at)).map(([node, plug]) => {
    checkName(node, at.in(node), 'node');
    if (plug === '' || /[\r\n]/.test(plug)) at.in(node).add('must be one line of text');
    return { node: nodeId(node), plug };
  });
}

function readLevels(
  levels: NonNullable<FieldsOf<typeof fencingShape>['levels']>,
  devices: readonly WrittenDevice[],
  root: Place,
): FencingConfig['levels'] {
  return Object.fromEntries(
    Object.entries(levels).map(([node, list]) => {
      checkName(node, root.in('fencing', 'levels', node), 'node');
      const read = list.map((level, i) => {
        const place = root.in('fencing', 'levels', node, i);
        const names = typeof level === 'string' ? [level] : level;
        names.forEach((name, j) => {
          checkLevel(name, node, typeof level === 'string' ? place : place.in(j), devices);
        });
        return names;
      });
      return [node, read];
    }),
  );
}

function checkLevel(
  name: string,
  node: string,
  place: Place,
  devices: readonly WrittenDevice[],
): void {
  const device = devices.find(({ id }) => id === name);
  if (device === undefined) {
    const names = devices.map(({ id }) => id).join(', ');
    const hint = names === '' ? 'no fence device is configured' : `devices: ${names}`;
    place.add(`there is no fence device '${shown(name)}'`, hint);
  } else if (device.asksNodes !== true && device.targets.every((target) => target.node !== node)) {
    const hint = `add ${node} to its nodes`;
    place.add(`${shown(node)} is not among the nodes of the device ${shown(name)}`, hint);
  }
}
