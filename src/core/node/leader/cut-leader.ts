import { type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { isAble, isCalm } from './leader-place.ts';

/** By this time after `detect.max`, no voter names a dead node as heard any more. */
const MARGIN_MS = 1000;

/**
 * A member that only the leader cannot reach keeps its lease by the other voters. But it gets no orders, and its reports do
 * not reach the log: a resource that fails there stays down. So the leader makes way for a voter that reaches all members.
 */
export class CutLeader implements NodePart {
  /** Since when each member and this leader have not heard each other. */
  #cutSince: ReadonlyMap<NodeId, Instant> = new Map();
  #seen: NodeContext['view'];

  /** Runs at least with each report of the heart, so it needs no deadline. */
  advance(context: NodeContext): void {
    const { view, self, now, state, isLeading } = context;
    if (view === this.#seen) return;
    this.#seen = view;
    const cut = (isLeading ? (view?.peers ?? []) : [])
      .filter(({ heard, hears }) => !heard || !hears.includes(self))
      .map(({ node }) => node)
      .filter((node) => state.member(node)?.presence === 'joined' && !isWitness(context, node));
    this.#cutSince = new Map(cut.map((node) => [node, this.#cutSince.get(node) ?? now]));
    const waitMs = (state.config?.options.detectMaxMs ?? 0) + MARGIN_MS;
    const [node] = [...this.#cutSince].find(([, since]) => msBetween(since, now) >= waitMs) ?? [];
    if (node === undefined || !isCalm(context)) return;
    const { voters } = context.raft.configurationStatus().configuration;
    const to = voters.find(
      (voter) => voter !== self && !isWitness(context, voter) && isAble(voter, context),
    );
    if (to === undefined) return;
    this.#cutSince = new Map();
    context.emit({ kind: 'note', note: { kind: 'cut-leader', node, to } });
    context.raftStep({ kind: 'transfer', to });
  }
}
