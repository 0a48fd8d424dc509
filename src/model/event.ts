import type { FenceAction, FenceCause } from './fencing/fencing.ts';
import type { SelfReset } from './fencing/self-reset.ts';
import type { HealthHappening } from './health/health-status.ts';
import type { InstanceId, NodeId, ResourceId } from './ids.ts';
import type { DisarmHappening } from './lease/disarmed.ts';
import type { Hiccup } from './lease/hiccup.ts';
import type { Eviction } from './nodes/eviction.ts';
import type { BehindCause } from './nodes/progress.ts';
import type { AgentAction } from './operation.ts';
import type { Reason } from './reason.ts';
import type { InstanceRole, NoticeType, OrderAction } from './status.ts';
import type { UpdateHappening } from './updates/update-status.ts';

/** One line of the cluster's history. Made from the committed log, so it is the same on every node. */
export interface ClusterEvent {
  /** Grows by one with every event of the cluster. */
  readonly number: number;
  /** Index of the log entry that it comes from. */
  readonly index: number;
  /** When it happened, by the leader's wall clock, in ms since 1970. */
  readonly atMs: number;
  readonly what: Happening;
  /**
   * Set if it reached the log later than it happened, so that events with lower numbers may be newer: the number of the last
   * event that is certain to be older.
   */
  readonly follows?: number;
}

/** The number of an event that only the asked node knows so far. */
export const UNREPORTED = 0;

/** A node that another one no longer heard. */
export interface SilentPeer {
  readonly node: NodeId;
  readonly incarnation: number;
  /** The peer was last heard this long before the event, in ms. */
  readonly silentMs: number;
  /** The peer was heard again as the same member: it had not failed. */
  readonly hasContinued?: true;
}

/** What happened on a node while it could not write to the log. Since feature level 11. */
export type LocalHappening = {
  readonly node: NodeId;
  /** The alerts to which the node has sent it itself. */
  readonly alerted?: readonly string[];
} & (
  | { readonly kind: 'contact-lost'; readonly peers: readonly SilentPeer[] }
  | {
      readonly kind: 'lease-ended';
      readonly incarnation: number;
      readonly stopped: readonly InstanceId[];
      /** Those of them that are only frozen. Since feature level 18, like `hiccup` and `pause-ended`. */
      readonly paused?: readonly InstanceId[];
      /** Promoted copies that continue unpromoted. */
      readonly demoted: readonly InstanceId[];
      /** The agent did not work at that moment: the heart acted alone. */
      readonly withoutAgent?: true;
      /** The heart did not work either. Since feature level 28, like `addresses`. */
      readonly withoutHeart?: true;
      /** The floating addresses among `paused`. They are removed until the pause ends. */
      readonly addresses?: readonly InstanceId[];
    }
  | ({ readonly kind: 'hiccup' } & Hiccup)
  /** `isTooLong`: the pause has reached its limit. Otherwise the membership of the node is over. */
  | {
      readonly kind: 'pause-ended';
      readonly killed: readonly InstanceId[];
      /** The floating addresses among them. */
      readonly addresses?: readonly InstanceId[];
      readonly isTooLong: boolean;
    }
  /**
   * An order from before the end of the lease is carried out; the log may have the result of an earlier run instead. Or a
   * monitor finds that the instance has survived that end.
   */
  | {
      readonly kind: 'resumed';
      readonly instance: InstanceId;
      readonly action: 'start' | 'promote';
      /** The lease ended this long before the event, in ms. */
      readonly downMs: number;
    }
  /** Of two nodes, the one without a vote runs what may overlap. `hasBooted`: it was no member. */
  | {
      readonly kind: 'alone-begun';
      readonly peer: NodeId;
      readonly hasBooted: boolean;
      /** Exclusive instances that ran here already, and continue. Older programs do not report them. */
      readonly kept?: readonly InstanceId[];
    }
  | { readonly kind: 'alone-ended'; readonly stopped: readonly InstanceId[] }
  | {
      readonly kind: 'alone-started';
      readonly instance: InstanceId;
      readonly reason: Reason | undefined;
    }
  | { readonly kind: 'alone-stopped'; readonly instance: InstanceId }
  | ({ readonly kind: 'alone-failed' } & Failed)
  /** Since feature level 15. */
  | SelfReset
  /** The node had more to report than it keeps. */
  | { readonly kind: 'events-dropped'; readonly count: number }
);

interface Failed {
  readonly instance: InstanceId;
  readonly action: AgentAction | 'exit';
  readonly exitCode: number;
  readonly text: string;
  /** The instance was last known to work this long before the event, in ms; undefined: until the event. */
  readonly uncheckedMs?: number;
}

/** A feature adds its events under its name, with `declare module` in its `events.ts`. */
export interface Happenings {
  readonly core: CoreHappening;
}

export type Happening = Happenings[keyof Happenings];
export type FeatureHappening = Exclude<Happening, CoreHappening>;

/** The sentence for each kind of event of a feature. The feature exports it from its `events.ts`. */
export type EventTexts<Own extends { readonly kind: string }> = {
  readonly [Kind in Own['kind']]: (what: Own & { readonly kind: Kind }) => string;
};

