import type { StatusReport } from '../api/requests.ts';
import type { SiteView } from '../api/site-views.ts';
import type { Row, Table } from './table.ts';

/** One line for each site. */
export function siteTable(status: StatusReport, sites: readonly SiteView[]): Table {
  const { self, raft } = status;
  const rows = sites.map(({ site, nodes, present, voters, roundTripMs }): Row => {
    const isHere = nodes.includes(self);
    const name = site ?? (sites.length === 1 ? '(all)' : '(none)');
    const isWhole = present.length === nodes.length;
    return [
      isHere && sites.length > 1 ? `${name} (here)` : name,
      {
        text: `${present.length} of ${nodes.length}`,
        mood: isWhole ? 'good' : present.length === 0 ? 'bad' : 'warn',
      },
      String(voters.length),
      roundTripMs === undefined ? '-' : `${roundTripMs < 1 ? '<1' : Math.round(roundTripMs)} ms`,
      raft.leader !== undefined && nodes.includes(raft.leader) ? raft.leader : '-',
    ];
  });
  return { head: ['SITE', 'NODES', 'VOTES', 'ROUND TRIP', 'LEADER'], rows };
}
