import type { HostCheckUp } from '../../api/host-check-up.ts';
import type { ClockDifference } from '../../api/host-questions.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { Remedy } from '../../model/quorum/survival.ts';
import type { Stranded } from '../../model/quorum/without-failover.ts';

/** fault: something does not work, or will not when it is needed. warning: it works worse than it could. */
export type FindingSeverity = 'fault' | 'warning' | 'note';

export type FindingTopic =
  | 'cluster'
  | 'node'
  | 'time'
  | 'names'
  | 'ports'
  | 'mtu'
  | 'sites'
  | 'versions'
  | 'disk'
  | 'processor'
  | 'memory'
  | 'units'
  | 'settings'
  | 'upgrade';

/** A problem that the doctor has found, and its fix. */
export interface Finding {
  readonly severity: FindingSeverity;
  readonly topic: FindingTopic;
  /** Undefined: it is about all of them. */
  readonly node: string | undefined;
  readonly text: string;
  /** A command, or a description. */
  readonly fix: string;
  /** Where there are several ways out: each with its command. */
  readonly remedies?: readonly Remedy[] | undefined;
}

/** A node with what it has found out about its host. */
export interface ExaminedHost {
  readonly node: string;
  readonly checkUp: HostCheckUp;
  /** Against the node that was asked. */
  readonly clock: ClockDifference | undefined;
}

/** All that a diagnosis is made from. */
export interface Examination {
  /** The resources that no other node would take over. */
  readonly stranded?: readonly Stranded[] | undefined;
  /** Undefined: only this host was checked, for the reason in `trouble`. */
  readonly status: StatusReport | undefined;
  readonly trouble?: { readonly message: string; readonly hint: string | undefined };
  readonly config: ClusterConfig | undefined;
  /** The settings whose meaning an upgrade has changed. */
  readonly upgraded?: readonly Finding[] | undefined;
  /** What the tests of features have found. */
  readonly tested?: readonly Finding[] | undefined;
  readonly hosts: readonly ExaminedHost[];
  readonly missing: readonly {
    readonly node: string;
    readonly reason: string;
    /** The node is a shared witness, so that is no fault. */
    readonly isShared?: boolean;
  }[];
  readonly wallMs: number;
}
