/* Between the keeper of a copy, which decides, and its host. One call is open at a time, and each answer has a new look. */

import type { NodeId, ResourceId } from '../../../../model/ids.ts';
import { PortProtocol } from '../../../../model/port-protocol.ts';
import type { Lineage } from './lineage.ts';
import type { DataState, RepairKind, ServerFacts } from './replica-set.ts';

/** What a node has durably noted about its data. Invariant: the data is a prefix of what this lineage has written. */
export interface Label {
  /** The `id` of the set. */
  readonly set: string;
  readonly lineage: Lineage;
}

/** A server from which records come. It sends them only while it offers this key, so a late replica gets none of another term. */
export interface Source {
  readonly node: NodeId;
  readonly key: number;
}

export interface Offer {
  readonly key: number;
  /** The server keeps its records for these nodes. */
  readonly nodes: readonly NodeId[];
}

export interface Goal {
  readonly id: number;
  readonly settings: Readonly<Record<string, string>>;
  /** Those of the primary; undefined for the primary itself. */
  readonly limits?: ServerFacts['limits'] | undefined;
}

/** Steps can be repeated. One that takes long continues after its answer, and looks show `work` until it has ended. */
export type Step =
  | { readonly kind: 'look' }
  /** Takes no more records, also after a restart. It ends each offer but this one. */
  | { readonly kind: 'seal'; readonly offer?: Offer | undefined }
  /**
   * Ends all offers, and takes records from the source. A copy of that set gets the label first, and any other once it is proven.
   * Only a proven copy acknowledges commits.
   */
  | { readonly kind: 'follow'; readonly source: Source; readonly label: Label }
  /** Makes the data the origin of a set. */
  | { readonly kind: 'found'; readonly label: Label }
  /** Writes the label, the offer and the condition for commits, and then promotes a server that is still a replica. */
  | {
      readonly kind: 'lead';
      readonly label: Label;
      readonly offer: Offer;
      /** Commits wait for any one of these, so forever if it is empty. Undefined: they do not wait. */
      readonly waitsFor: readonly NodeId[] | undefined;
      /** D10: the server must wait for no other replicas than these. */
      readonly members: readonly NodeId[];
      readonly version: number;
    }
  /** Finds out whether a repair can work, and changes nothing. Looks then show a `clearance`. */
  | { readonly kind: 'check'; readonly repair: RepairKind; readonly source: Source }
  /** Both leave a replica of the source that is not proven yet. */
  | {
      readonly kind: 'rewind';
      readonly source: Source;
      readonly label: Label;
      readonly fork: number;
    }
  | {
      readonly kind: 'copy';
      readonly source: Source;
      readonly label: Label;
      /** The present data is deleted first, held until the new copy is complete, or moved aside for good. */
      readonly old: 'clear' | 'hold' | 'keep';
    }
  /** Applies settings, with a restart if they need one. */
  | { readonly kind: 'configure'; readonly goal: Goal };

export interface Follower {
  readonly node: NodeId;
  /** It has all records up to here on its disk. */
  readonly position: number;
  readonly lag: number;
  /** It has taken no record for seconds, although there are some. */
  readonly isStalled?: boolean | undefined;
}

/** The source has just answered as the primary of its term, and takes connections for this repair. */
export interface Clearance {
  readonly repair: RepairKind;
  readonly source: Source;
  /** Why a new copy does not fit beside the present data. */
  readonly lack?: string | undefined;
  /** It is too old to act on. */
  readonly isStale?: boolean | undefined;
}

export interface Look {
  readonly data: DataState;
  readonly identity?: string | undefined;
  readonly isOrigin?: boolean | undefined;
  readonly label?: Label | undefined;
  /** D8: since its data was last replaced, it has reached a position that its source had afterwards. */
  readonly isProven?: boolean | undefined;
  /** A person has promoted it at this position. The label holds only up to there. */
  readonly strayedAt?: number | undefined;
  readonly server: 'stopped' | 'starting' | 'replica' | 'primary';
  /** The end of the records on its disk. It is exact for a sealed replica, and for a stopped primary it covers all commits. */
  readonly position?: number | undefined;
  readonly isSealed?: boolean | undefined;
  /** It was stopped as the primary, and has data that no replica gets. That data survives only if it becomes the next primary. */
  readonly hasUnreplicated?: boolean | undefined;
  /** Of a replica that takes no more records and is still applying some: a position in or after its last record. */
  readonly end?: number | undefined;
  readonly source?: Source | undefined;
  readonly isStreaming?: boolean | undefined;
  /** D9: its source has shown that it no longer has the records that this copy needs, or that it has other ones. */
  readonly isLost?: boolean | undefined;
  /** D9: a trial with a working source has shown that it cannot be rewound. */
  readonly resistsRewind?: boolean | undefined;
  readonly clearance?: Clearance | undefined;
  /** D10: under the `lead` of this version, the server was found not to wait for its replicas. */
  readonly lapsedIn?: number | undefined;
  readonly commitsHang?: boolean | undefined;
  readonly isPreparing?: boolean | undefined;
  /** Of a primary: each commit after this position has waited as the `lead` of this version says. */
  readonly inForce?: { readonly version: number; readonly position: number } | undefined;
  /** The proven replicas that are connected. */
  readonly followers?: readonly Follower[] | undefined;
  readonly work?: 'rewinding' | 'copying' | 'configuring' | undefined;
  readonly percent?: number | undefined;
  /** The `id` of the last goal that it has reached, and of one that it has rejected. */
  readonly goal?: number | undefined;
  readonly rejectedGoal?: number | undefined;
  readonly facts?: ServerFacts | undefined;
  readonly trouble?: string | undefined;
}

export interface StepCall {
  readonly resource: ResourceId;
  readonly step: Step;
}

export interface StepAnswer {
  readonly resource: ResourceId;
  readonly look: Look;
}

export const copyProtocol: PortProtocol<StepCall, StepAnswer> = new PortProtocol('postgresql');
