import { Basis } from '../../../base/basis.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { SteadyConnection } from '../../../core/node/work/connections.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { bgpProtocol, type Speaker, type SpeakerPlan } from '../model/speaker.ts';
import { type Family, families, familyOf, sessionAttribute, speakerAttribute } from '../model.ts';
import { unloggedIn } from './anycast.ts';
import { drainsOn } from './drain.ts';
import { DrainWaits } from './drain-waits.ts';
import { FirstAnswers } from './first-answers.ts';
import { type OwnChecks, speakerPlan } from './speaker-plan.ts';

type Around = Pick<PartAround, 'assumed' | 'attributes' | 'currentReads' | 'proposals'>;

/** Gives BIRD on this node its peers and routes, and reports its sessions as attributes of the node. */
export class SpeakerPart implements NodePart {
  readonly #around: Around;
  readonly #basis = new Basis();
  readonly #answers = new FirstAnswers();
  readonly #waits = new DrainWaits();
  readonly #connections = new Map<Family, SteadyConnection>();
  /** After a start the applied state is old for a while, and BIRD still runs with a newer one. */
  #start: 'unused' | 'catching-up' | 'current' = 'unused';
  #plan: SpeakerPlan | undefined;
  #speaker: Speaker | undefined;
  #report: string | undefined;

  constructor(around: Around) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    if (this.#plan === undefined) return undefined;
    const connections = [...this.#connections.values()].map((it) => it.deadline());
    return earliest(this.#waits.deadline(), ...connections);
  }

  wake({ now }: NodeContext): void {
    for (const connection of this.#connections.values()) connection.advance(now);
    this.#waits.wake(now);
  }

  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    if (this.#start !== 'current') return [];
    this.#follow(context); // The executor sees a new order before `advance` of this part.
    return this.#waits.stops.map((order) => [order, { kind: 'wait' }]);
  }

  answered(input: PortAnswer, context: NodeContext): void {
    if (this.#answers.answered(input, context)) this.#basis.forget();
    const speaker = bgpProtocol.answerIn(input);
    if (speaker !== undefined && this.#plan !== undefined) this.#see(speaker, this.#plan, context);
  }

  advance(context: NodeContext): void {
    if (this.#start === 'unused' && context.state.config?.bgp !== undefined) {
      this.#start = 'catching-up';
      this.#around.currentReads.ask(() => {
        this.#start = 'current';
        context.changed();
      }, context);
    }
    if (this.#start !== 'current') return;
    this.#follow(context);
    this.#setAttributes(context);
  }

  #follow(context: NodeContext): void {
    const state = this.#around.assumed() ?? context.state;
    const unlogged = unloggedIn(this.#around.proposals.waiting(context.now));
    const news = JSON.stringify([...unlogged]);
    if (!this.#basis.isNew(state, state.changed, state.configVersion, state.disarmed, news)) return;
    const drains = drainsOn(state, context.self);
    this.#waits.follow(drains, this.#plan, context.now);
    const checks: OwnChecks = {
      hasAnswered: (check, assignment) => this.#answers.has(check, assignment, context),
      unlogged,
    };
    const plan = speakerPlan(state, context.self, checks, drains);
    this.#answers.sweep(context);
    if (canonicalJson({ plan }) === canonicalJson({ plan: this.#plan })) return;
    this.#plan = plan;
    context.emit(bgpProtocol.call({ plan }));
    if (plan !== undefined) return;
    this.#speaker = undefined;
    this.#report = undefined;
    this.#connections.clear();
  }

  #see(speaker: Speaker, { peers }: SpeakerPlan, { state, self, now }: NodeContext): void {
    this.#speaker = speaker;
    this.#report = JSON.stringify(speaker);
    const up = peers.filter(({ name }) =>
      speaker.sessions.some((it) => it.peer === name && it.isUp),
    );
    for (const family of families) {
      const isThere = up.some(({ at }) => familyOf(at) === family);
      const known = this.#connections.get(family);
      const logged = state.member(self)?.attributes?.[sessionAttribute(family)];
      const before = logged === 'up' || logged === 'unsteady' ? logged : 'down';
      if (known === undefined) {
        this.#connections.set(family, new SteadyConnection(isThere, before, now));
      } else known.see(isThere, now);
    }
  }

  #setAttributes(context: NodeContext): void {
    const member = context.state.member(context.self);
    const isMember = member?.presence === 'joined' && member.incarnation === context.incarnation;
    // Until BIRD was asked, the report of an earlier run of this agent holds.
    if (!isMember || (this.#plan !== undefined && this.#speaker === undefined)) return;
    const { attributes } = this.#around;
    attributes.setOwn(speakerAttribute, this.#report, context);
    for (const family of families) {
      const { state = 'down' } = this.#connections.get(family) ?? {};
      attributes.setOwn(sessionAttribute(family), state === 'down' ? undefined : state, context);
    }
  }
}
