import { type Instant, msBetween } from '../../../base/instant.ts';
import { EQUALS_LEVEL } from '../../../model/levels.ts';
import { PARTNER_WAIT_MS } from '../../../model/quorum/equal-pair.ts';
import { loneVotersPartner } from '../alone/interim-state.ts';
import { type NodeContext, peerView } from '../context.ts';

/** A partner that is heard and able to work has joined by then, also on a busy host. */
const JOIN_WAIT_MS = 8000;

/**
 * After a boot, the only voter of a pair joins after its partner. The log of the voter does not show what the partner has done
 * meanwhile: it may serve the clients, or may have removed this node. The wait is bounded, because the partner may be off.
 */
export class PartnerFirst {
  #began: { readonly at: Instant; readonly index: number } | undefined;

  waits(context: NodeContext): boolean {
    const { state, now, raft } = context;
    const node = loneVotersPartner(context);
    const partner = node === undefined ? undefined : state.member(node);
    if (partner === undefined || partner.incarnation === 0) return false;
    if (state.level < EQUALS_LEVEL) return false;
    this.#began ??= { at: now, index: raft.configurationStatus().lastIndex };
    if (partner.incarnation > this.#began.index) return false;
    const seen = peerView(context, partner.node);
    const isSame = seen?.heard === true && seen.incarnation === partner.incarnation;
    if (isSame && partner.presence === 'joined') return false;
    const isComing = seen?.heard === true && seen.agent && state.halt === undefined;
    return msBetween(this.#began.at, now) < (isComing ? JOIN_WAIT_MS : PARTNER_WAIT_MS);
  }
}
