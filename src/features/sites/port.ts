import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { NodeId } from '../../model/ids.ts';
import { journal } from '../../runtime/journal.ts';
import { RareJournal } from '../../runtime/service/rare-journal.ts';
import { readDeadlines, writeDeadlines } from './host/deadline-file.ts';
import { reasonOf } from './host/site-wire.ts';
import { BALLOT_TOPIC, type Ballot, readBallot, readBallotAnswer } from './model/messages.ts';
import {
  type LeaderQuestion,
  type LeaseAnswer,
  type SiteCall,
  type SiteNews,
  type StopDeadline,
  siteProtocol,
} from './model/protocol.ts';
import { siteLinkOf } from './port/site-link.ts';
import type { SiteNetwork } from './port/site-network.ts';

declare module '../../api/host-questions.ts' {
  interface HostAnswers {
    readonly sites: { readonly kind: 'site-reply'; readonly answer: unknown };
  }
}

const BALLOT_MS = 3000;
/** For the leader of this cluster. */
const REPLY_MS = 2000;

export const featurePort: FeaturePort = { open: (around) => new SitePort(around) };

/** Carries ballots between sites, and questions to the leader. The network is loaded only where there are sites. */
class SitePort implements Port<SiteCall> {
  readonly protocol = siteProtocol;
  readonly #around: PortAround;
  readonly #replies = new Map<number, (answer: unknown) => void>();
  readonly #journal = new RareJournal();
  #loading: Promise<void> | undefined;
  #network: SiteNetwork | undefined;
  #leader: NodeId | undefined;
  #nextId = 0;

  constructor(around: PortAround) {
    this.#around = around;
    siteLinkOf(around).answer(BALLOT_TOPIC, (from, ballot) =>
      this.#askLeader({ kind: 'ballot', from, ballot: readBallot(ballot) }),
    );
  }

  get trouble(): readonly string[] {
    const trouble = this.#network?.trouble;
    return trouble === undefined ? [] : [trouble];
  }

  look(): void {
    if (this.#around.state().config?.sites !== undefined) void this.#load();
    this.#network?.look();
  }

  perform(call: SiteCall): void {
    switch (call.kind) {
      case 'leader':
        this.#leader = call.leader;
        return;
      case 'make-identity':
        return void import('./host/site-identity.ts')
          .then((module) => module.createIdentity())
          .then((identity) => this.#feed({ kind: 'identity', identity }));
      case 'ballot':
        return void this.#sendBallot(call.id, call.site, call.ballot);
      case 'lease':
        return void this.#askLeader({ kind: 'lease', question: call.question }).then(
          (answer) => this.#feed({ kind: 'lease', id: call.id, answer: answer as LeaseAnswer }),
          () => undefined, // The node asks again.
        );
      case 'reply':
        return this.#replies.get(call.id)?.(call.answer);
      case 'recall':
        return this.#feed({
          kind: 'recalled',
          deadlines: readDeadlines(this.#around.directories.run),
        });
      case 'remember':
        return this.#remember(call.deadlines);
      case 'warn':
        return journal('error', `agent: ${call.text}`);
    }
  }

  /** Another node passes a question on, because it takes this one for the leader. */
  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host') return undefined;
    const { question } = request;
    if (question.kind !== 'site-ballot' && question.kind !== 'site-lease') return undefined;
    return this.#askMachine(question.question as LeaderQuestion).then((answer) => ({
      kind: 'host',
      node: this.#around.self,
      answer: { kind: 'site-reply', answer },
      clock: undefined,
    }));
  }

  close(): void {
    this.#network?.close();
  }

  #load(): Promise<void> {
    this.#loading ??= import('./port/site-network.ts').then((module) => {
      this.#network = new module.SiteNetwork(this.#around);
    });
    return this.#loading;
  }

  #feed(news: SiteNews): void {
    this.#around.feed(siteProtocol.answer(news));
  }

  #remember(deadlines: readonly StopDeadline[]): void {
    try {
      writeDeadlines(this.#around.directories.run, deadlines);
    } catch (error) {
      const text = `agent: cannot save the deadlines of tickets: ${reasonOf(error)}`;
      this.#journal.warn('deadlines', text);
    }
  }

  async #sendBallot(id: number, site: string, ballot: Ballot): Promise<void> {
    await this.#load();
    const answer = await siteLinkOf(this.#around)
      .ask(site, BALLOT_TOPIC, ballot, BALLOT_MS)
      .then(readBallotAnswer)
      .catch(reasonOf);
    this.#feed({ kind: 'ballot', id, answer });
  }

  async #askLeader(question: LeaderQuestion): Promise<unknown> {
    const node = this.#leader;
    await undefined; // A call of the machine must return before the machine gets its next input.
    if (node === undefined) throw new Error('its cluster has no leader');
    // Two kinds, because a node answers only a few questions of one kind at a time.
    const kind = question.kind === 'ballot' ? 'site-ballot' : 'site-lease';
    const response = await this.#around.ask({
      kind: 'ask-host',
      node,
      question: { kind, question },
    });
    const reply = response.kind === 'host' ? response.answer : undefined;
    if (reply?.kind === 'site-reply' && reply.answer !== undefined) return reply.answer;
    throw new Error('the leader of its cluster does not answer');
  }

  #askMachine(question: LeaderQuestion): Promise<unknown> {
    const { promise, resolve } = Promise.withResolvers<unknown>();
    this.#nextId += 1;
    const id = this.#nextId;
    const timer = setTimeout(() => resolve(undefined), REPLY_MS);
    this.#replies.set(id, resolve);
    this.#feed({ kind: 'asked', id, question });
    return promise.finally(() => {
      clearTimeout(timer);
      this.#replies.delete(id);
    });
  }
}
