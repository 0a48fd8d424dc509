import type { Instant } from '../base/instant.ts';
import type { AgentToHeart, HeartToAgent } from '../core/membership/heart-protocol.ts';
import type { DiskDuty } from '../model/fencing/fence-disk.ts';
import type { TrialState } from '../model/fencing/watchdog-trial.ts';
import type { NodeId } from '../model/ids.ts';
import type { MemberAddress } from '../model/status.ts';
import type { HeartNetwork } from '../runtime/net/heart-network.ts';

/** For fencing over a shared disk. Only sent once a configuration has had such a device. */
export type DiskMessage =
  | { readonly kind: 'disk-duty'; readonly duty: DiskDuty }
  /** Answered by `no-grant`. */
  | { readonly kind: 'grant-query'; readonly node: NodeId; readonly detectMaxMs: number };

/** No grant of this heart to the node was valid between the two instants. `since` may be the later one. */
export interface NoGrant {
  readonly kind: 'no-grant';
  readonly node: NodeId;
  readonly since: Instant;
  readonly until: Instant;
}

/** What travels on the channel from the agent: for the heart's machine, or for its sockets. */
export type ChannelFromAgent =
  | { readonly kind: 'machine'; readonly message: AgentToHeart }
  | DiskMessage
  /** From feature level 15 on. Answered by `watchdog-trial`. */
  | { readonly kind: 'measure-watchdog'; readonly by: string }
  | (HeartNetwork & {
      readonly kind: 'network';
      /** Where this node listens. */
      readonly links: readonly MemberAddress[];
    });

export type ChannelToAgent =
  | HeartToAgent
  | NoGrant
  | { readonly kind: 'watchdog-trial'; readonly state: TrialState }
  /** Two machines send in the name of a node, which may be this one: one of them is a copy. */
  | { readonly kind: 'copied'; readonly node: NodeId };
