import { earliest, type Instant } from '../../base/instant.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import { append, refuse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import { Currency } from '../../core/node/work/currency.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { hostsOf } from '../postgresql/model/replicas/candidates.ts';
import { earlierOn } from './model/earlier.ts';
import { mayHaveVolumes } from './model/parts.ts';
import { volumeProtocol } from './model/protocol.ts';
import { Keeper } from './node/keeper.ts';
import { LastResort } from './node/last-resort.ts';
import { PartsWriter } from './node/parts-writer.ts';
import { viewOf } from './node/view.ts';

export const featureNode: FeatureNode = {
  part: (around) => [new Keepers(around), new PartsWriter(), new LastResort()],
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

/** One keeper for each volume. None acts on a state that is older than what an earlier agent has acted on. */
class Keepers implements NodePart {
  readonly #around: PartAround;
  readonly #currency: Currency;
  readonly #keepers = new Map<string, Keeper>();

  constructor(around: PartAround) {
    this.#around = around;
    this.#currency = new Currency(around.currentReads);
  }

  deadline(): Instant | undefined {
    return this.#keepers
      .values()
      .reduce<Instant | undefined>((first, it) => earliest(first, it.deadline()), undefined);
  }

  answered(input: PortAnswer, { now }: NodeContext): void {
    const answer = volumeProtocol.answerIn(input);
    if (answer !== undefined) this.#keepers.get(answer.volume)?.answered(answer.look, now);
  }

  advance(context: NodeContext): void {
    const { state, self } = context;
    const { config } = state;
    if (config === undefined || (this.#keepers.size === 0 && !mayHaveVolumes(config))) return;
    const around = { config, status: state.facts() };
    const volumes = hostsOf(around).includes(self) ? (around.status.volumes ?? []) : [];
    for (const id of this.#keepers.keys())
      if (!volumes.some((it) => it.id === id)) this.#keepers.delete(id);
    if (volumes.length === 0 || !this.#currency.isReached(context)) return;
    for (const volume of volumes) {
      const keeper = this.#keepers.get(volume.id) ?? new Keeper(this.#around.proposals);
      this.#keepers.set(volume.id, keeper);
      keeper.advance(viewOf(volume, around, context), context);
    }
  }
}
