import { incidentOf, isFailing, type Sighting } from '../../../model/health/health-status.ts';
import type { Case } from './judge.ts';
import type { Fault } from './verdict.ts';

/**
 * Whether a server with clients is left alone, because all other copies fail in the same way. The cause is then probably behind
 * them, and a restart can fail too. A standby shows whether a restart helps; if all copies have clients, the first that failed does.
 */
export function isSpared(known: Case, { cause }: Fault): boolean {
  const { self, config, check, status, placement, target, sightings } = known;
  if (check.runs === 'once' || status?.passed.includes('own') !== true) return false;
  // The report of a copy outlasts its stop, so one whose restart has failed still counts.
  const reports = sightings.filter(({ by, node }) => by === node && !config.nodes[node]?.standby);
  const others = reports.filter(({ node }) => node !== self);
  const isRestarted = ({ node }: Sighting): boolean =>
    incidentOf(status, node)?.restartedOn.includes(node) === true;
  const isAlike = (report: Sighting): boolean =>
    isFailing(report) &&
    (report.cause === cause || (report.cause === 'refused' && isRestarted(report)));
  const isComplete = placement.servers.every(
    ({ server }) => server.node === self || others.some(({ node }) => node === server.node),
  );
  if (others.length === 0 || !isComplete || !others.every(isAlike)) return false;
  if (!target.isCopy) return true;
  if (check.floating !== undefined || placement.servers.some(({ isCopy }) => !isCopy)) return false;
  const ownIndex = reports.find(({ node }) => node === self)?.index ?? Number.POSITIVE_INFINITY;
  return others.some((report) => report.index < ownIndex || isRestarted(report));
}
