import {
  type LeaderQuestion,
  type LeaseAnswer,
  type SiteCall,
  type SiteNews,
  type StopDeadline,
  siteProtocol,
} from '../../../src/features/sites/model/protocol.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { World } from '../world.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world }) => new SiteHost(host, world),
};

/** What connects a host with its leader and with other sites. */
export interface SiteLines {
  toLeader(leader: NodeId, arrive: (host: SiteHost) => void): void;
  sendBallot(call: Extract<SiteCall, { kind: 'ballot' }>, from: SiteHost): void;
}

/** The port of one host. Only clusters of a `SiteClusters` have `sites:`, and so call it. */
export class SiteHost implements SimulatedPort<SiteCall> {
  readonly protocol: typeof siteProtocol = siteProtocol;
  lines: SiteLines | undefined;
  readonly warnings: string[] = [];
  readonly #host: PortHost;
  readonly #world: World;
  readonly #replies = new Map<number, (answer: unknown) => void>();
  #leader: NodeId | undefined;
  #deadlines: readonly StopDeadline[] = [];
  #nextId = 0;

  constructor(host: PortHost, world: World) {
    this.#host = host;
    this.#world = world;
  }

  poweredOff(): void {
    this.#deadlines = [];
  }

  perform(call: SiteCall): void {
    switch (call.kind) {
      case 'leader':
        this.#leader = call.leader;
        return;
      case 'make-identity':
        return this.feed({
          kind: 'identity',
          identity: { certificatePem: '', keyPem: '', fingerprint: '' },
        });
      case 'ballot':
        return this.lines?.sendBallot(call, this);
      case 'lease':
        return this.askLeader({ kind: 'lease', question: call.question }, (answer) =>
          this.feed({ kind: 'lease', id: call.id, answer: answer as LeaseAnswer }),
        );
      case 'reply':
        if (call.answer !== undefined) this.#replies.get(call.id)?.(call.answer);
        this.#replies.delete(call.id);
        return;
      case 'recall':
        return this.feed({ kind: 'recalled', deadlines: this.#deadlines }, 0);
      case 'remember':
        this.#deadlines = call.deadlines;
        return;
      case 'warn':
        this.warnings.push(call.text);
    }
  }

  askLeader(question: LeaderQuestion, answered: (answer: unknown) => void): void {
    if (this.#leader === undefined || this.#host.agent === undefined) return;
    this.lines?.toLeader(this.#leader, (leader) => {
      leader.#nextId += 1;
      leader.#replies.set(leader.#nextId, answered);
      leader.feed({ kind: 'asked', id: leader.#nextId, question });
    });
  }

  feed(news: SiteNews, afterMs = 1): void {
    const { agent, index } = this.#host;
    this.#world.onHost(index, afterMs, () => agent?.deliver(siteProtocol.answer(news)));
  }
}
