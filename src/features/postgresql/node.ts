import type { Instant } from '../../base/instant.ts';
import type { Veto } from '../../core/executor/executor-io.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import { append, refuse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import { primitiveOf } from '../../model/ids.ts';
import { REPLACEMENT_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import type { Order } from '../../model/status.ts';
import { hostsOf } from '../copies/model/hosts.ts';
import { Keepers } from '../copies/node/keepers.ts';
import { databaseOf, partId } from './model/database.ts';
import { databaseReports } from './model/database-report.ts';
import { copyProtocol } from './model/replicas/protocol.ts';
import { Archivists } from './node/archivists.ts';
import { Keeper } from './node/keeper.ts';
import { type View, viewOf } from './node/view.ts';

export const featureNode: FeatureNode = {
  part: (around) => [new Databases(around), new Archivists(around)],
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

class Databases implements NodePart {
  readonly #keepers: Keepers<View, Keeper>;
  /** The state for which the keepers have last decided; undefined: they have news. */
  #decided: number | undefined;

  constructor(around: PartAround) {
    this.#keepers = new Keepers(around, () => new Keeper(around));
  }

  deadline(): Instant | undefined {
    return this.#keepers.deadline();
  }

  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    return viewsOf(context).flatMap((view) => {
      const veto = this.#keepers.findOrCreate(view.set.resource).veto(view);
      return veto && view.order ? [[view.order.id, veto] as const] : [];
    });
  }

  answered(input: PortAnswer, { now }: NodeContext): void {
    const answer = copyProtocol.answerIn(input);
    if (answer === undefined) return;
    this.#keepers.find(answer.resource)?.answered(answer.look, now);
    this.#decided = undefined;
  }

  carriedOut({ instance, action }: Order): void {
    if (action === 'probe' || action === 'promote') return;
    this.#keepers.find(primitiveOf(instance))?.forgetLook();
    this.#decided = undefined;
  }

  advance(context: NodeContext): void {
    const { state, now } = context;
    if (this.#decided === state.changed && now < (this.deadline() ?? Infinity)) return;
    const views = viewsOf(context).map((view) => [view.set.resource, view] as const);
    if (this.#keepers.advance(new Map(views), context)) this.#decided = state.changed;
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
