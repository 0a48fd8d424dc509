import type { PortAround } from '../../../daemon/port.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { dataTieOf } from '../../../model/local-data/data-ties.ts';
import { clusterMounts, dataUsers } from '../../../model/local-data/data-users.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { Storage } from '../host/storage.ts';
import { sizeOf } from '../host/written-files.ts';

/** Adds the size of the data directory to the probe of a database that has no node yet. Undefined for any other operation. */
export function measuredProbe(
  { state }: PortAround,
  { action, meta, instance }: Operation,
  perform: () => Promise<OperationResult>,
): Promise<OperationResult> | undefined {
  const { config, dataFacts: facts } = state();
  if (action !== 'monitor' || meta.interval !== '0' || config === undefined) return undefined;
  const user = dataUsers(config, facts).get(primitiveOf(instance));
  const [directory] = user?.isOnHost && user.tied.length > 0 ? user.written : [];
  if (directory === undefined || dataTieOf(config, facts, instance) !== undefined) return undefined;
  if (!new Storage(clusterMounts(config)).isLocal(directory)) return undefined;
  return Promise.all([perform(), sizeOf(directory)]).then(([result, size]) =>
    size === undefined ? result : { ...result, data: { size } },
  );
}
