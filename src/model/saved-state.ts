import type { NodeId } from './ids.ts';
import type { Plan } from './plan.ts';

/** Format of saved states and kept decisions; another one is refused. */
export const SAVED_FORMAT = 1;

/**
 * The replicated state without what only members may know (keys, tokens), its history and the text that people wrote.
 * Plain data; only `core/store` makes it and reads it.
 */
export type StateImage = Readonly<Record<string, unknown>>;

/** What a cluster knew at one moment: enough to decide on it again, on any machine. */
export interface SavedState {
  readonly kind: 'state';
  readonly format: number;
  /** Version of the program that reported it. */
  readonly version: string;
  readonly cluster: string;
  readonly node: NodeId;
  /** The node's wall clock, ms since 1970. */
  readonly wallMs: number;
  /** Whether that node knew of a leader whom a majority follows: the state may be old otherwise. */
  readonly quorate: boolean;
  /** That node continues without its peer, and the image is the state that it assumes for this. */
  readonly isAlone?: true;
  readonly voters: readonly NodeId[];
  readonly image: StateImage;
}

/** A decision of the leader with its input and its result. */
export interface KeptDecision {
  readonly kind: 'decision';
  readonly format: number;
  /** The number that orders and events of this decision name as well. */
  readonly decision: number;
  readonly state: SavedState;
  readonly plan: Plan;
}

/** A kept decision on one line. */
export interface DecisionSummary {
  readonly decision: number;
  readonly wallMs: number;
  /** What was to be done; `start web on alpha`. */
  readonly actions: readonly string[];
}
