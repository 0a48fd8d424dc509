import { type Instant, msBetween } from '../../../base/instant.ts';
import type { RaftInput } from '../../../core/raft/contract.ts';
import type { RaftConfiguration } from '../../../core/raft/entry.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { ServiceSettings } from './contract.ts';
import { nextMembers } from './next-members.ts';

/** The agents of all nodes pass a change on within this time. */
const settingsLagMs = 3000;

type Step = Extract<RaftInput, { readonly kind: 'change-configuration' | 'transfer' }>;

/**
 * How a leader brings the group to the members that the cluster wants. A server whose agent has stopped keeps its last
 * settings. As a leader it would keep servers that must go, and bring back those that have gone: so it changes nothing
 * once another server has newer settings, and hands over to that one.
 */
export class MemberChanges {
  /** The `membersVersion` of the other servers. */
  readonly #versions = new Map<NodeId, number>();
  /** Since when another server is known to have newer settings. */
  #behindAt: Instant | undefined;

  heard(peer: NodeId, version: number): void {
    this.#versions.set(peer, version);
  }

  next(
    present: RaftConfiguration,
    { members, membersVersion = 0 }: ServiceSettings,
    isUp: (node: NodeId) => boolean,
    now: Instant,
  ): Step | undefined {
    const ahead = [...this.#versions]
      .filter(([peer, version]) => version > membersVersion && isUp(peer))
      .map(([peer]) => peer);
    if (ahead.length === 0) {
      this.#behindAt = undefined;
      const configuration = nextMembers(present, members, isUp);
      return configuration && { kind: 'change-configuration', configuration };
    }
    this.#behindAt ??= now;
    const to = ahead.find((peer) => present.voters.includes(peer));
    if (to === undefined || msBetween(this.#behindAt, now) < settingsLagMs) return undefined;
    this.#behindAt = undefined;
    return { kind: 'transfer', to };
  }
}
