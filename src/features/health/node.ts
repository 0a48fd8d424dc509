import { canonicalJson } from '../../base/canonical-json.ts';
import { earliest, type Instant } from '../../base/instant.ts';
import type { Veto } from '../../core/executor/executor-io.ts';
import { assume } from '../../core/node/alone/interim-state.ts';
import { isInterrupted, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { NodePart, Outage } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { type HealthCheck, healthChecks, questionKey } from '../../model/health/health-checks.ts';
import type { HealthCommand } from '../../model/health/health-status.ts';
import { HEALTH_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { handovers } from '../handover/state.ts';
import { healthProtocol } from './model/protocol.ts';
import { CheckWork, type Wanted } from './node/check-work.ts';
import { healthReport } from './node/health-report.ts';

export const featureNode: FeatureNode = {
  part: (around) => new HealthWork(around),
  report: ({ state }, assumed) => healthReport(assumed ?? state),
};

/**
 * The checks of `health:` on this node. Their reports go to the log; while the node continues without a quorum, to the state that
 * it assumes.
 */
class HealthWork implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'assumed'>;
  /** By subject and question: a check that asks something else begins again. */
  #works = new Map<string, { readonly check: HealthCheck; readonly work: CheckWork }>();
  /** The text of each report that is on its way, by the key of its proposal. */
  #proposed = new Map<string, string>();
  #followed: readonly unknown[] = [];
  #view: NodeContext['view'];
  /** The peers that are not heard in that view. */
  #silent: string | undefined;
  #outages: Outage[] = [];
  #isDue = false;
  #deadline: Instant | undefined;
  #lastId = 0;

  constructor(around: Pick<PartAround, 'proposals' | 'assumed'>) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    return this.#deadline;
  }

  wake(): void {
    this.#isDue = true;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const answer = healthProtocol.answerIn(input);
    if (answer === undefined) return;
    const state = this.#around.assumed() ?? context.state;
    for (const { work } of this.#works.values()) {
      if (work.answered(answer, state, context)) this.#isDue = true;
    }
  }

  outages(): readonly Outage[] {
    return this.#outages;
  }

  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    if (context.state.orderCount === 0 || this.#around.assumed() !== undefined) return [];
    return [...this.#works.values()].flatMap(({ work }) => work.vetoes(context));
  }

  advance(context: NodeContext): void {
    const assumed = this.#around.assumed();
    const state = assumed ?? context.state;
    const incarnation = assumed?.member(context.self)?.incarnation ?? context.incarnation;
    if (context.view !== this.#view && this.#works.size > 0)
      this.#silent = context.view?.peers.flatMap(({ node, heard }) => (heard ? [] : node)).join();
    const contacts = [isInterrupted(context), this.#silent, state.sections.of(handovers).size];
    const basis = [state, state.changed, incarnation, ...contacts];
    if (basis.some((item, at) => item !== this.#followed[at])) {
      // Numbers of orders and entries mean something else in another state.
      if (state !== this.#followed[0]) this.#follow([], state, context);
      this.#followed = basis;
      const { config, level } = state;
      const isMember = incarnation !== 0 && config !== undefined && level >= HEALTH_LEVEL;
      this.#follow(isMember ? healthChecks(config) : [], state, context);
    }
    if (!this.#isDue && (this.#works.size === 0 || context.view === this.#view)) return;
    this.#isDue = false;
    this.#view = context.view;
    this.#report(state, incarnation, context);
  }

  #follow(checks: readonly HealthCheck[], state: ClusterState, context: NodeContext): void {
    const before = this.#works;
    if (checks.length + before.size === 0) return;
    const known = new Map([...before].map(([key, { check }]) => [check, key]));
    const nextId = (): number => {
      this.#lastId += 1;
      return this.#lastId;
    };
    this.#works = new Map(
      checks.map((check) => {
        const key = known.get(check) ?? `${check.subject} ${check.server} ${questionKey(check)}`;
        return [key, { check, work: before.get(key)?.work ?? new CheckWork(check, nextId) }];
      }),
    );
    for (const [key, { work }] of before) if (!this.#works.has(key)) work.close(context);
    for (const { check, work } of this.#works.values()) work.follow(check, state, context);
    this.#isDue = true;
  }

  /** Each report is proposed for as long as it is wanted: one that has become untrue while there was no leader is dropped. */
  #report(state: ClusterState, incarnation: number, context: NodeContext): void {
    const { proposals } = this.#around;
    const { self: node, wallMs: atMs, now } = context;
    const { configVersion } = state;
    const before = this.#proposed;
    this.#proposed = new Map();
    this.#deadline = undefined;
    this.#outages = [];
    const put = (key: string, check: HealthCheck, { news, agoMs }: Wanted): void => {
      const report = {
        kind: 'health',
        node,
        incarnation,
        configVersion,
        resource: check.subject,
        news,
      } as const;
      const command: HealthCommand = { ...report, agoMs: Math.round(agoMs) };
      if (state !== context.state) return this.#assume(state, command, context);
      const text = canonicalJson(report);
      this.#proposed.set(key, text);
      if (before.get(key) !== text) proposals.drop(key);
      proposals.add(key, { ...command, atMs }, () => false, now);
    };
    for (const { check, work } of this.#works.values()) {
      const reports = work.wanted(state, context);
      for (const [what, wanted] of reports) put(`health ${check.subject} ${what}`, check, wanted);
      const outage = state === context.state ? work.outage(reports.size > 0, context) : undefined;
      if (outage !== undefined) this.#outages.push(outage);
      this.#deadline = earliest(this.#deadline, work.deadline());
    }
    for (const key of before.keys()) if (!this.#proposed.has(key)) proposals.drop(key);
  }

  #assume(state: ClusterState, command: HealthCommand, context: NodeContext): void {
    const before = state.facts().health;
    assume(state, command, context);
    if (state.facts().health !== before) context.changed();
  }
}
