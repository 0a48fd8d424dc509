import { instant } from '../../../src/base/instant.ts';
import { ArbiterVotes } from '../../../src/features/sites/arbiter/arbiter-votes.ts';
import type { TicketRecord } from '../../../src/features/sites/model/records.ts';
import { LeaseStart } from '../../../src/features/sites/node/lease-start.ts';
import type { Situation } from '../../../src/features/sites/node/situation.ts';
import { TicketCourse } from '../../../src/features/sites/node/ticket-course.ts';
import { replaceMethod } from '../bugs/bug.ts';
import type { TicketBug } from './ticket-bugs.ts';

const longAgo = instant(Number.NEGATIVE_INFINITY);

/** The start of a lease is judged by other facts. */
function beginning(change: (situation: Situation) => Partial<Situation>): () => () => void {
  return () =>
    replaceMethod(LeaseStart, 'mayBegin', (mayBegin, [situation, ...rest]) =>
      mayBegin({ ...situation, ...change(situation) }, ...rest),
    );
}

function steering(change: (next: TicketRecord, record: TicketRecord) => TicketRecord) {
  return (): (() => void) =>
    replaceMethod(TicketCourse, 'next', (next, [situation]) =>
      change(next(situation), situation.record),
    );
}

/** The bugs that only show when a site or an arbiter returns, or when a disk fails. */
export const returnBugs: readonly TicketBug[] = [
  {
    name: 'an arbiter answers after a write error',
    rule: 'K3',
    firstSeed: 5,
    install: () =>
      replaceMethod(ArbiterVotes, 'answer', (answer, [known, from, ballot, now, write]) =>
        answer(known, from, ballot, now, (records) => {
          try {
            write(records);
          } catch {
            // The bug.
          }
        }),
      ),
  },
  {
    name: 'an arbiter has only one file',
    rule: 'K3',
    firstSeed: 2,
    port: 'copy-unread',
    leadsTo: 'lost state',
  },
  {
    name: 'a confirmation is a vote although a majority answers',
    rule: 'K8',
    firstSeed: 42,
    install: steering((next) =>
      next.claim?.withMajority ? { ...next, claim: { ...next.claim, withMajority: false } } : next,
    ),
  },
  {
    name: 'an arbiter from a snapshot votes immediately',
    rule: 'K9',
    firstSeed: 2,
    install: beginning(({ answerOf }) => ({
      answerOf(site) {
        const answer = answerOf(site);
        return answer && { ...answer, upMs: undefined };
      },
    })),
  },
  {
    name: 'a site from a snapshot counts its own vote immediately',
    rule: 'K9',
    firstSeed: 5,
    install: beginning(() => ({ upSince: longAgo })),
  },
  {
    name: 'a site that was off begins a lease with an arbiter that was off',
    rule: 'K10',
    firstSeed: 3,
    install: () => replaceMethod(LeaseStart, 'listen', (_listen, _args, it) => it.hold(longAgo)),
  },
  {
    name: 'a site takes over from one that needs no majority',
    rule: 'K10',
    firstSeed: 5,
    install: steering((next) =>
      next.last?.basis ? { ...next, last: { ...next.last, basis: undefined } } : next,
    ),
  },
  {
    name: 'a confirmation takes the next epoch',
    rule: 'K11',
    firstSeed: 22,
    leadsTo: 'old data',
    install: steering((next, record) => {
      if (record.claim !== undefined || !next.claim?.off.length) return next;
      const epoch = Math.max(record.epoch, record.last?.epoch ?? 0) + 1;
      return { ...next, epoch, claim: { ...next.claim, epoch } };
    }),
  },
  {
    name: 'a site that was set up again keeps its tenure',
    rule: 'K12',
    firstSeed: 86,
    leadsTo: 'no rest',
    install: steering((next, record) =>
      next.last?.end?.isForgotten && record.last?.end === undefined ? record : next,
    ),
  },
];
