import { addMs } from '../../../src/base/instant.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import type { LeaseAnswer, LeaseQuestion } from '../../../src/features/sites/model/protocol.ts';
import type {
  Claim,
  Electorate,
  TicketRecord,
  TicketWish,
  Vote,
} from '../../../src/features/sites/model/records.ts';
import { type TicketTimes, ticketTimes } from '../../../src/features/sites/model/ticket-times.ts';
import type { TicketConfig } from '../../../src/features/sites/model.ts';
import { type LeaderEffect, SiteLeader } from '../../../src/features/sites/node/site-leader.ts';
import type { LocalState, SiteView } from '../../../src/features/sites/node/site-view.ts';
import { applyCommand, type SiteState } from '../../../src/features/sites/state/site-state.ts';
import { isReturnSafe, wishWrite } from '../../../src/features/sites/state/wishes.ts';
import { sites } from '../../../src/features/sites/state.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { between } from '../random-streams.ts';
import { primitive, sampleConfig } from '../sample-cluster.ts';
import { SimNode } from './sim-node.ts';
import { Alarm, DriftingClock, TICKET, type TicketWorld, type Voter } from './ticket-world.ts';

/** Where the log has the resource. */
interface Place {
  readonly node: SimNode;
  readonly incarnation: number;
  readonly step: 'start' | 'run' | 'stop';
  readonly order: number;
}

/** What a node reads of the log. */
export interface Applied {
  readonly index: number;
  readonly claim: Claim | undefined;
  readonly local: LocalState;
  readonly place: Place | undefined;
  readonly times: TicketTimes;
}

interface Term {
  readonly leader: SiteLeader;
  readonly clock: DriftingClock;
  readonly alarm: Alarm;
  readonly replies: Map<number, (answer: BallotAnswer) => void>;
  /** Its entries that are not committed. */
  writing: number;
  /** Set when another leader has replaced it: what it knew then. It may not know that it was replaced. */
  frozen?: SiteView;
  isOver?: true;
  /** After it was replaced, this site reaches only it, and no other one does; undefined: it is a matter of chance. */
  reachedBy?: string | undefined;
}

const cluster = sampleConfig([primitive('db', { kind: 'process' })], {}, [
  { kind: 'ticket', id: 'rule', ticket: TICKET, resources: [{ resource: resourceId('db') }] },
]);

/**
 * A cluster with the product's leader and section. Raft is reduced to what it promises: one log, whose entries are committed
 * late or are lost with their leader, and leaders that do not know that they were replaced.
 */
export class SimSite implements Voter {
  readonly name: string;
  readonly nodes: readonly SimNode[];
  readonly state: SiteState = sites.empty();
  isOn = true;
  run = 0;
  /** Why its data is not fit. */
  unfit: string | undefined;
  /** The number of entries that were committed. */
  index = 0;
  /** How far its wall clock is ahead. */
  aheadMs = 0;
  /** The longest time for a message between its nodes. */
  delayMaxMs = 5;
  /** Called when its vote for another site is appended, and not yet committed. */
  onNewVote: ((site: string) => void) | undefined;
  readonly #world: TicketWorld;
  #electorate: Electorate;
  #config: TicketConfig;
  #local: LocalState = 'revoked';
  #place: Place | undefined;
  #view: SiteView | undefined;
  #term: Term | undefined;
  #former: Term | undefined;
  /** The leaders since the last loss of power. */
  #terms: Term[] = [];
  #onSinceMs = 0;
  #entries: { readonly term: Term | undefined; readonly apply: () => void }[] = [];
  #stuckUntilMs = 0;
  #isCommitting = false;
  #isScheduling = false;
  #nextId = 0;

  constructor(world: TicketWorld, name: string, electorate: Electorate, config: TicketConfig) {
    this.#world = world;
    this.name = name;
    this.#electorate = electorate;
    this.#config = config;
    this.nodes = [new SimNode(world, this), new SimNode(world, this)];
    this.changeLeader(0, 0);
  }

