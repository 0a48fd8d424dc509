import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import type { Finding } from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** The floating addresses that a provider assigns. Undefined: there are none. */
    readonly providerAddresses?: readonly ProviderAddress[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly providers: ProviderProblemCode;
  }
}

export interface ProviderAddress {
  readonly resource: ResourceId;
  readonly address: string;
  /** Its name in a sentence. */
  readonly provider: string;
  /** Undefined: the resource does not run. */
  readonly holder: Holder | undefined;
  /** The other nodes whose calls fail. */
  readonly standbys: readonly { readonly node: NodeId; readonly trouble: string }[];
}

interface Holder extends Finding {
  readonly node: NodeId;
  /** The resource is in maintenance, so the node only reads. */
  readonly isLeftAlone: boolean;
  readonly sinceMs: number;
}

type ProviderProblemCode = 'address-elsewhere' | 'provider-fails';

/** An assignment is a warning for this time, and then critical. */
const USUAL_MS = 30_000;

export const featureStatus: FeatureStatus<ProviderProblemCode> = {
  problems: (status) =>
    (status.providerAddresses ?? []).flatMap((it) => [
      ...destinationProblems(it, status),
      ...callProblems(it),
    ]),
  meanings: {
    'address-elsewhere':
      'a node has a floating address, and its provider has not confirmed that it sends the packets there. The node keeps trying.',
    'provider-fails':
      "the calls of a node to a provider's API fail. Clients are served, but a floating address could not move to that node.",
  },
};

/** What an address waits for, as a sentence; undefined: it is assigned to its node, or does not run. */
export function waitText({ address, provider, holder }: ProviderAddress): string | undefined {
  if (holder === undefined || holder.destination.kind === 'here') return undefined;
  const { node, destination, trouble, isContested, isLeftAlone } = holder;
  const where =
    destination.kind === 'elsewhere'
      ? `sends ${address} to ${destination.server ?? 'no server'} instead of ${node}`
      : `has not confirmed that it sends ${address} to ${node}`;
  if (trouble !== undefined) return `${provider} ${where}: ${trouble}`;
  if (isLeftAlone) return `${provider} ${where}, and in maintenance the cluster changes nothing`;
  const rival = `it was taken away several times, so ${node} waits up to 5 min before it takes it back. Is a node cut off, or does another program assign it?`;
  return `${provider} ${where}: ${isContested ? rival : 'the assignment is under way'}`;
}

function destinationProblems(
  report: ProviderAddress,
  { wallMs }: StatusReport,
): readonly StatusProblem[] {
  const { resource, holder } = report;
  const text = waitText(report);
  if (text === undefined || holder === undefined) return [];
  const isHeldUp = holder.trouble !== undefined || holder.isContested || holder.isLeftAlone;
  const severity = isHeldUp || wallMs - holder.sinceMs >= USUAL_MS ? 'critical' : 'warning';
  return [
    problem(severity, 'address-elsewhere', resource, `${resource}: ${text}`, 'holdfast doctor'),
  ];
}

/** One for all nodes with the same trouble. */
function callProblems({
  resource,
  provider,
  holder,
  standbys,
}: ProviderAddress): readonly StatusProblem[] {
  const isHere = holder?.destination.kind === 'here';
  const own =
    isHere && holder.trouble !== undefined ? [{ node: holder.node, trouble: holder.trouble }] : [];
  return [...Map.groupBy([...own, ...standbys], ({ trouble }) => trouble)].map(([trouble, all]) => {
    const nodes = listText(all.map(({ node }) => node));
    const text = `${resource} may be unable to move, because the calls of ${nodes} to ${provider} fail: ${trouble}`;
    return problem('warning', 'provider-fails', resource, text, 'holdfast doctor');
  });
}
