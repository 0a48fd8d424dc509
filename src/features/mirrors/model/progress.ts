import type { NodeId } from '../../../model/ids.ts';

export const copyStates = ['current', 'behind', 'has-own-data'] as const;

/** How far the copy of a mirror is, as the node that makes it has reported. */
export interface Progress {
  readonly node: NodeId;
  /** `behind`: for more than 10 s, or it was never complete. `has-own-data`: nothing is copied until a person allows it. */
  readonly state: (typeof copyStates)[number];
  /** If it is current: recent changes took at most this time to arrive. */
  readonly lagMs?: number | undefined;
  /** If it is behind: it has all changes before this time. Wall clock; undefined: it was never complete. */
  readonly asOfMs?: number | undefined;
  readonly trouble?: string | undefined;
}

export const BEHIND_MS = 10_000;
/** Reports go into the log, so they have few values. */
const lagSteps = [100, 250, 500, 1000, 2000, 5000];

export function roundedLag(ms: number): number {
  return lagSteps.find((step) => ms <= step) ?? BEHIND_MS;
}
