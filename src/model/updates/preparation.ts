/** Before an update stops a copy that runs, its node shows that it could start the next definition (docs/dev/adr/0141). */

import type { PrimitiveConfig } from '../config.ts';
import type { NodeId, ResourceId } from '../ids.ts';
import type { Lack } from '../readiness/lacks.ts';
import type { Need } from '../readiness/needs.ts';

export interface Preparation {
  /** Index of the entry that has given the update its present aim. Reports about an earlier one do not count. */
  readonly asked: number;
  /** The newest one of each node that has looked. */
  readonly reports: readonly PreparationReport[];
}

export interface PreparationReport {
  readonly node: NodeId;
  /** Undefined: the node is ready. */
  readonly lack?: Lack | undefined;
}

export interface PreparedCommand extends PreparationReport {
  readonly kind: 'prepared';
  readonly resource: ResourceId;
  readonly asked: number;
}

/** What one node has to prepare for one update. */
export interface PreparationJob {
  readonly resource: ResourceId;
  readonly asked: number;
  /** The primitives that would restart, with the definitions of their next starts on this node. */
  readonly definitions: readonly PrimitiveConfig[];
}

/** One attempt of the host at a job. */
export interface PreparationAttempt extends PreparationJob {
  readonly id: number;
  readonly needs: readonly Need[];
  /** The last attempt has succeeded, so nothing has to be downloaded. */
  readonly isRecheck: boolean;
}

export function reportOf(
  preparation: Preparation | undefined,
  node: NodeId,
): PreparationReport | undefined {
  return preparation?.reports.find((report) => report.node === node);
}
