import type { PortAround } from '../../../daemon/port.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { DataSize } from '../../../model/local-data/data-status.ts';
import { dataTieOf } from '../../../model/local-data/data-ties.ts';
import { clusterMounts, dataUsers } from '../../../model/local-data/data-users.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { Storage } from '../host/storage.ts';
import { sizeOf } from '../host/written-files.ts';
import type { CopyFacts, CopyWish } from '../requests.ts';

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
  return Promise.all([perform(), totalOf(directories)]).then(([result, size]) =>
    size === undefined ? result : { ...result, data: { size } },
  );
}

/** What that probe would find of a unit that is no resource yet. */
export async function copyFacts({ directories, unit }: CopyWish): Promise<CopyFacts> {
  const storage = new Storage([]);
  const size = await totalOf(directories.filter((it) => it.startsWith('/') && storage.isLocal(it)));
  const { exitCode } = await runProgram(['systemctl', '--quiet', 'is-active', '--', unit]);
  return { files: 0, bytes: 0, ...size, wasRunning: exitCode === 0 };
}

async function totalOf(directories: readonly string[]): Promise<DataSize | undefined> {
  const sizes = (await Promise.all(directories.map(sizeOf))).filter((it) => it !== undefined);
  const sum = (key: keyof DataSize): number => sizes.reduce((all, it) => all + it[key], 0);
  return sizes.length === 0 ? undefined : { files: sum('files'), bytes: sum('bytes') };
}
