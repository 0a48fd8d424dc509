import type { Instant } from '../../../src/base/instant.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import type { TicketRecord } from '../../../src/features/sites/model/records.ts';
import { TicketVoter } from '../../../src/features/sites/model/ticket-voter.ts';

/** The voter of an arbiter, with a map as its file. */
export class SimArbiter {
  readonly name: string;
  readonly #now: () => Instant;
  readonly #file = new Map<string, TicketRecord>();
  #voter: TicketVoter | undefined;

  constructor(name: string, now: () => Instant) {
    this.name = name;
    this.#now = now;
    this.powerOn();
  }

  powerOff(): void {
    this.#voter = undefined;
  }

  powerOn(): void {
    this.#voter ??= new TicketVoter(this.#now());
  }

  loseDisk(): void {
    this.powerOff();
    this.#file.clear();
  }

  receive(from: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void {
    const voter = this.#voter;
    if (voter === undefined) return;
    const tickets = ballot.tickets.map((asked) => {
      const known = this.#file.get(asked.ticket);
      const { write, answer } = voter.judge(known, from, asked, undefined, this.#now());
      if (write !== undefined) this.#file.set(asked.ticket, write);
      return answer;
    });
    reply({ tickets });
  }
}
