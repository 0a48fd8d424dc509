import type { Instant } from '../../../base/instant.ts';
import type { Ballot, BallotAnswer } from '../model/messages.ts';
import type { TicketRecord } from '../model/records.ts';
import { TicketVoter } from '../model/ticket-voter.ts';
import { TICKETS_MAX } from '../model.ts';

/** Also the tickets that were used once. */
const RECORDS_MAX = 10 * TICKETS_MAX;

/** What an arbiter knows about its votes beyond its file. It is made when the process starts. */
export class ArbiterVotes {
  readonly #upSince: Instant;
  /** The tickets for which an informed site has sent a ballot (K10). */
  readonly #informed = new Set<string>();
  #voter: TicketVoter;

  constructor(now: Instant) {
    this.#upSince = now;
    this.#voter = new TicketVoter(now, now);
  }

  boundTo(record: TicketRecord, now: Instant): string | undefined {
    return this.#voter.boundTo(record, now);
  }

  /** `write` makes the records durable, or throws; then this throws too. */
  answer(
    known: readonly TicketRecord[],
    from: string,
    ballot: Ballot,
    now: Instant,
    write: (records: readonly TicketRecord[]) => void,
  ): BallotAnswer {
    const records = new Map(known.map((record) => [record.ticket, record]));
    let isChanged = false;
    const answers = ballot.tickets.flatMap((asked) => {
      const record = records.get(asked.ticket);
      if (record === undefined && records.size >= RECORDS_MAX) return [];
      const verdict = this.#voter.judge(record, from, asked, undefined, now);
      if (verdict.write !== undefined) records.set(asked.ticket, verdict.write);
      isChanged ||= verdict.write !== undefined;
      return [verdict.answer];
    });
    try {
      if (isChanged) write([...records.values()]);
    } catch (error) {
      this.#voter = new TicketVoter(now, this.#upSince); // Its memory is ahead of the file.
      throw error;
    }
    for (const { ticket, isUninformed } of ballot.tickets) {
      if (isUninformed !== true && records.has(ticket)) this.#informed.add(ticket);
    }
    const tickets = answers.map((answer) =>
      this.#informed.has(answer.ticket) ? answer : { ...answer, isUninformed: true },
    );
    return { tickets };
  }
}
