import {
  type AttributeAccess,
  type AttributeChange,
  storeAttribute,
  type Waiting,
} from '../client/stored-attribute.ts';
import { knownAgents } from '../model/agents/known-agents.ts';
import { exit, StandInError } from './stand-in.ts';

/** In Pacemaker these attributes are orders. Here they would be stored and have no effect. */
const nodeOrders: Readonly<Record<string, string>> = {
  standby: 'holdfast node standby NODE, or holdfast node online NODE',
  maintenance: 'holdfast node maintenance NODE',
  terminate: 'holdfast fence NODE',
};
const clusterOrders: Readonly<Record<string, string>> = {
  'maintenance-mode': 'holdfast maintenance on, or holdfast maintenance off',
  'stop-all-resources': 'holdfast cluster stop',
  'stonith-enabled': 'holdfast config edit',
  'no-quorum-policy': 'holdfast config edit',
  'symmetric-cluster': 'holdfast config edit',
};

/**
 * Sets an attribute for a program outside the cluster, and returns when a majority of the voters has stored it. The hook
 * of a database reports that its replica is behind, and the database then continues without the replica: a report
 * that only this node knows would not prevent a takeover (docs/dev/adr/0091).
 */
export async function setConfirmed(
  change: AttributeChange,
  cluster: AttributeAccess,
  waiting?: Waiting,
): Promise<void> {
  const { node, name } = change;
  const orders = node === undefined ? clusterOrders : nodeOrders;
  if (Object.hasOwn(orders, name)) {
    const instead = orders[name]?.replaceAll('NODE', node ?? '');
    throw new StandInError(exit.unimplemented, `${name} has no effect here; use: ${instead}`);
  }
  if (await storeAttribute(change, cluster, waiting)) return;
  const message = `the cluster has not confirmed the change of ${name}; it may still happen. Check the quorum: holdfast status`;
  throw new StandInError(exit.timeout, message);
}

/** Sets an attribute for a resource agent, which waits for the log only where its `KnownAgent` says so. */
export async function setForAgent(
  change: AttributeChange,
  cluster: AttributeAccess,
): Promise<unknown> {
  const { node, name, value, scope } = change;
  if (scope === 'kept' && node !== undefined) {
    const { facts, nodes } = await cluster.local();
    const stored =
      facts.kept?.[node]?.[name] ?? nodes.find((it) => it.node === node)?.configured[name];
    if (knownAgents.some((it) => it.awaitsLog?.(name, stored, value)))
      return setConfirmed(change, cluster);
  }
  return cluster.setAttribute(change);
}
