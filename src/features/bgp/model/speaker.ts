import type { ResourceId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import { type PeerConfig, speakerAttribute } from '../model.ts';

/** What BIRD on this node must do. */
export interface SpeakerPlan {
  readonly routerId: string;
  readonly peers: readonly PeerConfig[];
  readonly routes: readonly PlannedRoute[];
  /** The cluster is disarmed: BIRD keeps its file, and is only asked. */
  readonly isReadOnly: boolean;
}

/** The routes of a resource. BIRD announces each only while its address is on the host. */
export interface PlannedRoute {
  readonly resource: ResourceId;
  readonly prefixes: readonly string[];
  /** `as-before`: nothing is known against it or for it yet, for example after a restart of the agent. */
  readonly use: 'announce' | 'withhold' | 'as-before';
  /** Why it may be missing, as a clause. */
  readonly why?: string | undefined;
}

/** What BIRD on a node does. */
export interface Speaker {
  readonly sessions: readonly Session[];
  /** The resources whose routes BIRD does not announce even if it has the address. */
  readonly withheld: readonly { readonly resource: ResourceId; readonly why: string }[];
  /** Why BIRD does not follow the configuration. */
  readonly trouble?: string | undefined;
}

export interface Session {
  readonly peer: string;
  readonly isUp: boolean;
  /** Why it is down. */
  readonly cause?: string | undefined;
  /** It is up, and the router does not answer BFD. */
  readonly lacksBfd?: true | undefined;
}

/** A call without a plan: this node has no peer any more. */
export const bgpProtocol: PortProtocol<{ readonly plan: SpeakerPlan | undefined }, Speaker> =
  new PortProtocol('bgp');

/** The report of a node; undefined: there is none, or a user has set an attribute of that name. */
export function speakerIn(attributes: Readonly<Record<string, string>> = {}): Speaker | undefined {
  try {
    const { sessions, withheld, trouble } = JSON.parse(attributes[speakerAttribute] ?? '');
    return { sessions: sessions.map(Object), withheld: withheld.map(Object), trouble };
  } catch {
    return undefined;
  }
}
