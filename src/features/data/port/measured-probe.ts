import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { PortAround } from '../../../daemon/port.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { dataTieOf } from '../../../model/local-data/data-ties.ts';
import { clusterMounts, type DataUser, dataUsers } from '../../../model/local-data/data-users.ts';
import { knownData } from '../../../model/local-data/known-data.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { namesPlaces, presentDirectories } from '../host/present-data.ts';
import { Storage } from '../host/storage.ts';
import { totalOf } from '../host/written-files.ts';
import { descriptionOf } from './description.ts';

/**
 * Adds to the probe of a resource that has no node yet how much data this node has. Unless the server is a known one, it first has
 * to find that data. Undefined for any other operation.
 */
export function measuredProbe(
  around: PortAround,
  { action, meta, instance }: Operation,
  perform: () => Promise<OperationResult>,
): Promise<OperationResult> | undefined {
  const state = around.state();
  const { config, dataFacts: facts } = state;
  if (action !== 'monitor' || meta.interval !== '0' || config === undefined) return undefined;
  const user = dataUsers(config, facts).get(primitiveOf(instance));
  if (!user?.isOnHost || dataTieOf(config, facts, instance) !== undefined) return undefined;
  const storage = (): Storage => new Storage(clusterMounts(config));
  const primitive = state.definition(instance, around.self);
  if (primitive !== undefined && isUnknown(user, primitive, state)) {
    return perform().then(async (result) => {
      const service = descriptionOf(around, primitive);
      const present = namesPlaces(service) ? await presentDirectories(service, storage()) : [];
      const size = await totalOf(present, storage());
      return size === undefined ? result : { ...result, data: { size, present } };
    });
  }
  if (user.tied.length === 0 || user.written.length === 0) return undefined;
  return Promise.all([perform(), totalOf(user.written, storage())]).then(([result, size]) =>
    size === undefined ? result : { ...result, data: { size } },
  );
}

/** Whether it may have data from before the cluster knew it. Once it has run there, its node does the search. */
function isUnknown(user: DataUser, primitive: PrimitiveConfig, state: ClusterState): boolean {
  const hasRun = state
    .facts()
    .instances.some((it) => primitiveOf(it.instance) === user.id && (it.assignment ?? it.lastStop));
  return (
    state.level >= SAFE_DEFAULTS_LEVEL &&
    (user.said ?? 'local') === 'local' &&
    user.copies === 1 &&
    !user.isUnique &&
    knownData(primitive) === undefined &&
    user.written.length === 0 &&
    !hasRun
  );
}
