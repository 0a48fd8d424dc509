import type { PortAround } from '../../../daemon/port.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { DataSize } from '../../../model/local-data/data-status.ts';
import { dataTieOf } from '../../../model/local-data/data-ties.ts';
import { clusterMounts, dataUsers } from '../../../model/local-data/data-users.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { Storage } from '../host/storage.ts';
import { sizeOf } from '../host/written-files.ts';

/** Adds the size of its directories to the probe of a resource that stays with its data, and has no node yet. Undefined for any other operation. */
export function measuredProbe(
  { state }: PortAround,
  { action, meta, instance }: Operation,
  perform: () => Promise<OperationResult>,
): Promise<OperationResult> | undefined {
  const { config, dataFacts: facts } = state();
  if (action !== 'monitor' || meta.interval !== '0' || config === undefined) return undefined;
  const user = dataUsers(config, facts).get(primitiveOf(instance));
  if (!user?.isOnHost || user.tied.length === 0) return undefined;
  if (dataTieOf(config, facts, instance) !== undefined) return undefined;
  const storage = new Storage(clusterMounts(config));
  const directories = user.written.filter((it) => storage.isLocal(it));
  if (directories.length === 0) return undefined;
  return Promise.all([perform(), ...directories.map(sizeOf)]).then(([result, ...found]) => {
    const sizes = found.filter((it) => it !== undefined);
    const sum = (key: keyof DataSize): number => sizes.reduce((all, it) => all + it[key], 0);
    const size = { files: sum('files'), bytes: sum('bytes') };
    return sizes.length === 0 ? result : { ...result, data: { size } };
  });
}
