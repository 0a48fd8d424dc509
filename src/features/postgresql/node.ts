import { earliest, type Instant } from '../../base/instant.ts';
import type { Veto } from '../../core/executor/executor-io.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import { append, refuse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import { Currency } from '../../core/node/work/currency.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { REPLACEMENT_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import type { Order } from '../../model/status.ts';
import { databaseOf, partId } from './model/database.ts';
import { databaseReports } from './model/database-report.ts';
import { hostsOf } from './model/replicas/candidates.ts';
import { copyProtocol } from './model/replicas/protocol.ts';
import { Archivists } from './node/archivists.ts';
import { Keeper } from './node/keeper.ts';
import { type View, viewOf } from './node/view.ts';

export const featureNode: FeatureNode = {
  part: (around) => [new Keepers(around), new Archivists(around)],
  report: ({ state }) =>
    state.config?.databases?.length
      ? { databases: databaseReports(state.config, state.facts()) }
      : {},
  planned(request, { state }) {
    if (request.kind !== 'choose-data') return undefined;
    const { resource: name, node, choice: kind } = request;
    const resource = partId({ name }, 'server');
    const incarnation = state.member(node)?.incarnation;
    if (databaseOf(state.config, resource) === undefined)
      return refuse('not-found', `${name} is no resource with the agent postgresql`);
    if (incarnation === undefined) return refuse('not-found', `there is no node ${node}`);
    if (kind === 'discard' && state.level < REPLACEMENT_LEVEL)
      return refuse(
        'conflict',
        `--discard needs feature level ${REPLACEMENT_LEVEL}`,
        'holdfast cluster upgrade --finish',
      );
    return append({ kind: 'replica-set', resource, node, incarnation, change: { kind } });
  },
};

/** One keeper for each database. None acts on a state that is older than what an earlier agent has acted on. */
class Keepers implements NodePart {
  readonly #around: PartAround;
  readonly #currency: Currency;
  readonly #keepers = new Map<ResourceId, Keeper>();
  /** The state for which the keepers have last decided; undefined: they have news. */
  #decided: number | undefined;

  constructor(around: PartAround) {
    this.#around = around;
    this.#currency = new Currency(around.currentReads);
  }

  deadline(): Instant | undefined {
    return this.#keepers
      .values()
      .reduce<Instant | undefined>((first, it) => earliest(first, it.deadline()), undefined);
  }

  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    return viewsOf(context).flatMap((view) => {
      const veto = this.#keeperOf(view).veto(view);
      return veto && view.order ? [[view.order.id, veto] as const] : [];
    });
  }

  answered(input: PortAnswer, { now }: NodeContext): void {
    const answer = copyProtocol.answerIn(input);
    if (answer === undefined) return;
    this.#keepers.get(answer.resource)?.answered(answer.look, now);
    this.#decided = undefined;
  }

  carriedOut({ instance, action }: Order): void {
    if (action === 'probe' || action === 'promote') return;
    this.#keepers.get(primitiveOf(instance))?.forgetLook();
    this.#decided = undefined;
  }

  advance(context: NodeContext): void {
    const { state, now } = context;
    if (this.#decided === state.changed && now < (this.deadline() ?? Infinity)) return;
    const views = viewsOf(context);
    for (const resource of this.#keepers.keys())
      if (!views.some(({ set }) => set.resource === resource)) this.#keepers.delete(resource);
    if (views.length === 0 || !this.#currency.isReached(context)) return;
    this.#decided = state.changed;
    for (const view of views) this.#keeperOf(view).advance(view, context);
  }

  #keeperOf({ set: { resource } }: View): Keeper {
    const keeper = this.#keepers.get(resource) ?? new Keeper(this.#around);
    this.#keepers.set(resource, keeper);
    return keeper;
  }
}

function viewsOf(context: NodeContext): readonly View[] {
  const { state, self } = context;
  if (state.config?.databases === undefined) return [];
  return (state.facts().replicaSets ?? []).flatMap((set) => {
    const database = databaseOf(state.config, set.resource);
    const view = database && viewOf(database, set, context);
    return view && hostsOf(view).includes(self) ? view : [];
  });
}