type CoreHappening =
  /** `report` distinguishes it from the other reports of its node. */
  | (LocalHappening & { readonly report: number })
  | DisarmHappening
  | { readonly kind: 'cluster-created'; readonly name: string; readonly node: NodeId }
  | { readonly kind: 'node-added' | 'node-removed'; readonly node: NodeId }
  /** A join request with an expired or used token. */
  | { readonly kind: 'join-refused'; readonly node: NodeId; readonly text: string }
  | {
      readonly kind: 'node-joined';
      readonly node: NodeId;
      readonly incarnation: number;
      /** The node's previous incarnation, if that ended with its host while no quorum could declare it lost. */
      readonly unnoticed?: number;
      /** The paused instances that continue. Since feature level 18, like `node-silent`. */
      readonly resumed?: readonly InstanceId[];
    }
  | { readonly kind: 'node-silent'; readonly node: NodeId; readonly givenUp: readonly InstanceId[] }
  | {
      readonly kind: 'node-left' | 'node-leaving' | 'node-stays';
      /** Its resources stay as they are. */
      readonly isUnarmed?: true | undefined;
      readonly node: NodeId;
      readonly incarnation: number;
    }
  | { readonly kind: 'node-behind'; readonly node: NodeId; readonly cause: BehindCause }
  | { readonly kind: 'node-caught-up'; readonly node: NodeId }
  | {
      readonly kind: 'node-lost';
      readonly node: NodeId;
      readonly incarnation: number;
      /** The leader had last heard it this long before the event, in ms. `unknown`: not since its own start. */
      readonly silentMs?: number | 'unknown';
      /** Its heartbeats arrived, but it could not work. */
      readonly evicted?: Eviction | undefined;
    }
  | {
      readonly kind: 'node-down';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly proof: 'lease' | 'fencing' | 'confirmed';
      readonly by?: string | undefined;
      /** Resources that may still run there, because the end of the lease does not stop them. */
      readonly outlasting?: readonly ResourceId[];
      /** The end of the lease has stopped nothing there. */
      readonly isUnarmed?: true | undefined;
    }
  | {
      readonly kind: 'fence-wanted';
      readonly node: NodeId;
      readonly action: FenceAction;
      readonly cause: FenceCause;
      readonly by: string;
    }
  | {
      readonly kind: 'fence-begun';
      readonly node: NodeId;
      readonly device: string;
      readonly action: 'off' | 'on';
      readonly runner: NodeId;
    }
  | {
      readonly kind: 'fence-done' | 'fence-tried';
      readonly node: NodeId;
      readonly device: string;
      readonly action: 'off' | 'on';
      readonly text: string;
    }
  | { readonly kind: 'fence-failed' | 'fence-void'; readonly node: NodeId; readonly text: string }
  | {
      readonly kind: 'fence-device-failed' | 'fence-device-mended';
      readonly device: string;
      readonly node: NodeId;
      readonly text: string;
    }
  | { readonly kind: 'cluster-stopping' | 'cluster-starting'; readonly by: string }
  | {
      readonly kind: 'program-changed';
      readonly node: NodeId;
      readonly version: string;
      readonly level: number;
    }
  | {
      readonly kind: 'links-changed';
      readonly node: NodeId;
      /** The links as people write them: `net0=192.0.2.1`. */
      readonly links: readonly string[];
    }
  | {
      readonly kind: 'level-raised';
      readonly level: number;
      /** The former level. An older program records the same entry without it, so no decision may depend on it. */
      readonly from?: number;
      readonly by: string;
    }
  /** Of two voters one goes on without the other. */
  | {
      readonly kind: 'went-alone';
      readonly node: NodeId;
      readonly peer: NodeId;
      readonly proof: 'fencing' | 'confirmed';
      readonly by: string;
    }
  /** The times of all earlier events were adjusted. */
  | { readonly kind: 'clock-set'; readonly node: NodeId; readonly byMs: number }
  | { readonly kind: 'leader-elected'; readonly node: NodeId; readonly term: number }
  | { readonly kind: 'voters-changed'; readonly voters: readonly NodeId[] }
  | {
      readonly kind: 'configured';
      readonly version: number;
      readonly by: string;
      readonly text: string;
    }
  | {
      readonly kind: 'ordered';
      readonly decision: number;
      readonly order: number;
      readonly action: OrderAction;
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly reason: Reason;
    }
  | {
      readonly kind: 'done';
      readonly order: number;
      readonly action: OrderAction;
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly outcome: InstanceRole;
      readonly durationMs: number;
    }
  | ({ readonly kind: 'failed'; readonly node: NodeId } & Failed)
  /** A stop that failed was carried through by killing what was left. */
  | {
      readonly kind: 'forced';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly text: string;
    }
  /** Copies of the same clone did not answer the notification before or after it in time. */
  | {
      readonly kind: 'notice-late';
      readonly type: NoticeType;
      readonly action: OrderAction;
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly silent: readonly NodeId[];
    }
  /** What runs has something to complain of; without a text: no more. */
  | {
      readonly kind: 'degraded';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly text: string | undefined;
    }
  /** Since feature level 28. */
  | {
      readonly kind: 'stopped-by-hand' | 'started-by-hand';
      readonly instance: InstanceId;
      readonly node: NodeId;
    }
  /** A copy does not meet its conditions; without a text: it meets them again. */
  | {
      readonly kind: 'fitness';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly text: string | undefined;
    }
  | HealthHappening
  | UpdateHappening
  /** A running resource was repaired without a restart. */
  | {
      readonly kind: 'mended';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly report: number;
      readonly text: string;
    }
  | {
      readonly kind: 'asked';
      readonly by: string;
      readonly what:
        | 'move'
        | 'restart'
        | 'cleanup'
        | 'refresh'
        | 'use the data of'
        | 'forget the data of';
      readonly resource: ResourceId | undefined;
      readonly node: NodeId | undefined;
    }
  | {
      readonly kind: 'ticket-granted' | 'ticket-revoked' | 'ticket-standby';
      readonly ticket: string;
      readonly by: string;
    }
  | { readonly kind: 'wish-ended'; readonly resource: ResourceId; readonly fulfilled: boolean }
  /** A command of the log that the state refused, e.g. an order for an instance that another node owns. */
  | { readonly kind: 'refused'; readonly text: string };
