import { isSameData } from '../../base/same-data.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import { loadNodeFile, type NodeFile, storeNodeFile } from './node-file.ts';

/**
 * Writes the present members to the node file, if they have changed. A node whose log is damaged knows its peers only from
 * there. Returns a line for the journal if that fails.
 */
export function keepSeeds(
  directories: NodeDirectories,
  members: NodeFile['seeds'],
): string | undefined {
  try {
    const file = loadNodeFile(directories);
    const seeds: NodeFile['seeds'] = JSON.parse(JSON.stringify(members));
    if (!isSameData(seeds, file.seeds)) storeNodeFile(directories, { ...file, seeds });
    return undefined;
  } catch (error) {
    return `the list of members cannot be saved: ${error}`;
  }
}
