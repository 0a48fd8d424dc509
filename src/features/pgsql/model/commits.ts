/**
 * Which copies of a database have all confirmed commits (ADR 63). The agent allows a promotion as soon as PostgreSQL calls a
 * replica `sync`, but that word is only about future commits.
 */

import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { dataStatusAttribute, LATEST, SYNCHRONOUS } from './data-status.ts';

/** What the last primary has written into the cluster's log. */
export interface CommitRecord {
  readonly primary: NodeId | undefined;
  /** The synchronous replica, once it has flushed all WAL from the time when commits did not wait for it. */
  readonly caughtUp: NodeId | undefined;
  /** Copies that may have confirmed commits which the primary lacks. */
  readonly doubted: readonly NodeId[];
}

/** The record without what the agent has made untrue since it was written. */
export interface Commits extends CommitRecord {
  /** The data status of each node that has one. */
  readonly statuses: ReadonlyMap<NodeId, string>;
  /** The last primary. There is none during a promotion, and there are two just after a forced one. */
  readonly latest: readonly NodeId[];
}

const PREFIX = 'pgsql-commits-';

export function recordAttribute(resource: ResourceId): string {
  return `${PREFIX}${resource}`;
}

export function isRecordAttribute(name: string): boolean {
  return name.startsWith(PREFIX);
}

export function recordText({ primary, caughtUp, doubted }: CommitRecord): string {
  return `primary=${primary ?? ''} caught-up=${caughtUp ?? ''} doubted=${doubted.join(',')}`;
}

function readRecord(text = ''): CommitRecord {
  const nodes = (key: string) =>
    (new RegExp(`${key}=(\\S+)`).exec(text)?.[1]?.split(',') ?? []) as NodeId[];
  return {
    primary: nodes('primary')[0],
    caughtUp: nodes('caught-up')[0],
    doubted: nodes('doubted'),
  };
}

export function commitsOf(
  { nodes }: Pick<ClusterConfig, 'nodes'>,
  { members, kept, disarmed }: Pick<ClusterStatus, 'members' | 'kept' | 'disarmed'>,
  resource: ResourceId,
): Commits {
  const name = dataStatusAttribute(resource);
  const statuses = new Map<NodeId, string>();
  for (const { node } of members) {
    // An import from Pacemaker puts the status into the configuration, and the agent only writes one that differs.
    const status = kept?.[node]?.[name] ?? nodes[node]?.attributes[name];
    if (status) statuses.set(node, status);
  }
  const latest = [...statuses.keys()].filter((node) => statuses.get(node) === LATEST);
  const stored = readRecord(kept?.['']?.[recordAttribute(resource)]);
  // Another cluster manager changes the synchronous replica without a trace in this log.
  const caughtUp = disarmed?.manager === undefined ? stored.caughtUp : undefined;
  const primary = latest.find((node) => node !== stored.primary);
  if (primary === undefined) {
    const holds = caughtUp !== undefined && statuses.get(caughtUp) === SYNCHRONOUS;
    return { ...stored, caughtUp: holds ? caughtUp : undefined, statuses, latest };
  }
  const doubted = primary === caughtUp ? stored.doubted : members.map(({ node }) => node);
  const others = doubted.filter((node) => node !== primary);
  return { primary, caughtUp: undefined, doubted: others, statuses, latest };
}
