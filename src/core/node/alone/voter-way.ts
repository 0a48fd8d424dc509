import { addMs, type Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { holdsOnlyOverlap } from '../../../model/lease/runs-alone.ts';
import { EVICTION_LEVEL } from '../../../model/levels.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import { type NodeContext, peerView } from '../context.ts';
import { Heirs } from '../leader/heirs.ts';

/** The scheduler is asked this long after a change, so that no failover waits for it. */
const QUIET_MS = 1000;

/** R21: the only voter of a pair makes way for the other node when it cannot write the log. Both nodes judge that alike. */
export class VoterWay {
  readonly #heirs = new Heirs();
  /** The scheduler's answer for this node, and the state that it is about. */
  #judged: { readonly changed: number; readonly hasHeir: boolean } | undefined;
  /** When `isOffered` has to be asked again. */
  lookAt: Instant | undefined;

  /** Whether the heart of this node may make way. It must know that in advance, because the agent may not work then. */
  isOffered(context: NodeContext): boolean {
    const { self, state, now } = context;
    const lookAt = this.lookAt ?? addMs(now, QUIET_MS);
    this.lookAt = undefined;
    if (!runsOnlyOverlap(self, context)) return false;
    if (this.#judged?.changed === state.changed) return this.#judged.hasHeir;
    if (this.#judged !== undefined && now < lookAt) this.lookAt = lookAt;
    else this.#judged = { changed: state.changed, hasHeir: this.#hasHeir(self, context) };
    return this.#judged.hasHeir;
  }

  /** The wait ends here, because `isOffered` may never be asked again: for example if nothing may overlap any more. */
  wake(context: NodeContext): void {
    if (this.lookAt === undefined) return;
    this.isOffered(context);
    context.changed();
  }

  /** Whether the voter is heard, cannot work, and runs nothing exclusive. */
  isMade(voter: NodeId, context: NodeContext): boolean {
    const seen = peerView(context, voter);
    const isOut =
      seen?.heard === true && seen.incarnation === 0 && isOwnFault(seen.progress?.behind);
    return isOut && runsOnlyOverlap(voter, context) && this.#hasHeir(voter, context);
  }

  #hasHeir(voter: NodeId, context: NodeContext): boolean {
    return this.#heirs.lackingFor(voter, context).length === 0;
  }
}

/** Whether this is the only voter of a pair, and the other node may start alone all that ends with its incarnation. */
function runsOnlyOverlap(voter: NodeId, { state, raft }: NodeContext): boolean {
  const { config, level } = state;
  if (config === undefined || level < EVICTION_LEVEL || state.memberCount !== 2) return false;
  const { voters } = raft.configurationStatus().configuration;
  if (config.options.twoNode === true || voters.length !== 1 || voters[0] !== voter) return false;
  return holdsOnlyOverlap(voter, state.runs, config, level);
}
