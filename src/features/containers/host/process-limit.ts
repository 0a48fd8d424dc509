import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { podmanIsAtLeast } from './podman.ts';

/** What a call of `podman run` needs for something. */
export interface RunSettings {
  readonly options: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const noLimit: RunSettings = { options: ['--pids-limit=-1'], environment: {} };

/**
 * Lifts the limit of 2048 processes that podman sets by default. From podman 5.4.1 on, the option for that makes the runtime
 * write `pids.max`, which fails without the controller. There only the configuration can say "not set",
 * and podman reads an additional file of it from 4.5 on.
 * @param directory for a file of podman's configuration
 */
export async function withoutProcessLimit(
  controllers: readonly string[],
  directory: string,
): Promise<RunSettings> {
  if (controllers.includes('pids') || !(await podmanIsAtLeast(4, 5))) return noLimit;
  const path = join(directory, 'containers.conf');
  writeFileSync(path, '[containers]\npids_limit = 0\n');
  return { options: [], environment: { CONTAINERS_CONF_OVERRIDE: path } };
}
