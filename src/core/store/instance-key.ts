import { type InstanceId, instanceId, type NodeId, nodeId } from '../../model/ids.ts';

export function instanceKey(instance: InstanceId, node: NodeId): string {
  return `${instance}@${node}`;
}

export function keyOf(place: { readonly instance: InstanceId; readonly node: NodeId }): string {
  return instanceKey(place.instance, place.node);
}

/** The instance and the node of a key; no name has an `@`. */
export function fromInstanceKey(key: string): {
  readonly instance: InstanceId;
  readonly node: NodeId;
} {
  const at = key.lastIndexOf('@');
  return { instance: instanceId(key.slice(0, at)), node: nodeId(key.slice(at + 1)) };
}
