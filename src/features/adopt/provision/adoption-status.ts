import type { Evidence, Outlook } from '../model.ts';
import type { AdoptedHost } from './adopted-host.ts';
import {
  answerMs,
  type HandoverOptions,
  type HandoverReport,
  withHandover,
} from './with-handover.ts';

export interface AdoptionStatus {
  /** The watched manager; undefined: holdfast acts. */
  readonly watches?: string | undefined;
  readonly evidence: Evidence;
  /** Undefined: holdfast acts, a node is away, or the asked one has an earlier release. */
  readonly outlook?: Outlook | undefined;
  /** The nodes on which the watched manager cannot start. */
  readonly blocked?: readonly string[];
  /** By the clock of the node that has answered. */
  readonly nowMs: number;
}

export interface StatusOfHosts extends HandoverReport {
  readonly adoption?: AdoptionStatus | undefined;
  /** Only where the hosts were asked over SSH. */
  readonly hosts?: readonly Pick<AdoptedHost, 'node' | 'manager' | 'isBlocked'>[] | undefined;
}

/** The evidence of a node that answers, and the state of the former manager on each host. */
export function statusOfHosts(options: HandoverOptions): Promise<StatusOfHosts> {
  return withHandover<StatusOfHosts>(options, async (handover, unreached) => {
    const { adoption } = await handover.holdfast<StatusOfHosts>('adopt status', answerMs);
    const hosts = handover.managed.map(({ node, manager, isBlocked }) => ({
      node,
      manager,
      isBlocked,
    }));
    const faults = unreached.map((fault) => ({ ...fault, severity: 'warning' as const }));
    return { outcome: 'done', changed: false, faults, adoption, hosts };
  });
}
