import { existsSync, globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ClusterError } from '../client/cluster-error.ts';
import { nodeDirectories, runHereFolder } from '../model/nodes/node-directories.ts';

/** Throws an error of `status` again. On a node whose agent does not answer, the hint for root also names `run-here`. */
export function explainWithoutAgent(error: unknown): never {
  const { etc, run } = nodeDirectories(process.env);
  const isSilent = error instanceof ClusterError && ['unavailable', 'timeout'].includes(error.code);
  if (!isSilent || !existsSync(join(etc, 'node.json'))) throw error;
  const names = globSync('*.json', { cwd: join(run, runHereFolder) }).map((it) =>
    basename(it, '.json'),
  );
  const more =
    names.length === 0
      ? 'in an emergency, run a service without the agent: holdfast run-here NAME'
      : `the agent must run before other nodes return, because run-here has started ${names.sort().join(', ')} on this node`;
  const hint = error.hint === undefined ? more : `${error.hint}; ${more}`;
  throw new ClusterError(error.code, error.message, hint, { cause: error });
}