  get times(): TicketTimes {
    return ticketTimes(cluster, this.#config);
  }

  get record(): TicketRecord | undefined {
    return this.state.records.get(TICKET);
  }

  /** Its claim is manual, or counts sites that are off. */
  get needsNoMajority(): boolean {
    const claim = this.record?.claim;
    return claim !== undefined && (claim.isManual || claim.off.length > 0);
  }

  /** All its entries are committed. */
  get isIdle(): boolean {
    return this.#entries.length === 0;
  }

  /** The sites whose votes count here. */
  get voters(): readonly string[] {
    return [this.#electorate, ...this.state.electorates].flatMap(({ voters }) => voters);
  }

  /** `ticket grant` with the checks of the product. Returns whether it was accepted. */
  grant(off: readonly string[] = []): boolean {
    if (this.#term === undefined || this.#isStuck) return false;
    const usual = { ticket: TICKET, action: 'grant', isForced: false, by: 'a person' } as const;
    const atMs = this.#viewOf(this.#term).wallMs;
    const write = wishWrite(this.state, this.#clusterConfig(), { ...usual, off, atMs });
    if (write.kind !== 'append') return false;
    this.#append(undefined, () => applyCommand(this.state, write.command, 0));
    return true;
  }

  /** `ticket grant` with `--is-off` for each silent cluster; undefined: there is none, or it is refused. */
  confirmSilentSites():
    | { off: readonly string[]; isWarned: boolean; isManual: boolean }
    | undefined {
    const { contacts } = this.state;
    const off = this.#electorate.clusters.filter((site) => contacts.get(site)?.trouble);
    const isWarned = !isReturnSafe(this.state, this.#clusterConfig(), TICKET);
    const isManual = this.#config.failover === 'manual';
    return off.length > 0 && this.grant(off) ? { off, isWarned, isManual } : undefined;
  }

  /** Returns what gives it the log of this moment, while it is off. Its configuration stays. */
  snapshot(): () => void {
    const state = structuredClone(this.state);
    const local = this.#local;
    return () => this.#replaceLog(state, local);
  }

  /** While it is off: a new cluster with its name and configuration, which has joined the others. */
  rebuild(): void {
    this.#replaceLog({ ...sites.empty(), trusted: this.state.trusted }, 'revoked');
  }

  /** That site has a new key. */
  trust(site: string): void {
    const trusted = { site, fingerprint: `${this.#world.queue.now}` };
    this.#append(undefined, () => applyCommand(this.state, { kind: 'trust', trusted }, 0));
  }

  configure(change: Partial<TicketConfig>, electorate?: Electorate): void {
    this.#append(undefined, () => {
      this.#config = { ...this.#config, ...change };
      this.#electorate = electorate ?? this.#electorate;
    });
  }

  wish(asked: Pick<TicketWish, 'action' | 'to'> & Partial<TicketWish>): void {
    const epoch = this.state.records.get(TICKET)?.last?.epoch ?? 0;
    const usual = { ticket: TICKET, epoch, off: [], isForced: false, by: 'a person' };
    const wish = { ...usual, atMs: this.#world.queue.now + this.aheadMs, ...asked };
    this.#append(undefined, () => applyCommand(this.state, { kind: 'wish', wish }, 0));
  }

  /** The next leader begins after `gapMs`; the present one believes for `lingerMs` that it leads. */
  changeLeader(gapMs: number, lingerMs: number, reachedBy?: string): void {
    const { queue, prng } = this.#world;
    const former = this.#term;
    if (former !== undefined) {
      former.frozen = { ...this.#look(), state: structuredClone(this.state) };
      former.reachedBy = reachedBy;
      this.#former = former;
      queue.after(lingerMs, () => Object.assign(former, { isOver: true }));
      const kept = prng.integer(0, this.#entries.length);
      this.#entries = this.#entries.filter(({ term }, i) => term === undefined || i < kept);
    }
    this.#term = undefined;
    const elect = (): void => {
      if (!this.isOn || this.#term !== undefined) return;
      if (this.#isStuck || this.#entries.length > 0) return queue.after(200, elect);
      const clock = new DriftingClock(this.#world, () =>
        this.#world.bug === 'wall-clock-decides' ? this.aheadMs : 0,
      );
      // Its agent has run since the site started, or has only just started.
      const upMs = this.#nextId % 4 === 0 ? 0 : 0.999 * (queue.now - this.#onSinceMs);
      const leader = new SiteLeader(clock.now, addMs(clock.now, -upMs), 0);
      const alarm = new Alarm(queue, () => this.#step(term));
      const term: Term = { leader, clock, alarm, replies: new Map(), writing: 0 };
      this.#term = term;
      this.#terms.push(term);
      this.#step(term);
      this.schedule();
    };
    queue.after(gapMs, elect);
  }

  /** Nothing is committed for a while, as with full disks. The nodes keep their leases. */
  stick(ms: number): void {
    this.#stuckUntilMs = Math.max(this.#stuckUntilMs, this.#world.queue.now + ms);
  }

  powerOff(): void {
    this.isOn = false;
    this.changeLeader(0, 0);
    for (const term of this.#terms.splice(0)) term.isOver = true;
    for (const node of this.nodes) node.powerOff();
  }

  powerOn(): void {
    if (this.isOn) return;
    this.isOn = true;
    this.run += 1;
    this.#onSinceMs = this.#world.queue.now;
    for (const node of this.nodes) node.powerOn();
    this.changeLeader(between(this.#world.prng, 100, 3000), 0);
  }

  receive(from: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void {
    const term = this.#reached(from);
    if (term === undefined) return;
    // K3: a majority of the cluster confirms the leader now; the ballot may be judged much later.
    if (term !== this.#term && this.#world.bug !== 'unconfirmed-leader') return;
    this.#inside(() => {
      this.#nextId += 1;
      term.replies.set(this.#nextId, reply);
      term.leader.received(this.#nextId, from, ballot);
      this.#step(term);
    });
  }

  askLease(question: LeaseQuestion, answered: (answer: LeaseAnswer) => void): void {
    const term = this.#reached();
    if (term === undefined) return;
    const answer = term.leader.lease(question, this.#viewOf(term), term.clock.now);
    this.#inside(() => answered(answer));
  }

  /** The result of an order. */
  report(order: number, isRunning: boolean): void {
    this.#append(undefined, () => {
      if (this.#place?.order !== order) return;
      this.#place = isRunning ? { ...this.#place, step: 'run' } : undefined;
    });
  }

  /** The scheduler: it may order a start just before the entry that revokes the ticket is applied. */
  schedule(): void {
    if (this.#term === undefined || this.#isScheduling) return;
    const place = this.#place;
    const isWanted = this.#local === 'granted';
    const node = this.#world.prng.pick(this.nodes);
    const order = (): number => this.index + 1;
    let next: () => Place | undefined;
    if (place === undefined) {
      if (!isWanted) return;
      const { incarnation } = node;
      next = () => ({ node, incarnation, step: 'start', order: order() });
    } else if (place.incarnation !== place.node.incarnation) next = () => undefined;
    else if (place.step === 'run' && !isWanted)
      next = () => ({ ...place, step: 'stop', order: order() });
    else return;
    this.#isScheduling = true;
    this.#append(undefined, () => {
      this.#isScheduling = false;
      if (this.#place === place) this.#place = next();
    });
  }

  get #isStuck(): boolean {
    return this.#world.queue.now < this.#stuckUntilMs;
  }

  #replaceLog(state: SiteState, local: LocalState): void {
    Object.assign(this.state, state);
    this.#local = local;
    this.#place = undefined;
    this.#view = undefined;
    this.#entries = this.#entries.filter(({ term }) => term === undefined);
  }

  #clusterConfig(): ClusterConfig {
    const { voters, clusters } = this.#electorate;
    const all = voters.map((id) => ({ id, at: [], arbiter: !clusters.includes(id) }));
    return { ...cluster, name: this.name, sites: all, tickets: [this.#config] };
  }

  /** The node that takes itself for the leader. */
  #reached(from?: string): Term | undefined {
    const former = this.#former?.isOver ? undefined : this.#former;
    if (former?.reachedBy !== undefined) return former.reachedBy === from ? former : this.#term;
    return former !== undefined && this.#world.prng.chance(0.5) ? former : this.#term;
  }

  #inside(action: () => void): void {
    this.#world.queue.after(between(this.#world.prng, 0.1, this.delayMaxMs), action);
  }

  #viewOf(term: Term): SiteView {
    return { ...(term.frozen ?? this.#look()), wallMs: this.#world.queue.now + this.aheadMs };
  }

  #look(): SiteView {
    if (this.#view !== undefined && this.#view.tickets[0]?.readiness.unfit === this.unfit) {
      return this.#view;
    }
    const config = this.#config;
    const local = this.#local;
    const place = this.#place;
    const isManual = config.failover === 'manual';
    const isRunning = place?.step === 'run' && local === 'granted';
    const facts = {
      ticket: TICKET,
      config,
      local,
      times: this.times,
      isActive: place !== undefined,
      isFailing: false,
      isBusy: false,
      canRun: true,
      readiness: {
        ticket: TICKET,
        isManual,
        unfit: this.unfit,
        holdMs: this.times.holdMs,
        isRunning,
      },
    };
    const { name: self, state } = this;
    this.#view = { self, state, electorate: this.#electorate, tickets: [facts], wallMs: 0 };
    return this.#view;
  }

  #step(term: Term): void {
    if (term.isOver) return;
    const effects = term.leader.advance(this.#viewOf(term), term.writing > 0, term.clock.now);
    for (const effect of effects) this.#perform(effect, term);
    term.alarm.set(term.clock, term.leader.deadline(term.writing > 0));
  }

  #perform(effect: LeaderEffect, term: Term): void {
    switch (effect.kind) {
      case 'ballot':
        return this.#world.ask(this.name, effect.site, effect.ballot, (answer) => {
          term.leader.answered(effect.id, answer);
          this.#step(term);
        });
      case 'reply':
        term.replies.get(effect.id)?.(effect.answer as BallotAnswer);
        term.replies.delete(effect.id);
        return;
      case 'append':
        this.#append(term, () => {
          this.#world.note(() => `${this.name}: ${JSON.stringify(effect.command)}`);
          const before = this.record;
          applyCommand(this.state, effect.command, 0);
          if (this.record !== undefined) this.#world.recorded(this.name, before, this.record);
        });
        if (effect.command.kind === 'records') this.#voting(term, effect.command.records[0]?.vote);
        return;
      case 'set-local':
        return this.#append(term, () => {
          this.#local = effect.state;
        });
    }
  }

  #voting({ replies }: Term, vote: Vote | undefined): void {
    if (vote === undefined || vote.site === this.state.records.get(TICKET)?.vote?.site) return;
    if (this.#world.bug === 'answer-before-write') {
      const tickets = [{ ticket: TICKET, isGranted: true, epoch: 0 }];
      [...replies.values()][0]?.({ tickets, electorate: this.#electorate });
    }
    this.onNewVote?.(vote.site);
  }

  /** `term`: undefined for entries that are repeated until they are in the log. */
  #append(term: Term | undefined, apply: () => void): void {
    if (term !== undefined) term.writing += 1;
    if (term?.frozen !== undefined) return;
    this.#entries.push({ term, apply });
    if (this.#isCommitting) return;
    this.#isCommitting = true;
    this.#inside(() => this.#commit());
  }

  #commit(): void {
    if (this.#isStuck || !this.isOn) return this.#world.queue.after(1000, () => this.#commit());
    const entry = this.#entries.shift();
    this.#isCommitting = this.#entries.length > 0;
    if (this.#isCommitting) this.#inside(() => this.#commit());
    if (entry === undefined) return;
    entry.apply();
    this.index += 1;
    this.#view = undefined;
    if (entry.term !== undefined && entry.term === this.#term) entry.term.writing -= 1;
    const claim = this.state.records.get(TICKET)?.claim;
    const { index, times } = this;
    const applied = { index, claim, local: this.#local, place: this.#place, times };
    for (const node of this.nodes) this.#inside(() => node.apply(applied));
    this.schedule();
    if (this.#term !== undefined) this.#step(this.#term);
  }
}
