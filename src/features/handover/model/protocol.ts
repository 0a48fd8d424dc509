import type { ResourceId } from '../../../model/ids.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';

/** What the kernel of a node must do for one address. No duty refuses a client: its SYN stays without an answer, and is repeated. */
export type Duty = {
  /** The order that has caused it, or the next free number. */
  readonly id: number;
  readonly resource: ResourceId;
  readonly parameters: Texts;
} & (
  | ({
      /** Accepts packets for the address without having it. */
      readonly kind: 'keep';
      /** The next owner sends a probe along the way of the connections. Older releases do not. */
      readonly isProbed?: boolean;
    } & Counting)
  | ({
      /** Drops new connections. */
      readonly kind: 'close';
      readonly quietMs: number;
    } & Counting)
  | {
      /** Passes each connection on that has not begun on this node. */
      readonly kind: 'pass';
      /** The MAC addresses of the nodes that still drain, newest first. The first gets the packets, and none of them gets one back. */
      readonly formers: readonly string[];
      /** This node has connections from an earlier time with the address. */
      readonly hasOwn: boolean;
    }
  /** The server has not started yet. */
  | { readonly kind: 'await' }
);

interface Counting {
  /** Clients whose connections do not count. */
  readonly ignored: readonly string[];
  /** Each new value asks for a count immediately. */
  readonly round: number;
}

/**
 * A client that has got an answer this long ago, and has said nothing since, has no request in progress. A pause within an answer
 * looks the same, so a longer drain also waits longer for that.
 */
export function quietMsOf(drainMs: number): number {
  return Math.min(5000, Math.max(250, drainMs / 8));
}

/** What has changed since the last call. */
export interface DutyChanges {
  /** Each is new, or replaces the duty with its id. */
  readonly duties: readonly Duty[];
  readonly ended: readonly number[];
  /** Those of the ended duties whose remaining connections are reset. */
  readonly resets: readonly number[];
  /** Clients of another node wait for a move that may end here, so the host starts its programs in advance. */
  readonly isExpecting?: boolean;
}

export type HostAnswer =
  | { readonly kind: 'ready'; readonly id: number; readonly mac: string }
  /** The host has nothing of that duty any more. */
  | { readonly kind: 'failed'; readonly id: number; readonly reason?: string }
  /** `keep` has connections, and their packets do not arrive. */
  | { readonly kind: 'blocked'; readonly id: number }
  /** For `keep` the open connections, for `close` those with a request in progress. It holds until the next count. */
  | { readonly kind: 'counted'; readonly id: number; readonly round: number; readonly left: number }
  /** `close` has no connection at all, and lets no new one in. No count follows. */
  | { readonly kind: 'deserted'; readonly id: number }
  | ({ readonly kind: 'checked' } & HostTroubles);

/** Why this node cannot take part in any handover, or in one that passes connections on. The words follow its name. */
export interface HostTroubles {
  readonly trouble: string | undefined;
  readonly passTrouble?: string | undefined;
}

export const handoverProtocol: PortProtocol<DutyChanges, HostAnswer> = new PortProtocol('handover');
