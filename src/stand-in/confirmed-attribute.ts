import type { LocalReport } from '../api/requests.ts';
import { type AttributeChange, exit, type StandInContext, StandInError } from './stand-in.ts';

export interface Waiting {
  /** Resolves when it is time to look again, with false if the time is up. */
  readonly pause: () => Promise<boolean>;
}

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
  cluster: Pick<StandInContext, 'local' | 'setAttribute'>,
  { pause }: Waiting,
): Promise<void> {
  const { node, name, value } = change;
  const orders = node === undefined ? clusterOrders : nodeOrders;
  if (Object.hasOwn(orders, name)) {
    const instead = orders[name]?.replaceAll('NODE', node ?? '');
    throw new StandInError(exit.unimplemented, `${name} has no effect here; use: ${instead}`);
  }
  await cluster.setAttribute(change);
  do {
    const report = await cluster.local();
    if (report.quorate && committedValue(report, change) === value) return;
    // An agent that restarts forgets the values that it has not stored yet.
    if (acceptedValue(report, change) !== value) await cluster.setAttribute(change);
  } while (await pause());
  const message = `the cluster has not confirmed the change of ${name}; it may still happen. Check the quorum: holdfast status`;
  throw new StandInError(exit.timeout, message);
}

type Values = Readonly<Record<string, string>> | undefined;

function committedValue({ facts }: LocalReport, change: AttributeChange): string | undefined {
  const { node, name, scope } = change;
  if (scope === 'kept') return own(facts.kept?.[node ?? ''], name);
  return own(facts.members.find((member) => member.node === node)?.attributes, name);
}

function acceptedValue(report: LocalReport, change: AttributeChange): string | undefined {
  const { node, name, scope } = change;
  if (node === undefined) return own(report.shared, name);
  const found = report.nodes.find((item) => item.node === node);
  return own(scope === 'kept' ? found?.kept : found?.transient, name);
}

function own(values: Values, name: string): string | undefined {
  return values !== undefined && Object.hasOwn(values, name) ? values[name] : undefined;
}
