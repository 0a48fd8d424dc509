import type { LocalReport } from '../api/requests.ts';
import { exit, type StandInContext, StandInError } from './stand-in.ts';

/** Where an attribute stands; without a node: in the cluster's options. */
export interface Place {
  readonly node: string | undefined;
  readonly scope: 'incarnation' | 'kept';
}

/** The named node; by default the one for which the agent works. Some agents use lower case. */
export function nodeName(
  given: string | undefined,
  environment: StandInContext['environment'],
  report: LocalReport,
): string {
  const isOwn = given === undefined || ['', 'localhost', 'auto'].includes(given);
  const wanted = isOwn ? (environment.OCF_RESKEY_CRM_meta_on_node ?? report.self) : given;
  const names = report.nodes.map(({ node }) => node);
  const found =
    names.find((node) => node === wanted) ??
    names.find((node) => node.toLowerCase() === wanted.toLowerCase());
  if (found === undefined) throw new StandInError(exit.noSuch, `there is no node ${wanted}`);
  return found;
}

/** All that holds at a place; of what is kept, agents' values go before those of the configuration. */
export function attributesAt(report: LocalReport, place: Place): Readonly<Record<string, string>> {
  if (place.node === undefined) return { ...clusterOptions(report), ...report.shared };
  const node = report.nodes.find((item) => item.node === place.node);
  if (place.scope === 'incarnation') return transientOf(report, place.node);
  return {
    ...node?.configured,
    ...node?.kept,
    // In Pacemaker these states are attributes.
    ...(node?.standby === true ? { standby: 'on' } : {}),
    ...(node?.maintenance === true ? { maintenance: 'on' } : {}),
  };
}

/** As in Pacemaker, other nodes no longer see these attributes when a node has left or is lost. */
export function transientOf(report: LocalReport, name: string): Readonly<Record<string, string>> {
  const member = report.facts.members.find(({ node }) => node === name);
  if (member?.presence !== 'joined' && name !== report.self) return {};
  return report.nodes.find(({ node }) => node === name)?.transient ?? {};
}

export function attributeAt(report: LocalReport, place: Place, name: string): string | undefined {
  const all = attributesAt(report, place);
  return Object.hasOwn(all, name) ? all[name] : undefined;
}

/** Pacemaker's cluster options, as far as agents ask for them. */
function clusterOptions({
  options,
  cluster,
  facts,
}: LocalReport): Readonly<Record<string, string>> {
  return {
    'cluster-name': cluster,
    // The agents of SAP HANA look for the other nodes only if this text contains a name that they know.
    'cluster-infrastructure': 'holdfast-in-place-of-corosync',
    'stonith-enabled': String(options.takeover === 'fencing'),
    'no-quorum-policy': 'stop',
    'maintenance-mode': String(options.maintenance),
    'symmetric-cluster': String(options.symmetric),
    'have-watchdog': 'false',
    'last-lrm-refresh': String(facts.index),
  };
}
