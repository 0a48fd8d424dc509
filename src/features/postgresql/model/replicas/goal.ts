import { canonicalJson } from '../../../../base/canonical-json.ts';
import { textHash } from '../../../../base/text-hash.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { type Around, hostsOf } from '../../../copies/model/hosts.ts';
import type { DatabaseConfig } from '../database.ts';
import { copyOn } from './candidates.ts';
import type { Goal } from './protocol.ts';
import type { ReplicaSet } from './replica-set.ts';

/** The settings that a copy should run with. */
export function goalOf(
  { settings }: Pick<DatabaseConfig, 'settings'>,
  { primary, copies }: ReplicaSet,
  node: NodeId,
): Goal {
  const limits = primary?.node === node ? undefined : copies[primary?.node ?? '']?.server?.limits;
  return { id: textHash(canonicalJson([settings, limits ?? {}])), settings, limits };
}

/** The copy that applies its settings next. Replicas go first, one at a time, so that bad settings never reach the primary. */
export function nextToConfigure(
  database: Pick<DatabaseConfig, 'settings'>,
  set: ReplicaSet,
  around: Around,
): NodeId | undefined {
  const due = hostsOf(around).filter((node) => {
    const report = set.copies[node];
    return (
      report?.counts &&
      report.state !== 'blocked' &&
      report.goal !== goalOf(database, set, node).id &&
      copyOn(set, node, around)
    );
  });
  return due.find((node) => node !== set.primary?.node) ?? due[0];
}
