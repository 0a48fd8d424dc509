import type { NodeId } from '../ids.ts';
import type { AccessRole } from './access.ts';

/** One change by a user, or an attempt. */
export interface AuditRecord {
  /** Wall clock of the node that was asked, ms since 1970. */
  readonly atMs: number;
  readonly node: NodeId;
  /**
   * The user name according to the system, otherwise according to the client. For a newcomer the requested node name.
   */
  readonly user: string;
  /** Proven by the kernel; undefined: not proven. */
  readonly uid: number | undefined;
  /** The user who ran `sudo`, as reported by the client. */
  readonly behind?: string;
  /** `newcomer`: a machine that is not a member, or no longer. Its name is not proven. */
  readonly role: AccessRole | 'newcomer';
  /** Address or node from which the request came; absent: the node itself. */
  readonly from?: string;
  readonly what: string;
  /** The command line, as the client says. */
  readonly command: string | undefined;
  readonly outcome: 'changed' | 'refused';
  /** Why it was refused. */
  readonly text?: string;
  /** Index of the log entry that it became. */
  readonly index?: number;
  /** Number of refusals before this one that were not recorded, because there were too many. */
  readonly leftOut?: number;
}
