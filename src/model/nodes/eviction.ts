import { type BehindCause, behindText } from './progress.ts';

/** Why a node lost its lease although its heartbeats arrived. */
export interface Eviction {
  readonly cause: BehindCause;
  /**
   * What has waited for it: an order of the cluster, its own report of a failure or a result, its resources for an agent,
   * (since feature level 17) the end of a disarmed time, or (since 19) the clients of a server on it.
   */
  readonly waited: 'order' | 'report' | 'agent' | 'arming' | 'clients';
}

const waitTexts: Readonly<Record<Eviction['waited'], string>> = {
  order: 'an action on it has waited too long',
  report: 'it could not report a failure or a result in time',
  agent: 'its resources are not monitored',
  arming: 'the cluster cannot be armed without its report',
  clients: 'a service on it does not answer',
};

/** `its disk does not complete writes, and an action on it has waited too long`. */
export function evictionText({ cause, waited }: Eviction): string {
  return `${behindText(cause)}, and ${waitTexts[waited]}`;
}
