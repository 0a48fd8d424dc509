import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { HostView } from '../host-view.ts';

/** The workers of a server are alike, and a database may have thousands. */
const PROCESSES_MAX = 16;

/** A resource that has processes on this host. */
export interface OwnService {
  readonly resource: ResourceId;
  readonly pids: readonly number[];
}

export function ownServices({ self, facts, processesOf }: HostView): readonly OwnService[] {
  return facts().instances.flatMap(({ node, instance }) => {
    const pids = node === self ? (processesOf?.(instance) ?? []).slice(0, PROCESSES_MAX) : [];
    return pids.length === 0 ? [] : [{ resource: primitiveOf(instance), pids }];
  });
}
