import { mayOverlap, mayStillRun, resourceNeedsProof } from '../../model/fencing/takeover-needs.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import type { State } from './state.ts';

/**
 * A lost node may still run it until the node is down. If the resource needs a
 * proof, being down by time alone is not enough. If it may overlap, no lost node counts.
 */
export function mayRun(state: State, node: NodeId, instance: InstanceId): boolean {
  const member = state.members.get(node);
  if (member === undefined || state.config === undefined) return false;
  if (member.presence === 'joined') return true;
  if (member.presence !== 'lost' && member.presence !== 'down') return false;
  const resource = primitiveOf(instance);
  if (mayOverlap(settingsOf(state.config, resource), state.level)) return false;
  return mayStillRun(member, resource, resourceNeedsProof(state.config, resource));
}
