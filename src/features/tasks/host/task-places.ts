import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type ResourceId, resourceId } from '../../../model/ids.ts';
import type { Gate } from '../../../runtime/gate/gate.ts';

/** Runs without a quorum have their files in this folder of the node's directories. */
export const LOCAL_FOLDER = 'without-quorum';

export function outputDirectory(stateDirectory: string): string {
  return join(stateDirectory, 'tasks');
}

/** The tasks that have control groups or outputs on this host, each with a function that deletes them unless a process is left. */
export async function tasksOnHost(
  gate: Gate,
  stateDirectory: string,
): Promise<readonly { readonly task: ResourceId; readonly remove: () => Promise<void> }[]> {
  const directories = [stateDirectory, join(stateDirectory, LOCAL_FOLDER)].map(outputDirectory);
  const saved = await Promise.all(directories.map((path) => readdir(path).catch(() => [])));
  const places = Map.groupBy(gate.instances(), (place) => /^\.task-([^+]+)/.exec(place)?.[1]);
  return [...new Set([...saved.flat(), ...places.keys()])]
    .filter((name) => name !== undefined)
    .map((name) => ({
      task: resourceId(name),
      remove: async () => {
        if (!(places.get(name) ?? []).every((place) => gate.forget(place))) return;
        for (const path of directories)
          await rm(join(path, name), { recursive: true, force: true });
      },
    }));
}
