import type { StatusReport } from '../../api/requests.ts';
import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';
import type { Screen } from '../../screen/status-screen.ts';

declare module '../../cli/feature-commands.ts' {
  interface FeatureCommands {
    /** Its lines at the end of `site status`. */
    siteLines?(status: StatusReport, screen: Screen): Promise<readonly string[]>;
  }
}

export const featureCommands: FeatureCommands = {
  noun: 'site',
  commands: {
    ...loadVerbs('site', 'status token join remove drill', () => import('./cli/site-commands.ts')),
    ...loadVerbs('arbiter', 'run status token remove', () => import('./cli/arbiter.ts')),
    ...loadVerbs('ticket', 'grant revoke move', () => import('./cli/ticket-commands.ts')),
  },
  subject: 'nodes',
  after: { list: 'quorum' },
  isWrittenInFile: true,
  doubts: async (before, after, client) => {
    const { ticketDoubts } = await import('./cli/ticket-doubts.ts');
    // The watchdogs of the nodes lengthen a takeover.
    const status = after.tickets && (await client.status().catch(() => undefined));
    return ticketDoubts(before, after, status?.facts.members);
  },
};
