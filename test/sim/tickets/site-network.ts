import { instant } from '../../../src/base/instant.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import type { EventQueue } from '../event-queue.ts';
import { SiteHost } from '../features/sites.ts';
import type { Simulation } from '../simulation.ts';
import { SimArbiter } from './sim-arbiter.ts';

export const ONE_WAY_MS = 40;

/** The lines between whole simulated clusters, and their arbiter `third`. */
export class SiteNetwork {
  /** Sites that reach no other one. */
  readonly cutOff: Set<string> = new Set();
  readonly #queue: EventQueue;
  readonly #arbiter: SimArbiter;
  readonly #clusters = new Map<string, Simulation>();

  constructor(queue: EventQueue) {
    this.#queue = queue;
    this.#arbiter = new SimArbiter('third', () => instant(queue.now));
  }

  connect(site: string, simulation: Simulation): void {
    const { hosts, queue, network } = simulation;
    this.#clusters.set(site, simulation);
    for (const host of hosts) {
      host.ports.of(SiteHost).lines = {
        toLeader(leader, arrive) {
          const to = hosts.find(({ id }) => id === leader);
          if (to === undefined || (to !== host && !network.reaches(host.index, to.index))) return;
          queue.after(1, () => arrive(to.ports.of(SiteHost)));
        },
        sendBallot: ({ id, site: to, ballot }, from) => {
          const { agent } = host;
          const answered = (answer: BallotAnswer): void => {
            if (host.agent === agent) from.feed({ kind: 'ballot', id, answer });
          };
          this.#carry(site, to, () =>
            this.#receive(site, to, ballot, (answer) =>
              this.#carry(to, site, () => answered(answer)),
            ),
          );
        },
      };
    }
  }

  #carry(from: string, to: string, arrive: () => void): void {
    if (!this.cutOff.has(from) && !this.cutOff.has(to)) this.#queue.after(ONE_WAY_MS, arrive);
  }

  #receive(from: string, to: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void {
    const cluster = this.#clusters.get(to);
    if (cluster === undefined) return this.#arbiter.receive(from, ballot, reply);
    const host = cluster.hosts.find(({ powered }) => powered);
    const question = { kind: 'ballot', from, ballot } as const;
    host?.ports.of(SiteHost).askLeader(question, (answer) => reply(answer as BallotAnswer));
  }
}
