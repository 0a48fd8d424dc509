import type { ClusterConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { PROMOTION_GUARD_LEVEL } from '../../../model/levels.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { type Commits, commitsOf } from './commits.ts';
import { isPgsql } from './pgsql-agent.ts';

/** A database with synchronous replication, which promises that a failover loses no confirmed commit. */
export interface GuardedDatabase extends Commits {
  readonly resource: ResourceId;
  /** The nodes that have all confirmed commits. */
  readonly complete: readonly NodeId[];
  /** The nodes that must not be promoted, whatever score the agent gives them. */
  readonly barred: readonly NodeId[];
}

export function guardedDatabases(
  config: Pick<ClusterConfig, 'resources' | 'nodes'>,
  facts: Pick<ClusterStatus, 'members' | 'kept' | 'disarmed' | 'instances' | 'level'>,
): readonly GuardedDatabase[] {
  if ((facts.level ?? 1) < PROMOTION_GUARD_LEVEL) return [];
  return allPrimitives(config).flatMap(({ id: resource, agent, parameters }) => {
    if (parameters.rep_mode !== 'sync' || !isPgsql(agent)) return [];
    const commits = commitsOf(config, facts, resource);
    const { primary, latest, caughtUp, statuses } = commits;
    // Before the first primary, the agent compares the positions of all copies.
    if (primary === undefined) return [];
    const complete = caughtUp === undefined ? latest : [...latest, caughtUp];
    // A bar would demote a running primary whose status is not written yet.
    const promoted = nodesWith('promoted', facts, resource);
    const barred = [...statuses.keys()].filter(
      (node) => !complete.includes(node) && !promoted.includes(node),
    );
    return { ...commits, resource, complete, barred };
  });
}

/** The members whose copy works in this role. */
export function nodesWith(
  role: 'promoted' | 'started',
  { instances, members }: Pick<ClusterStatus, 'instances' | 'members'>,
  resource: ResourceId,
): readonly NodeId[] {
  return instances
    .filter((it) => it.role === role && !it.failed && primitiveOf(it.instance) === resource)
    .map(({ node }) => node)
    .filter((node) => members.some((it) => it.node === node && it.presence === 'joined'));
}
