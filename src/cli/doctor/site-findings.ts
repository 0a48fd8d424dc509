import { lacksThatMatter } from '../../api/readiness-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { type SiteView, siteViews } from '../../api/site-views.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { listText } from '../../model/reason-text.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { Finding } from './finding.ts';

/** Up to this round trip the loss of the leader takes at most 2 s. */
const ROUND_TRIP_MAX_MS = 150;

/** What goes wrong when a cluster has nodes on several sites. */
export function siteFindings(status: StatusReport | undefined): readonly Finding[] {
  if (status === undefined) return [];
  const views = siteViews(status);
  const named = views.filter(({ site }) => site !== undefined);
  if (named.length < 2) return [...distanceFindings(views, status), ...wishFindings(named, status)];
  return [
    ...voteFindings(named, status),
    ...distanceFindings(views, status),
    ...addressFindings(named, status),
    ...wishFindings(named, status),
  ];
}

/** A voter without a site counts as a place of its own. */
function voteFindings(
  sites: readonly SiteView[],
  { raft, twoNode }: StatusReport,
): readonly Finding[] {
  if (twoNode !== undefined) return [];
  return sites
    .filter(({ voters }) => 2 * voters.length >= raft.voters.length)
    .map(({ site, voters }) =>
      warning(
        `site ${site} has ${voters.length} of the ${raft.voters.length} votes: if it fails, the other nodes have no quorum and stop all resources`,
        sites.length === 2
          ? 'add a node or a witness on a third site'
          : 'let more nodes on the other sites vote: see `role` in the settings of the nodes',
      ),
    );
}

function distanceFindings(sites: readonly SiteView[], { self }: StatusReport): readonly Finding[] {
  return sites.flatMap(({ site, roundTripMs = 0 }) => {
    if (roundTripMs <= ROUND_TRIP_MAX_MS) return [];
    const place = site === undefined ? 'the nearest node without a site' : `site ${site}`;
    return warning(
      `the round trip from ${self} to ${place} is ${Math.round(roundTripMs)} ms: above ${ROUND_TRIP_MAX_MS} ms a failover takes several seconds`,
      'give far sites a cluster of their own, with tickets between the clusters',
    );
  });
}

function addressFindings(sites: readonly SiteView[], status: StatusReport): readonly Finding[] {
  const lacks = lacksThatMatter(status);
  const addresses = allPrimitives(status).filter(({ agent }) => kindOf(agent).setsAddresses);
  return addresses.flatMap(({ id }) => {
    const unable = new Set(
      lacks.filter(({ resources }) => resources.includes(id)).map(({ node }) => node),
    );
    const without = sites.filter(
      ({ present }) => present.length > 0 && present.every((node) => unable.has(node)),
    );
    if (without.length === 0 || without.length === sites.length) return [];
    const names = listText(without.map(({ site }) => site ?? ''));
    return warning(
      `the floating address ${id} cannot move to ${names}: no node there is in its network`,
      'give each site an address of its own, and let clients find the service by its name in DNS',
    );
  });
}

function wishFindings(sites: readonly SiteView[], { options }: StatusReport): readonly Finding[] {
  const { leaderSite } = options;
  const isPossible = sites.some(({ site, voters }) => site === leaderSite && voters.length > 0);
  if (leaderSite === undefined || isPossible) return [];
  const text = `leader-site has no effect: no voter is on site ${leaderSite}`;
  return [warning(text, 'correct that option, or the attribute `site` of the nodes')];
}

function warning(text: string, fix: string): Finding {
  return { severity: 'warning', topic: 'sites', node: undefined, text, fix };
}
