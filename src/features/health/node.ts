import { Agenda } from '../../base/agenda.ts';
import { Basis } from '../../base/basis.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import { indexBy } from '../../base/index-by.ts';
import { addMs, type Instant } from '../../base/instant.ts';
import type { Veto } from '../../core/executor/executor-io.ts';
import { assume } from '../../core/node/alone/interim-state.ts';
import { ChangedResources } from '../../core/node/changed-resources.ts';
import { isInterrupted, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { Applied, NodePart, Outage } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { type HealthCheck, healthChecks, questionKey } from '../../model/health/health-checks.ts';
import type { HealthCommand } from '../../model/health/health-status.ts';
import type { ResourceId } from '../../model/ids.ts';
import { HEALTH_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { handedBy } from '../handover/state.ts';
import { healthProtocol, suspicionProtocol } from './model/protocol.ts';
import { CheckWork, subjectOf } from './node/check-work.ts';
import { healthReport } from './node/health-report.ts';

export const featureNode: FeatureNode = {
  part: (around) => new HealthWork(around),
  report: ({ state }, assumed) => healthReport(assumed ?? state),
};

interface Checked {
  check: HealthCheck;
  /** A check that asks another server, or something else, begins again. */
  readonly question: string;
  readonly work: CheckWork;
  /** The text of each report that is on its way, by the key of its proposal. */
  proposed: ReadonlyMap<string, string>;
}

/**
 * The checks of `health:` on this node. Their reports go to the log; while the node continues without a quorum, to the state that
 * it assumes. A check is visited only after an answer, at its deadline, or when something that it reads has changed.
 */
class HealthWork implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'assumed'>;
  readonly #bySubject = new Map<ResourceId, Checked>();
  #byResource: ReadonlyMap<ResourceId, ReadonlySet<Checked>> = new Map();
  readonly #changes = new ChangedResources();
  readonly #agenda = new Agenda<Checked>();
  /** As in `CheckWork.isDown`. These are visited after any change. */
  readonly #down = new Set<Checked>();
  readonly #outages = new Map<Checked, Outage>();
  readonly #known = { state: new Basis(), checks: new Basis(), view: new Basis() };
  /** The nodes that are silent or behind in the last view. */
  #contacts = '';
  #lastId = 0;

  constructor(around: Pick<PartAround, 'proposals' | 'assumed'>) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    return this.#agenda.deadline;
  }

  applied({ done }: Applied): void {
    this.#agenda.mark(this.#concernedBy(handedBy(done?.command)));
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const { server, forMs = 0 } = suspicionProtocol.answerIn(input) ?? {};
    for (const checked of this.#concernedBy(server)) {
      checked.work.suspect(addMs(context.now, forMs));
      this.#agenda.mark([checked]);
    }
    const answer = healthProtocol.answerIn(input);
    if (answer === undefined) return;
    const checked = this.#bySubject.get(subjectOf(answer.key));
    const state = this.#around.assumed() ?? context.state;
    if (checked?.work.answered(answer, state, context)) this.#agenda.mark([checked]);
  }

  outages(): readonly Outage[] {
    return [...this.#outages.values()];
  }

  /** The executor asks before `advance`, so a marked check may be down too. */
  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    if (context.state.orderCount === 0 || this.#around.assumed() !== undefined) return [];
    this.#markChanged(context.state, context.incarnation, context);
    return [...this.#down.union(this.#agenda.marked)].flatMap(({ work }) => work.vetoes(context));
  }

  advance(context: NodeContext): void {
    const assumed = this.#around.assumed();
    const state = assumed ?? context.state;
    const incarnation = assumed?.member(context.self)?.incarnation ?? context.incarnation;
    const config = incarnation !== 0 && state.level >= HEALTH_LEVEL ? state.config : undefined;
    // Numbers of orders and entries mean something else in another state.
    if (this.#known.state.isNew(state)) this.#configure([], context);
    if (this.#known.checks.isNew(state, config))
      this.#configure(config === undefined ? [] : healthChecks(config), context);
    this.#markChanged(state, incarnation, context);
    for (const checked of this.#agenda.take(context.now)) {
      if (this.#bySubject.get(checked.check.subject) === checked)
        this.#visit(checked, state, incarnation, context);
    }
  }

  #concernedBy(resource: ResourceId | undefined): Iterable<Checked> {
    return (resource && this.#byResource.get(resource)) ?? [];
  }

  #markChanged(state: ClusterState, incarnation: number, context: NodeContext): void {
    if (this.#bySubject.size === 0) return;
    const isNewView = this.#known.view.isNew(context.view);
    if (isNewView) this.#contacts = contactsIn(context);
    const changed = this.#changes.take(state, incarnation, isInterrupted(context), this.#contacts);
    if (changed === undefined) return this.#agenda.mark(this.#bySubject.values());
    for (const id of changed) this.#agenda.mark(this.#concernedBy(id));
    if (isNewView || changed.size > 0) this.#agenda.mark(this.#down);
  }

  #configure(checks: readonly HealthCheck[], context: NodeContext): void {
    const gone = new Set(this.#bySubject.values());
    const nextId = (): number => ++this.#lastId;
    const all = checks.map((check): Checked => {
      const question = `${check.server} ${questionKey(check)}`;
      const known = this.#bySubject.get(check.subject);
      if (known?.question !== question)
        return { check, question, work: new CheckWork(check, nextId), proposed: new Map() };
      gone.delete(known);
      known.check = check;
      return known;
    });
    for (const checked of gone) this.#close(checked, context);
    for (const checked of all) this.#bySubject.set(checked.check.subject, checked);
    this.#byResource = indexBy(all, ({ check: { subject, server, floating } }) => [
      subject,
      server,
      floating?.resource ?? server,
    ]);
    this.#agenda.mark(all);
  }

  #close(checked: Checked, context: NodeContext): void {
    checked.work.close(context);
    for (const key of checked.proposed.keys()) this.#around.proposals.drop(key);
    this.#bySubject.delete(checked.check.subject);
    this.#agenda.schedule(checked, undefined);
    this.#down.delete(checked);
    this.#outages.delete(checked);
  }

  #visit(checked: Checked, state: ClusterState, incarnation: number, context: NodeContext): void {
    const { check, work } = checked;
    work.follow(check, state, context);
    this.#report(checked, state, incarnation, context);
    const isUnreported = checked.proposed.size > 0;
    const outage = state === context.state ? work.outage(isUnreported, context) : undefined;
    if (outage === undefined) this.#outages.delete(checked);
    else this.#outages.set(checked, outage);
    if (work.isDown) this.#down.add(checked);
    else this.#down.delete(checked);
    this.#agenda.schedule(checked, work.deadline());
  }

  /** Each report is proposed for as long as it is wanted: one that has become untrue while there was no leader is dropped. */
  #report(checked: Checked, state: ClusterState, incarnation: number, context: NodeContext): void {
    const { proposals } = this.#around;
    const { self: node, wallMs: atMs, now } = context;
    const { configVersion } = state;
    const resource = checked.check.subject;
    const proposed = new Map<string, string>();
    for (const [what, { news, agoMs }] of checked.work.wanted(state, context)) {
      const report = { kind: 'health', node, incarnation, configVersion, resource, news } as const;
      const command: HealthCommand = { ...report, agoMs: Math.round(agoMs) };
      if (state !== context.state) {
        this.#assume(state, command, context);
        continue;
      }
      const key = `health ${resource} ${what}`;
      proposed.set(key, canonicalJson(report));
      if (checked.proposed.get(key) !== proposed.get(key)) proposals.drop(key);
      proposals.add(key, { ...command, atMs }, () => false, now);
    }
    for (const key of checked.proposed.keys()) if (!proposed.has(key)) proposals.drop(key);
    checked.proposed = proposed;
  }

  #assume(state: ClusterState, command: HealthCommand, context: NodeContext): void {
    const before = state.health;
    assume(state, command, context);
    if (state.health !== before) context.changed();
  }
}

function contactsIn({ view }: NodeContext): string {
  const peers = view?.peers.flatMap(({ node, heard, progress }) =>
    heard && progress?.behind === undefined ? [] : `${node} ${heard}`,
  );
  return `${view?.progress?.behind} ${peers}`;
}
