import type { Instant } from '../../base/instant.ts';
import { isInterrupted, isSilent, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { Reports } from '../../core/node/work/reports.ts';
import { type InstanceId, primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { runNumberOf } from '../../model/lease/released.ts';
import { FITNESS_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { fitResources } from '../../model/resources/fitness.ts';
import { works } from '../../model/status.ts';
import { hasPrimaryElsewhere } from '../sites/node/runs-elsewhere.ts';
import { judgeSample } from './model/fit-finding.ts';
import { fitProtocol } from './model/protocol.ts';
import { type FitCopy, FitWatch } from './node/fit-watch.ts';

export const featureNode: FeatureNode = { part: ({ reports }) => new FitWork(reports) };

/** Checks whether the copies on this node meet their conditions (`fit`), and reports changes of that. */
class FitWork implements NodePart {
  readonly #reports: Reports;
  readonly #watch = new FitWatch();
  #seen: readonly unknown[] = [];
  /** Without conditions in this run of the agent, one search for leftovers in each incarnation is enough. */
  #hadConditions = false;
  #searchedIncarnation = 0;

  constructor(reports: Reports) {
    this.#reports = reports;
  }

  deadline(): Instant | undefined {
    return this.#watch.deadline();
  }

  advance(context: NodeContext): void {
    const { state, incarnation, now } = context;
    const seen = [state, state.changed, state.configVersion, incarnation];
    if (!seen.every((item, at) => item === this.#seen[at])) {
      this.#seen = seen;
      this.#watch.follow(copiesOn(context), now);
      this.#releaseCopies(context);
    }
    for (const { instance, assignment, fit } of this.#watch.takeDue(now)) {
      const primitive =
        state.definition(instance, context.self) ?? state.present(instance, context.self);
      if (primitive === undefined) continue;
      const { agent, parameters } = primitive;
      const isPrimaryElsewhere = hasPrimaryElsewhere(state, primitiveOf(instance));
      const hasPrimary = isPrimaryElsewhere || hasWorkingPrimary(context, instance);
      const copy = { instance, assignment, fit, agent, parameters, hasPrimary };
      context.emit(fitProtocol.call(isPrimaryElsewhere ? { ...copy, isPrimaryElsewhere } : copy));
    }
    if (isInterrupted(context)) this.#watch.interrupt();
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const answer = fitProtocol.answerIn(input);
    if (answer === undefined) return;
    const { sample, ...copy } = answer;
    const fit = fitResources(context.state.config ?? nothing).get(primitiveOf(copy.instance))?.fit;
    if (fit === undefined) return;
    const news = this.#watch.checked(copy, judgeSample(sample, fit), context.now);
    if (news !== undefined) this.#reports.fitness(news, context.incarnation, context);
  }

  /** Reports copies as fit whose conditions were removed while they were not: no check will do that any more. */
  #releaseCopies(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const resources = fitResources(state.config ?? nothing);
    this.#hadConditions ||= resources.size > 0;
    if (incarnation === 0 || state.config === undefined) return;
    if (!this.#hadConditions && this.#searchedIncarnation === incarnation) return;
    this.#searchedIncarnation = incarnation;
    for (const { instance, node, assignment, unfit } of state.facts().instances) {
      if (node !== self || unfit === undefined || assignment === undefined) continue;
      const agent = state.definition(instance, self)?.agent;
      if (resources.has(primitiveOf(instance)) || (agent && kindOf(agent).watchesCopies)) continue;
      this.#reports.fitness({ instance, assignment, unfit: undefined }, incarnation, context);
    }
  }
}

const nothing = { resources: [] };

/** Copies on this node that run, and that no order is changing. */
function copiesOn({ state, self, incarnation }: NodeContext): readonly FitCopy[] {
  const { config, level } = state;
  if (config === undefined || incarnation === 0 || level < FITNESS_LEVEL) return [];
  const resources = fitResources(config);
  if (resources.size === 0) return [];
  const busy = new Set<InstanceId>();
  for (const order of state.orders()) if (order.node === self) busy.add(order.instance);
  return state.facts().instances.flatMap((status): readonly FitCopy[] => {
    const { instance, node, unfit } = status;
    const assignment = runNumberOf(status);
    const fit = resources.get(primitiveOf(instance))?.fit;
    const isOwn = node === self && works(status) && !busy.has(instance);
    if (fit === undefined || !isOwn || assignment === undefined) return [];
    return [{ instance, assignment, fit, unfit }];
  });
}

/** Whether a replica should have a connection to a primary now. */
function hasWorkingPrimary(context: NodeContext, copy: InstanceId): boolean {
  const { state } = context;
  const resource = primitiveOf(copy);
  for (const { instance } of state.orders()) if (primitiveOf(instance) === resource) return false;
  return state
    .facts()
    .instances.some(
      (status) =>
        primitiveOf(status.instance) === resource &&
        status.role === 'promoted' &&
        works(status) &&
        !isSilent(context, status.node) &&
        state.member(status.node)?.presence === 'joined',
    );
}
