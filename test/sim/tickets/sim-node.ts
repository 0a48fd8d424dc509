import { never } from '../../../src/core/membership/never.ts';
import { TicketDeadlines } from '../../../src/core/membership/ticket-deadlines.ts';
import type { StopDeadline } from '../../../src/features/sites/model/protocol.ts';
import {
  type GuardEffect,
  type GuardView,
  TicketGuard,
} from '../../../src/features/sites/node/ticket-guard.ts';
import { between } from '../random-streams.ts';
import type { Applied, SimSite } from './sim-site.ts';
import { Alarm, DriftingClock, STOP_MS, TICKET, type TicketWorld } from './ticket-world.ts';

/** From the last answer of an agent until its heart has killed everything: noticing it, `agent-grace` and `self-stop`. */
const ABANDONED_MS = 3500 + 5000 + 500;
const KILL_MS = 500;

/** A node with the product's guard and deadlines. Its executor and the rest of its heart are reduced to what they promise. */
export class SimNode {
  incarnation = 1;
  /** Stops have no effect. */
  isStuck = false;
  /** Its agent hangs at the worst moment: just before it would kill the resource. */
  hangsAtDeadline = false;
  readonly #world: TicketWorld;
  readonly #site: SimSite;
  readonly #clock: DriftingClock;
  readonly #alarm: Alarm;
  #guard: TicketGuard | undefined = new TicketGuard();
  #remembered: readonly StopDeadline[] = [];
  /** Undefined while the heart restarts. */
  #heart: TicketDeadlines | undefined = new TicketDeadlines();
  readonly #heartAlarm: Alarm;
  /** Number of faults that let its agents greet and die. */
  #loops = 0;
  #applied: Applied | undefined;
  #begun = 0;
  /** The incarnation is ending: nothing begins in it. */
  #isShut = false;

  constructor(world: TicketWorld, site: SimSite) {
    this.#world = world;
    this.#site = site;
    this.#clock = new DriftingClock(world);
    this.#alarm = new Alarm(world.queue, () => this.#step());
    this.#heartAlarm = new Alarm(world.queue, () => this.#stepHeart());
  }

