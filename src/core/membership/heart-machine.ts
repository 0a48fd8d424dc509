import type { Instant } from '../../base/instant.ts';
import type { Prng } from '../../base/prng.ts';
import type { InstanceId, LinkId, NodeId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import type { Hiccup } from '../../model/lease/hiccup.ts';
import type { StopProgress } from './gate.ts';
import type {
  AgentToHeart,
  GuardEntry,
  HeartToAgent,
  HeldAddress,
  TicketDeadline,
} from './heart-protocol.ts';
import type { ConfigurationIndex, Incarnation, Packet } from './packet.ts';
import type { VoterNote } from './voter.ts';

/** Inputs of the heart. */
export type HeartInput =
  | { readonly kind: 'wake' }
  | {
      readonly kind: 'packet';
      readonly from: NodeId;
      readonly link: LinkId;
      readonly packet: Packet;
    }
  | { readonly kind: 'agent'; readonly message: AgentToHeart }
  /** The agent's channel is open, or closed (its process has ended or was killed). */
  | { readonly kind: 'agent-up' }
  /** `hasFailed`: it has ended by itself, with an error. */
  | { readonly kind: 'agent-down'; readonly hasFailed?: boolean }
  /** The agent was ready to run for this long and had to wait for a processor. */
  | { readonly kind: 'agent-waited'; readonly forMs: number }
  /** The agent is silent, and has loaded code or data. */
  | { readonly kind: 'agent-loading' }
  /** The agent has been computing, or waiting for a processor, for most of the last moments. */
  | { readonly kind: 'agent-busy' }
  /** Progress of a requested stop: what is still left inside the gate. */
  | ({ readonly kind: 'put-down-progress'; readonly gate: GateNumber } & StopProgress)
  | { readonly kind: 'address-done'; readonly request: number; readonly error: string | undefined }
  | { readonly kind: 'addresses-released'; readonly error: string | undefined }
  /**
   * This process is about to end for a restart, and the next one needs time to start: asks the voters for the longest
   * lease that they may grant. Answered by `may-end`, each time.
   */
  | { readonly kind: 'hand-over' }
  /**
   * This host is about to take its network down for a moment: asks for the same lease as `hand-over`. Answered by
   * `outage-announced`.
   */
  | { readonly kind: 'outage-ahead' }
  /**
   * This process is about to end permanently: stops everything exclusive.
   * Answered by `may-end`, also if nothing runs.
   */
  | { readonly kind: 'stop' };

/** One pass of freezing a gate. It is repeated as long as the pause lasts, because another program may thaw a unit. */
export interface Pause {
  /** Those outside the gate that are frozen with it. */
  readonly controlGroups: readonly string[];
  readonly except: readonly InstanceId[];
  /** H7: all other instances are excepted too. */
  readonly only?: readonly InstanceId[] | undefined;
  /** Processes that may still act are killed. */
  readonly kills: boolean;
}

/** The `commandPermits` of a gate, by what one pass does with them. */
export interface PermitTargets {
  /** They return with the thaw. */
  readonly paused: readonly string[];
  readonly ended: readonly string[];
  /** The stop is not complete while one of these exists. */
  readonly awaited: readonly string[];
}

/** What the heart process must do, in this order. */
export type HeartEffect =
  | { readonly kind: 'send'; readonly to: NodeId; readonly link: LinkId; readonly packet: Packet }
  | { readonly kind: 'agent'; readonly message: HeartToAgent }
  | { readonly kind: 'start-agent' }
  | { readonly kind: 'kill-agent' }
  /** Creates the object in which operations of an incarnation run (R11). An earlier run may have created it already. */
  | ({ readonly kind: 'open-gate' } & OpenedGate)
  /**
   * Shuts the gate: nothing new can enter it. Removes the held addresses and signals the processes. Answered by
   * `put-down-progress`, after each request, until nothing is left. A repetition with the same signal only asks for
   * progress: 'term' need not be sent twice.
   */
  | {
      readonly kind: 'put-down';
      readonly gate: GateNumber;
      readonly signal: 'term' | 'kill';
      readonly controlGroups: readonly string[];
      /**
       * These groups are not to be signalled yet, because the agent demotes what runs in them. Spared until the plan no
       * longer names them.
       */
      readonly spared: readonly string[];
      readonly addresses: readonly HeldAddress[];
      /** The gate is paused: the signal is only for `controlGroups`, and for the instances that the pause excepts. */
      readonly pause?: Pause;
      readonly permits?: PermitTargets;
    }
  /** Opens a paused gate, and lets its processes continue. It does nothing to a gate that is open. */
  | ({
      readonly kind: 'thaw-gate';
      readonly controlGroups: readonly string[];
      readonly permits?: readonly string[];
    } & OpenedGate)
  | { readonly kind: 'set-address'; readonly request: number; readonly held: HeldAddress }
  | { readonly kind: 'remove-address'; readonly request: number; readonly held: HeldAddress }
  /** Takes the lifetime from those that are set, so that they stay without a heart. Answered by `addresses-released`. */
  | { readonly kind: 'release-addresses'; readonly held: readonly HeldAddress[] }
  /** The watchdog is closed while the heart is disarmed. */
  | { readonly kind: 'use-watchdog'; readonly on: boolean }
  /**
   * Renews the lifetime of the held addresses in the kernel: with the
   * shortest possible one, or one that outlasts `forMs`.
   */
  | {
      readonly kind: 'renew-addresses';
      readonly held: readonly HeldAddress[];
      readonly forMs?: number;
    }
  /** Saves this where the next run of the heart on this boot finds it (in memory, not on disk). */
  | { readonly kind: 'remember'; readonly memory: HeartMemory }
  /**
   * The same for the value that changes with every round: the memory's `leaseUntil`, if it is about this incarnation.
   */
  | {
      readonly kind: 'remember-lease';
      readonly incarnation: Incarnation;
      readonly until: Instant;
    }
  /** Saves a note for the next run, or removes the former one: always before the following effects. */
  | { readonly kind: 'remember-voter'; readonly note: VoterNote | undefined }
  | { readonly kind: 'feed-watchdog' }
  /**
   * Another heart sends in the name of this node, and the others listen to
   * it because its number is higher. Sent once.
   */
  | { readonly kind: 'outrun'; readonly run: number }
  /** After `hand-over` or `stop`: this process may end. `leaseMs`: the rest of the lease, for the next one. */
  | { readonly kind: 'may-end'; readonly leaseMs: number }
  /** After `outage-ahead`: the lease will not get any longer, so the network may go down. */
  | { readonly kind: 'outage-announced' }
  /** Something did not stop in time: the host resets itself. `isAsked`: by the agent, and no lease depends on the moment. */
  | { readonly kind: 'reset-host'; readonly reason: string; readonly isAsked?: true }
  | { readonly kind: 'note'; readonly note: HeartNote };

/** What survives a crash of the heart within one boot of the host. */
export interface HeartMemory {
  readonly incarnation: Incarnation;
  /** End of the lease as last known. A later run may rely on it, because a lease once gained lasts to its end (R2). */
  readonly leaseUntil: Instant | undefined;
  readonly selfStopMs: number;
  /** H7: the earlier incarnation after which its gates are named. */
  readonly gate?: Incarnation | undefined;
  /** The time alone after which its kept gate is named instead. */
  readonly keptGate?: Incarnation | undefined;
  readonly gateOpen: boolean;
  /** Everything in that gate is frozen, and may stay so until then. An older heart kills it. */
  readonly pausedUntil?: Instant | undefined;
  /** The same for the gate of resources that continue without a lease. */
  readonly keptGateOpen: boolean;
  /** The same for a node that runs something without being a member: the next run of the heart stops that. */
  readonly alone?: Incarnation | undefined;
  /** That gate is not being shut, so the next heart continues it. */
  readonly isAloneOpen?: true | undefined;
  readonly addresses: readonly HeldAddress[];
  readonly guards: readonly GuardEntry[];
  /** Older hearts leave none. */
  readonly deadlines?: readonly TicketDeadline[] | undefined;
  /**
   * The gate never opens again for incarnations up to this one: they are
   * lost, or their node has asked to join again (R12).
   */
  readonly retired: Incarnation;
  /** Since its boot the node has neither been a member nor continued alone. */
  readonly isUnused?: true;
  /** No other node votes, so none can declare this one lost. */
  readonly isSoleVoter?: true;
  /** The heart guards nothing. Addresses in this memory are yet to be released. */
  readonly isDisarmed?: true | undefined;
  /**
   * The agent's last configuration, so that heartbeats continue before the
   * next agent is there; undefined if there is none.
   */
  readonly configure: (AgentToHeart & { readonly kind: 'configure' }) | undefined;
  readonly voters: (AgentToHeart & { readonly kind: 'voters' }) | undefined;
  /** Runs of the peers' hearts (R1): a heart that names them in its first heartbeats is granted a lease immediately. */
  readonly peerRuns: readonly (readonly [node: NodeId, run: number])[];
}

/** Typed events for the log, and coverage marks for the tests. */
export type HeartNote =
  | { readonly kind: 'link-up' | 'link-down'; readonly peer: NodeId; readonly link: LinkId }
  | { readonly kind: 'peer-heard' | 'peer-silent'; readonly peer: NodeId }
  | { readonly kind: 'lease-gained'; readonly incarnation: Incarnation }
  /** `keeps`: nothing is stopped, because of `on-lease-lost: keep`. */
  | {
      readonly kind: 'lease-ended';
      readonly incarnation: Incarnation;
      readonly keeps?: true;
      readonly pauses?: true;
      readonly isDisarmed?: boolean;
    }
  | { readonly kind: 'paused'; readonly tookMs: number }
  | { readonly kind: 'pause-too-long' }
  | ({ readonly kind: 'hiccup' } & Hiccup)
  | {
      readonly kind: 'promised' | 'promise-released';
      readonly peer: NodeId;
      readonly incarnation: Incarnation;
    }
  | {
      readonly kind: 'put-down';
      readonly incarnation: Incarnation;
      readonly tookMs: number;
      /** Instances that this node cannot stop. */
      readonly except: readonly InstanceId[];
      readonly isDisarmed?: boolean;
    }
  | { readonly kind: 'voters-adopted'; readonly configuration: ConfigurationIndex }
  | { readonly kind: 'deadline-passed'; readonly ticket: string }
  /** `isGivenUp`: other nodes can take over, so this one asks for no lease. */
  | { readonly kind: 'agent-loops'; readonly isGivenUp: boolean }
  /** R21. */
  | { readonly kind: 'makes-way' }
  | { readonly kind: 'stalled'; readonly forMs: number }
  | { readonly kind: 'agent-started' | 'agent-down' | 'agent-hung' | 'agent-given-up' };

/** What a heart needs at its start. */
export interface HeartStart {
  readonly self: NodeId;
  readonly run: number;
  readonly memory: HeartMemory | undefined;
  /** The last `remember-voter` on this boot. */
  readonly note?: VoterNote | undefined;
  readonly now: Instant;
  readonly prng: Prng;
  /** The agent runs in the same process, and nothing else: it is not watched, and there is no watchdog to feed. */
  readonly isEmbedded?: boolean;
  /** The host has no freezer, so the end of the lease stops the resources. */
  readonly cannotPause?: boolean;
}

export interface OpenedGate {
  readonly gate: GateNumber;
  /** The incarnation that uses it, if it has the name of an earlier one (H7). */
  readonly usedBy?: Incarnation;
}

/** The incarnation whose exclusive resources may run after this effect. */
export function openedFor(effect: HeartEffect): Incarnation | undefined {
  if (effect.kind !== 'open-gate' && effect.kind !== 'thaw-gate') return undefined;
  return effect.gate > 0 ? (effect.usedBy ?? effect.gate) : undefined;
}
