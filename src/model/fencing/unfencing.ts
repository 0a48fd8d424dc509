import { canonicalJson } from '../../base/canonical-json.ts';
import { textHash } from '../../base/text-hash.ts';
import type { NodeId } from '../ids.ts';
import { type FenceDevice, type FencingConfig, plugOf } from './fencing.ts';

/** An attribute of a node's present incarnation: that device has let it in, as the device was configured then. */
export interface UnfencedMark {
  readonly name: string;
  readonly value: string;
}

export function unfencedMark(device: FenceDevice, node: NodeId): UnfencedMark {
  const { id, agent, parameters } = device;
  const text = canonicalJson([agent, parameters, plugOf(device, node) ?? null]);
  return { name: `#unfenced-${id}`, value: textHash(text).toString(16) };
}

/** Devices that have yet to let a node in before it may run what they guard. */
export function devicesToUnfence(
  fencing: FencingConfig | undefined,
  node: NodeId,
  attributes: Readonly<Record<string, string>> | undefined,
): readonly FenceDevice[] {
  return (fencing?.devices ?? []).filter((device) => {
    if (device.unfences !== true || !device.targets.some((target) => target.node === node)) {
      return false;
    }
    const { name, value } = unfencedMark(device, node);
    return attributes?.[name] !== value;
  });
}
