import type { Remedy } from '../model/quorum/survival.ts';

/** critical: a resource does not run, or there is no quorum. warning: less protection. note: intended by the user. */
export type Severity = 'critical' | 'warning' | 'note';

/** Something that a person should know, and what to do about it. */
export interface StatusProblem {
  readonly severity: Severity;
  readonly code: ProblemCode;
  /** A node, resource, instance or link that it is about. */
  readonly about: string | undefined;
  readonly text: string;
  /** The command to type next. */
  readonly next: string | undefined;
  /** Where there are several ways out: each with its command. */
  readonly remedies?: readonly Remedy[] | undefined;
}

/** Each feature adds a field with its codes. */
export interface ProblemCodes {
  readonly core: CoreProblemCode;
}

export type ProblemCode = ProblemCodes[keyof ProblemCodes];

export type CoreProblemCode =
  | 'no-quorum'
  | 'two-node'
  | 'no-leader'
  | 'outdated'
  | 'peer-back'
  | 'own-trouble'
  | 'lease-awaited'
  | 'lease-lost'
  | 'node-lost'
  | 'disk-trouble'
  | 'log-damaged'
  | 'log-differs'
  | 'entries-refused'
  | 'node-silent'
  | 'reports-late'
  | 'node-behind'
  | 'slow-disk'
  | 'resource-blocked'
  | 'resource-failed'
  | 'resource-started-outside'
  | 'resource-degraded'
  | 'stopped-by-hand'
  | 'resource-unfit'
  | 'node-barred'
  | 'needs-floating-address'
  | 'resource-not-running'
  | 'not-promoted'
  | 'copies-differ'
  | 'update-running'
  | 'update-waits'
  | 'update-stopped'
  | 'agent-down'
  | 'link-down'
  | 'not-connected'
  | 'node-not-ready'
  | 'last-node'
  | 'guard-held'
  | 'not-evicted'
  | 'disarmed'
  | 'node-unarmed'
  | 'maintenance'
  | 'maintenance-late'
  | 'node-maintenance'
  | 'resource-unmanaged'
  | 'standby'
  | 'node-unsteady'
  | 'node-reset'
  | 'host-weaker'
  | 'times-too-short'
  | 'resource-stopped'
  | 'unit-shared'
  | 'data-on-one-node'
  | 'data-left-behind'
  | 'unprotected'
  | 'unstoppable'
  | 'single-path'
  | 'links-differ'
  | 'even-voters'
  | 'single-node'
  | 'single-point-of-failure'
  | 'ca-key'
  | 'version-skew'
  | 'upgrade-unfinished'
  | 'clocks-differ'
  | 'node-absent'
  | 'node-left'
  | 'node-leaving'
  | 'quorum-at-risk'
  | 'cluster-stopped'
  | 'fence-failed'
  | 'fence-held'
  | 'fencing'
  | 'fence-device'
  | 'fence-order'
  | 'unfenceable';

export function problem(
  severity: Severity,
  code: ProblemCode,
  about: string | undefined,
  text: string,
  next?: string,
): StatusProblem {
  return { severity, code, about, text, next };
}
