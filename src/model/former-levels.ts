/** The way back to a former release (docs/dev/adr/0148). */

import type { Command } from './command.ts';
import {
  DISRUPTION_LEVEL,
  EQUALS_LEVEL,
  HOST_DATA_LEVEL,
  PATIENCE_LEVEL,
  PAUSE_LEVEL,
  PREPARATION_LEVEL,
  RELEASE_LEVEL,
} from './levels.ts';
import { compareVersions } from './rules/condition-holds.ts';
import type { MemberStatus } from './status.ts';

/** The lowest feature level to which a cluster can return. */
export const LOWEST_LEVEL = 16;

/** The first version of each feature level. Those up to 10 all call themselves 0.1.0. */
const firstVersions: readonly (readonly [level: number, version: string])[] = [
  [11, '0.2.0'],
  [12, '0.2.1243'],
  [13, '0.2.1643'],
  [14, '0.2.1753'],
  [15, '0.2.1850'],
  [16, '0.2.1927'],
  [17, '0.2.2008'],
  [18, '0.2.2063'],
  [19, '0.2.2105'],
  [20, '0.2.2146'],
  [21, '0.2.2225'],
  [22, '0.2.2274'],
  [23, '0.2.2383'],
  [24, '0.2.2411'],
  [25, '0.2.2435'],
  [26, '0.2.2475'],
  [27, '0.2.2482'],
  [28, '0.2.2499'],
  [29, '0.2.2872'],
  [30, '0.2.3126'],
];

export function firstVersionOf(level: number): string {
  return firstVersions.find(([it]) => it === level)?.[1] ?? '0.1.0';
}

/** A version that is newer than this program may know a higher level. */
export function levelOfVersion(version: string): number {
  return firstVersions.findLast(([, first]) => compareVersions(version, first) >= 0)?.[0] ?? 10;
}

/** A heart below this level would not find the processes of a member, because their gate is not named after its incarnation. */
export function gateLevelOf({ gate, keptGate }: Partial<MemberStatus> = {}): number {
  if (keptGate !== undefined) return EQUALS_LEVEL;
  return gate === undefined ? 1 : PAUSE_LEVEL;
}

/** The kinds of commands that not all programs from `LOWEST_LEVEL` on know. Sections have their own levels. */
export const commandLevels: Readonly<Partial<Record<Command['kind'], number>>> = {
  silent: PAUSE_LEVEL,
  cost: PATIENCE_LEVEL,
  disruption: DISRUPTION_LEVEL,
  prepared: PREPARATION_LEVEL,
  judged: RELEASE_LEVEL,
  'data-found': HOST_DATA_LEVEL,
  // It leaves no trace in the log, because the level after it is always lower.
  'lower-level': Number.POSITIVE_INFINITY,
};
