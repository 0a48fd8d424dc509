import type { AgentToHeart, HeartToAgent } from '../core/membership/heart-protocol.ts';
import type { NodeId } from '../model/ids.ts';
import type { MemberAddress } from '../model/status.ts';
import type { HeartNetwork } from '../runtime/net/heart-network.ts';

/** What travels on the channel from the agent: for the heart's machine, or for its sockets. */
export type ChannelFromAgent =
  | { readonly kind: 'machine'; readonly message: AgentToHeart }
  | (HeartNetwork & {
      readonly kind: 'network';
      /** Where this node listens. */
      readonly links: readonly MemberAddress[];
    });

export type ChannelToAgent =
  | HeartToAgent
  /** Two machines send in the name of a node, which may be this one: one of them is a copy. */
  | { readonly kind: 'copied'; readonly node: NodeId };