  apply(applied: Applied): void {
    if (applied.index <= (this.#applied?.index ?? 0)) return;
    this.#applied = applied;
    this.#step();
  }

  powerOff(): void {
    this.#guard = undefined;
    this.#remembered = [];
    this.#heart = new TicketDeadlines();
    this.#end();
  }

  powerOn(): void {
    if (this.#loops === 0) this.#guard ??= new TicketGuard();
  }

  /** The agent is away for a while. After `ABANDONED_MS` its heart has ended the incarnation. */
  crashAgent(downMs: number): void {
    if (this.#guard === undefined) return;
    this.#guard = undefined;
    if (downMs >= ABANDONED_MS - KILL_MS) this.#kill(ABANDONED_MS);
    this.#world.queue.after(downMs, () => this.#startAgent());
  }

  /** At this interval an agent greets and dies. No other node can take over, so the heart keeps the lease. Returns the repair. */
  loopAgent(everyMs: number): () => void {
    let isOver = false;
    const greet = (): void => {
      if (isOver) return;
      if (this.#heart !== undefined) this.#greet();
      this.#world.queue.after(everyMs, greet);
    };
    this.#loops += 1;
    this.#guard = undefined;
    greet();
    return () => {
      isOver = true;
      this.#loops -= 1;
      this.#startAgent();
    };
  }

  /** Within the lease of the node. The successor of an older heart would be a newer one, so that does not restart. */
  restartHeart(downMs: number): void {
    const heart = this.#heart;
    if (heart === undefined || !this.#world.heartsKeepDeadlines) return;
    this.#heart = undefined;
    this.#guard = undefined;
    this.#world.queue.after(downMs, () => {
      this.#heart ??= new TicketDeadlines(heart.all);
      this.#stepHeart();
      this.#startAgent();
    });
  }

  #startAgent(): void {
    const heart = this.#heart;
    if (!this.#site.isOn || this.#guard !== undefined || this.#loops > 0 || heart === undefined)
      return;
    this.#guard = new TicketGuard();
    if (this.#world.bug !== 'deadline-forgotten') this.#guard.recalled(this.#remembered);
    this.#guard.recalled(heart.all);
    this.#step();
  }

  /** What an agent sends before it reads anything. Only an older heart depends on it. */
  #greet(): void {
    if (this.#world.heartsKeepDeadlines || this.#world.bug === 'greets-first') return;
    const isOver = ({ incarnation, at }: StopDeadline): boolean =>
      incarnation === this.incarnation && at <= this.#clock.now;
    if (this.#remembered.some(isOver)) this.#kill(KILL_MS);
  }

  #stepHeart(): void {
    if (this.#heart === undefined) return;
    if (this.#heart.check(this.incarnation, this.#clock.now) !== undefined) this.#kill(KILL_MS);
    const due = this.#heart.due(this.incarnation);
    this.#heartAlarm.set(this.#clock, due === never ? undefined : due);
  }

  #view(): GuardView {
    const applied = this.#applied;
    const { incarnation } = this;
    const place = applied?.place;
    const isHere = place?.node === this && place.incarnation === incarnation && !this.#isShut;
    if (applied === undefined || !isHere) return { incarnation, isCurrent: true, uses: [] };
    const { claim, local, times } = applied;
    const use = { ticket: TICKET, claim, times, isGranted: local !== 'revoked' };
    return { incarnation, isCurrent: true, uses: [{ ...use, isActive: place.step !== 'start' }] };
  }

  #step(): void {
    const guard = this.#guard;
    if (guard === undefined) return;
    const view = this.#view();
    this.#perform(guard.advance(view, this.#clock.now), guard);
    this.#alarm.set(this.#clock, guard.deadline());
    const [use] = view.uses;
    const place = this.#applied?.place;
    if (use === undefined || place === undefined || place.order === this.#begun) return;
    const { prng } = this.#world;
    if (place.step === 'stop') {
      this.#operate(place.order, between(prng, 10, STOP_MS), false);
    } else if (place.step === 'start') {
      const veto = guard.veto(use, this.#clock.now);
      if (veto === undefined) this.#operate(place.order, between(prng, 10, 500), true);
      else if (veto.kind !== 'wait') {
        this.#begun = place.order;
        this.#site.report(place.order, veto.kind === 'cancelled');
      }
    }
  }

  /** A start takes effect at its beginning, a stop at its end. */
  #operate(order: number, takesMs: number, isStart: boolean): void {
    const { incarnation } = this;
    this.#begun = order;
    if (isStart) this.#world.setActive(this, this.#site.name, true);
    const finish = (): void => {
      if (incarnation !== this.incarnation) return;
      if (!isStart && this.isStuck) return this.#world.queue.after(2000, finish);
      this.#world.setActive(this, this.#site.name, isStart);
      this.#site.report(order, isStart);
    };
    this.#world.queue.after(takesMs, finish);
  }

  #perform(effects: readonly GuardEffect[], guard: TicketGuard): void {
    for (const effect of effects) {
      if (effect.kind === 'remember') this.#remembered = effect.deadlines;
      else if (effect.kind === 'lease') {
        this.#site.askLease(effect.question, (answer) => {
          if (this.#guard !== guard) return;
          this.#perform(guard.answered(effect.id, answer, this.#view()), guard);
          this.#step();
        });
      } else if (effect.incarnation === this.incarnation && !this.#world.heartsKeepDeadlines) {
        this.#kill(this.hangsAtDeadline ? ABANDONED_MS + KILL_MS : KILL_MS);
      }
    }
    if (!this.#world.heartsKeepDeadlines) return;
    this.#heart?.set(guard.stopDeadlines(this.#clock.now), this.incarnation);
    this.#stepHeart();
  }

  #kill(afterMs: number): void {
    if (this.#isShut) return;
    const { incarnation } = this;
    this.#isShut = true;
    this.#world.note(() => `${this.#site.name}: a node is dead within ${afterMs} ms`);
    this.#world.queue.after(afterMs, () => {
      if (incarnation === this.incarnation) this.#end();
    });
  }

  #end(): void {
    this.#world.setActive(this, this.#site.name, false);
    this.incarnation += 1;
    this.#isShut = false;
    this.#site.schedule();
  }
}
