import { sortedBy } from '../base/order.ts';
import type { NodeId } from '../model/ids.ts';
import { siteOf } from '../model/nodes/sites.ts';
import type { StatusReport } from './requests.ts';
import { nodesInReach } from './view/seen-status.ts';

/** The nodes of a cluster that have the same attribute `site`, as the asked node sees them. */
export interface SiteView {
  /** Undefined: the nodes without that attribute. */
  readonly site: string | undefined;
  readonly nodes: readonly NodeId[];
  /** Those of them that take part now. */
  readonly present: readonly NodeId[];
  readonly voters: readonly NodeId[];
  /** The shortest round trip from the asked node to another one there, in ms; undefined: it hears none. */
  readonly roundTripMs: number | undefined;
}

/** By name; the nodes without a site come last. */
export function siteViews(status: StatusReport): readonly SiteView[] {
  const present = new Set(nodesInReach(status).map(({ node }) => node));
  const links = Map.groupBy(status.links, ({ peer }) => siteOf(status, peer));
  const members = Map.groupBy(status.facts.members, ({ node }) => siteOf(status, node));
  const views = [...members].map(([site, group]): SiteView => {
    const nodes = group.map(({ node }) => node);
    const times = (links.get(site) ?? []).flatMap(({ up, rttMs }) => (up ? (rttMs ?? []) : []));
    return {
      site,
      nodes,
      present: nodes.filter((node) => present.has(node)),
      voters: nodes.filter((node) => status.raft.voters.includes(node)),
      roundTripMs: times.length === 0 ? undefined : Math.min(...times),
    };
  });
  return sortedBy(views, ({ site }) => (site === undefined ? '1' : `0${site}`));
}
