import { type BehindCause, behindText } from './progress.ts';

/** The feature level from which on a node that lives and cannot work loses its lease (R20, R21). */
export const EVICTION_LEVEL = 14;

/** Why a node lost its lease although its heartbeats arrived. */
export interface Eviction {
  readonly cause: BehindCause;
  /**
   * What has waited for it: an order of the cluster, its own report of a failure or a result, its resources for an agent, or
   * (since feature level 17) the end of a disarmed time.
   */
  readonly waited: 'order' | 'report' | 'agent' | 'arming';
}

const waitTexts: Readonly<Record<Eviction['waited'], string>> = {
  order: 'an order has waited too long',
  report: 'a failure or a result has waited too long',
  agent: 'its resources are not monitored',
  arming: 'the cluster cannot be armed without its report',
};

/** `its disk does not complete writes, and an order has waited too long`. */
export function evictionText({ cause, waited }: Eviction): string {
  return `${behindText(cause)}, and ${waitTexts[waited]}`;
}
