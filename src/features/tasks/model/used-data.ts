import type { ClusterConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { isWithin } from '../../../model/local-data/directories.ts';
import { pathsIn } from '../../../model/text/named-paths.ts';
import { wantedVolumes } from '../../volumes/model/wanted.ts';

export interface UsedData {
  readonly directory: string;
  /** The resource or group that replicates it. */
  readonly service: ResourceId;
}

/** The first replicated directory that a command line names. */
export function usedData(
  line: string,
  config: Pick<ClusterConfig, 'resources'>,
): UsedData | undefined {
  const named = pathsIn(line);
  return wantedVolumes(config).flatMap(({ owner, paths }) =>
    paths
      .filter((directory) => named.some((path) => isWithin(path, directory)))
      .map((directory) => ({ directory, service: owner.id })),
  )[0];
}
