import type { Step } from '../model/replicas/protocol.ts';
import type { RepairKind, SetChange } from '../model/replicas/replica-set.ts';

/** What a keeper does next. */
export interface Move {
  readonly step: Step;
  readonly change?: SetChange | undefined;
  /** The repair for which it needs the turn. */
  readonly turn?: RepairKind | undefined;
  /** Why only a person may replace the data. */
  readonly obstacle?: string | undefined;
  /** Why the full copy that it needs has to wait. */
  readonly lackOfRoom?: string | undefined;
}

export const idle: Move = { step: { kind: 'look' } };
