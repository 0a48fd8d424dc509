import { canonicalJson } from '../../../base/canonical-json.ts';
import { textHash } from '../../../base/text-hash.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { type Around, hostsOf, isJoined } from '../../copies/model/hosts.ts';
import { type DatabaseConfig, databaseOf, partsOfDatabase } from './database.ts';
import { copyOn, type Impasse, prospectOf, servingNode } from './replicas/candidates.ts';
import { goalOf } from './replicas/goal.ts';
import { type CopyState, missingSlots, type ReplicaSet } from './replicas/replica-set.ts';
import type { Risk } from './risks.ts';

/** A database in the status report. */
export interface DatabaseReport extends Pick<DatabaseConfig, 'name' | 'withoutReplica'> {
  /** The primitives that it consists of. */
  readonly parts: readonly ResourceId[];
  /** It changes with `settings`. */
  readonly settingsId: number;
  readonly primary?: NodeId | undefined;
  /** Why it has no primary, if that is because of its data. */
  readonly impasse?: Impasse | undefined;
  readonly copies: readonly CopyRow[];
}

export interface CopyRow {
  readonly node: NodeId;
  readonly role: 'primary' | 'replica';
  readonly state: CopyState | 'unknown';
  /** The cluster has started it, and it has neither failed nor been stopped by hand. */
  readonly isStarted: boolean;
  /** It has more than the empty database of its package. */
  readonly hasData: boolean;
  /** It is one of the replicas that commits wait for, and can replace the primary. */
  readonly isSynchronous: boolean;
  readonly lagBytes?: number | undefined;
  readonly percent?: number | undefined;
  /** It has yet to apply `settings`. */
  readonly isOutdated: boolean;
  /** Its server does not listen on the address of the database. */
  readonly missesAddress?: boolean | undefined;
  readonly pendingRestart: readonly string[];
  /** The settings and files in which it differs from the primary. */
  readonly differences: readonly string[];
  readonly trouble?: string | undefined;
  /** It needs a full copy, and `trouble` says how much room that lacks. */
  readonly lacksRoom?: boolean | undefined;
  /** Of a primary: a commit has been waiting for a replica for seconds. */
  readonly commitsHang?: boolean | undefined;
  /** The logical slots that its promotion would lose, although they are to survive one. */
  readonly missingSlots?: readonly string[] | undefined;
  readonly risks?: readonly Risk[] | undefined;
}

export function databaseReports(
  config: ClusterConfig,
  status: ClusterStatus,
): readonly DatabaseReport[] {
  const around = { config, status };
  return (status.replicaSets ?? []).flatMap((set) => {
    const database = databaseOf(config, set.resource);
    if (database === undefined) return [];
    const primary = servingNode(set, around);
    const prospect = prospectOf(set, around);
    return {
      name: database.name,
      parts: partsOfDatabase(database),
      settingsId: settingsIdOf(database),
      withoutReplica: database.withoutReplica,
      primary,
      impasse: primary !== undefined || prospect.kind === 'open' ? undefined : prospect,
      copies: hostsOf(around).map((node) => rowOf(database, set, node, around)),
    };
  });
}

export function settingsIdOf({ settings }: DatabaseConfig): number {
  return textHash(canonicalJson(settings));
}

function rowOf(database: DatabaseConfig, set: ReplicaSet, node: NodeId, around: Around): CopyRow {
  const primary = servingNode(set, around);
  const own = isJoined(node, around) ? set.copies[node] : undefined;
  const { lags, server: usual } = set.copies[primary ?? ''] ?? {};
  const server = own?.counts && own.state !== 'stopped' ? own.server : undefined;
  const differences = server &&
    usual && [
      ...Object.keys(usual.traits).filter((name) => server.traits[name] !== usual.traits[name]),
      ...Object.entries(usual.limits).flatMap(([name, least]) =>
        (server.limits[name] ?? 0) < least ? name : [],
      ),
    ];
  const copy = copyOn(set, node, around);
  const slots = server && usual ? missingSlots(set, node) : [];
  return {
    node,
    isStarted: copy !== undefined && !copy.degraded?.isStoppedByHand,
    hasData: own?.data === 'some' || own?.counts === true,
    role: node === primary ? 'primary' : 'replica',
    state: own?.state ?? 'unknown',
    isSynchronous:
      primary !== undefined &&
      node !== primary &&
      set.members.includes(node) &&
      set.wanted.includes(node),
    lagBytes: lags?.[node],
    percent: own?.percent,
    isOutdated: server !== undefined && own?.goal !== goalOf(database, set, node).id,
    missesAddress: server?.missesAddress,
    pendingRestart: server?.pendingRestart ?? [],
    differences: differences ?? [],
    trouble: own?.trouble,
    lacksRoom: own?.lacksRoom,
    commitsHang: own?.commitsHang,
    missingSlots: slots.length > 0 ? slots : undefined,
    risks: server?.risks,
  };
}
