import { addMs, instant } from '../../../src/base/instant.ts';
import { emptyRecord } from '../../../src/features/sites/model/records.ts';
import { TicketVoter } from '../../../src/features/sites/model/ticket-voter.ts';
import { SiteLeader } from '../../../src/features/sites/node/site-leader.ts';
import { TicketCourse } from '../../../src/features/sites/node/ticket-course.ts';
import { TicketGuard } from '../../../src/features/sites/node/ticket-guard.ts';
import { Votes } from '../../../src/features/sites/node/votes.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { hostBugs } from './host-faults.ts';
import { returnBugs } from './return-bugs.ts';
import { runTickets } from './run-tickets.ts';
import { type PortBug, STOP_MS } from './ticket-world.ts';

export interface TicketBug {
  readonly name: string;
  /** The rule of docs/dev/model/tickets.md that it breaks. */
  readonly rule: string;
  /** A seed that finds it at present, so that the search is quick. */
  readonly firstSeed: number;
  readonly port?: PortBug;
  /** The beginning of the failure that shows it; by default `two sites`. */
  readonly leadsTo?: string | undefined;
  /** It needs hearts that keep deadlines, or the faults of `host-faults.ts`. */
  readonly hasHostTroubles?: boolean | undefined;
  /** Returns the undo. */
  readonly install?: () => () => void;
}

type Judged = Parameters<TicketVoter['judge']>;

function judging(change: (...args: Judged) => Judged): () => () => void {
  return () => replaceMethod(TicketVoter, 'judge', (judge, args) => judge(...change(...args)));
}

/** The voters wait less than the holder may need. */
function shorterHold(byMs: number): () => () => void {
  return judging((known, from, ballot, ...rest) => [
    known,
    from,
    { ...ballot, holdMs: ballot.holdMs - byMs },
    ...rest,
  ]);
}

export const ticketBugs: readonly TicketBug[] = [
  {
    name: 'a vote counts from the latest moment at which it can arrive',
    rule: 'K1',
    firstSeed: 4,
    install: () =>
      replaceMethod(Votes, 'add', (add, [site, sentAt, ...rest]) =>
        add(site, addMs(sentAt, 5000), ...rest),
      ),
  },
  {
    name: 'a site votes for another one while it has the ticket',
    rule: 'K2',
    firstSeed: 7,
    install: judging((known, from, ballot, _user, now) => [known, from, ballot, undefined, now]),
  },
  {
    name: 'the hold ignores the stop timeouts',
    rule: 'K2',
    firstSeed: 7,
    install: shorterHold(STOP_MS),
  },
  {
    name: 'the hold ignores an agent that hangs',
    rule: 'K2',
    firstSeed: 2,
    install: shorterHold(9000),
  },
  {
    name: 'a new leader or a restarted arbiter is bound to no site',
    rule: 'K3',
    firstSeed: 56,
    install() {
      const renewed = new WeakSet<TicketVoter>();
      const undos = [
        replaceMethod(TicketVoter, 'boundTo', (boundTo, args, voter) =>
          renewed.has(voter) ? boundTo(...args) : undefined,
        ),
        replaceMethod(TicketVoter, 'judge', (judge, args, voter) => {
          const verdict = judge(...args);
          if (verdict.answer.isGranted) renewed.add(voter);
          return verdict;
        }),
      ];
      return () => undos.map((undo) => undo());
    },
  },
  {
    name: 'a vote leaves before its entry is applied',
    rule: 'K3',
    firstSeed: 46,
    port: 'answer-before-write',
  },
  { name: 'a replaced leader votes', rule: 'K3', firstSeed: 23, port: 'unconfirmed-leader' },
  {
    name: 'the takeover counts from the revocation, not from the stop',
    rule: 'K4',
    firstSeed: 4,
    install: () =>
      replaceMethod(TicketCourse, 'next', (next, [situation]) => {
        const isActive = situation.facts.isActive && situation.facts.local !== 'revoked';
        return next({ ...situation, facts: { ...situation.facts, isActive } });
      }),
  },
  {
    name: 'a late release frees a newer vote',
    rule: 'K4',
    firstSeed: 49,
    install: judging((known, from, ballot, ...rest) => {
      const serial = Math.max(ballot.serial, known?.vote?.site === from ? known.vote.serial : 0);
      return [known, from, { ...ballot, serial }, ...rest];
    }),
  },
  {
    name: 'a node starts without a lease',
    rule: 'K5',
    firstSeed: 2,
    install: () => replaceMethod(TicketGuard, 'veto', () => undefined),
  },
  {
    name: 'only the leader stops the resources',
    rule: 'K5',
    firstSeed: 1,
    install: () =>
      replaceMethod(TicketGuard, 'advance', (advance, args) =>
        advance(...args).filter(({ kind }) => kind !== 'kill'),
      ),
  },
  {
    name: 'a new leader forgets the end of the lease, and gives a whole one',
    rule: 'K5',
    firstSeed: 1,
    install: () =>
      replaceMethod(TicketCourse, 'term', (term, [situation, ...rest]) => {
        const { now, facts, record } = situation;
        const known = term(situation, ...rest);
        if (Number.isFinite(known.stopBy) || record.claim?.phase !== 'holding') return known;
        const leaseUntil = addMs(now, facts.times.leaseMs);
        return { leaseUntil, stopBy: instant(leaseUntil + facts.times.stopMs) };
      }),
  },
  {
    name: 'a restarted agent forgets its deadline',
    rule: 'K5',
    firstSeed: 76,
    port: 'deadline-forgotten',
  },
  {
    name: 'only the newest list of sites counts',
    rule: 'K6',
    firstSeed: 61,
    install: () =>
      replaceMethod(SiteLeader, 'advance', (advance, [view, ...rest]) => {
        if (view.state.electorates.length > 0) view.state.electorates = [view.electorate];
        return advance(view, ...rest);
      }),
  },
  {
    name: 'an arbiter without its disk votes immediately',
    rule: 'K7',
    firstSeed: 239,
    install: judging((known, from, ballot, ...rest) => [
      known ?? { ...emptyRecord(ballot.ticket), epoch: 1 },
      from,
      ballot,
      ...rest,
    ]),
  },
  ...returnBugs,
  ...hostBugs,
];

/** The first seed in which the bug leads to its failure; undefined: none of them. */
export function huntTicketBug(bug: TicketBug, seeds: number): number | undefined {
  const undo = bug.install?.();
  try {
    for (let seed = bug.firstSeed; seed < bug.firstSeed + seeds; seed += 1) {
      const { failure } = runTickets(seed, bug.port, undefined, bug.hasHostTroubles === true);
      if (failure?.startsWith(bug.leadsTo ?? 'two sites')) return seed;
    }
    return undefined;
  } finally {
    undo?.();
  }
}
