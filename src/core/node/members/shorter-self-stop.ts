import { SELF_STOP_LEVEL } from '../../../model/levels.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import type { GateWatch } from './gate-watch.ts';
import type { HeartLink } from './heart-link.ts';

/**
 * R7: puts a shorter `self-stop` into the log while the node is a member. The others may wait less only when this node is
 * certain to stop in that time: its heart has saved the new S, and its gate was open after that, so no stop with the
 * former S is in progress.
 */
export class ShorterSelfStop implements NodePart {
  readonly #heartLink: Pick<HeartLink, 'savedSelfStopMs'>;
  readonly #gates: Pick<GateWatch, 'isOpen'>;
  readonly #proposals: PendingProposals;

  constructor(
    heartLink: Pick<HeartLink, 'savedSelfStopMs'>,
    gates: Pick<GateWatch, 'isOpen'>,
    proposals: PendingProposals,
  ) {
    this.#heartLink = heartLink;
    this.#gates = gates;
    this.#proposals = proposals;
  }

  advance(context: NodeContext): void {
    const { state, self: node, incarnation } = context;
    const selfStopMs = this.#heartLink.savedSelfStopMs;
    if (selfStopMs === undefined || state.level < SELF_STOP_LEVEL) return;
    const isSettled = (seen: ClusterState): boolean => {
      const own = seen.member(node);
      const isPresent = own?.presence === 'joined' && own.incarnation === incarnation;
      return !isPresent || own.selfStopMs <= selfStopMs;
    };
    if (isSettled(state) || !this.#gates.isOpen(incarnation) || isWitness(context)) return;
    const command = { kind: 'self-stop', node, incarnation, selfStopMs } as const;
    this.#proposals.add('self-stop', { ...command, atMs: context.wallMs }, isSettled, context.now);
  }
}
