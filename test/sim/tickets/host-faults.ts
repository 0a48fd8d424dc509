/* Agents that greet and die, hearts that restart, and wall clocks that are years ahead. */
import type { Prng } from '../../../src/base/prng.ts';
import { TicketDeadlines } from '../../../src/core/membership/ticket-deadlines.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { together, YEAR_MS } from '../lasting-faults.ts';
import { between } from '../random-streams.ts';
import type { Fault } from './site-faults.ts';
import type { TicketBug } from './ticket-bugs.ts';

/** They draw from `prng` alone. */
export function hostTroubles(prng: Prng): Readonly<Record<string, Fault>> {
  return {
    'has write errors, so its agents greet and die'(_group, site, ms) {
      site.stick(ms);
      site.changeLeader(ms, 0);
      return together(site.nodes.map((node) => node.loopAgent(between(prng, 300, 3000))));
    },
    'restarts its hearts'(_group, site) {
      for (const node of site.nodes) node.restartHeart(between(prng, 20, 5000));
      return undefined;
    },
    'has a wall clock that is years ahead'(_group, site) {
      const byMs = Math.round(between(prng, 1, 10) * YEAR_MS);
      site.aheadMs += byMs;
      return () => {
        site.aheadMs -= byMs;
      };
    },
  };
}

export const hostBugs: readonly TicketBug[] = [
  {
    name: 'the heart ignores the deadline',
    rule: 'K5',
    firstSeed: 1,
    hasHostTroubles: true,
    install: () => replaceMethod(TicketDeadlines, 'due', (due) => due(-1)),
  },
  {
    name: 'an agent greets an older heart, and dies before it looks at the deadline',
    rule: 'K5',
    firstSeed: 11,
    hasHostTroubles: true,
    port: 'greets-first',
  },
  {
    name: 'a leader counts leases and votes by its wall clock',
    rule: 'K1',
    firstSeed: 7,
    hasHostTroubles: true,
    port: 'wall-clock-decides',
  },
];
