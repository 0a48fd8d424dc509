import type { Instant } from '../../base/instant.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import { append, refuse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { hostsOf } from '../copies/model/hosts.ts';
import { Keepers } from '../copies/node/keepers.ts';
import { earlierOn } from './model/earlier.ts';
import { mayHaveVolumes } from './model/parts.ts';
import { volumeProtocol } from './model/protocol.ts';
import { Keeper } from './node/keeper.ts';
import { LastResort } from './node/last-resort.ts';
import { PartsWriter } from './node/parts-writer.ts';
import { type View, viewOf } from './node/view.ts';

export const featureNode: FeatureNode = {
  part: (around) => [new Volumes(around), new PartsWriter(), new LastResort()],
  planned(request, { state }) {
    if (request.kind !== 'choose-copy') return undefined;
    const { resource, node } = request;
    const volume = state.facts().volumes?.find((it) => it.owner === resource && !it.isEnded);
    const incarnation = state.member(node)?.incarnation;
    if (volume === undefined)
      return refuse('not-found', `${resource} has no replicated directories`);
    if (incarnation === undefined) return refuse('not-found', `there is no node ${node}`);
    const around = state.config && { config: state.config, status: state.facts() };
    const isPlain = volume.earlier && around && !earlierOn(node, volume, around);
    return append({
      kind: 'volume',
      volume: volume.id,
      node,
      incarnation,
      change: { kind: 'force', ...(isPlain && { isPlain }) },
    });
  },
};

class Volumes implements NodePart {
  readonly #keepers: Keepers<View, Keeper>;

  constructor(around: PartAround) {
    this.#keepers = new Keepers(around, () => new Keeper(around.proposals));
  }

  deadline(): Instant | undefined {
    return this.#keepers.deadline();
  }

  answered(input: PortAnswer, { now }: NodeContext): void {
    const answer = volumeProtocol.answerIn(input);
    if (answer !== undefined) this.#keepers.find(answer.volume)?.answered(answer.look, now);
  }

  advance(context: NodeContext): void {
    const { state, self } = context;
    const { config } = state;
    if (config === undefined || (this.#keepers.isEmpty && !mayHaveVolumes(config))) return;
    const around = { config, status: state.facts() };
    const volumes = hostsOf(around).includes(self) ? (around.status.volumes ?? []) : [];
    const views = volumes.map((it) => [it.id, viewOf(it, around, context)] as const);
    this.#keepers.advance(new Map(views), context);
  }
}
