import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const TIMEOUT_MS = 10_000;
const plainName = /^\w[\w.-]*$/;
const known = new Map<string, string | undefined>();

/** The XML that an OCF agent of this host prints about itself; undefined: it is not installed, or fails. */
export function installedMetadata(provider: string, type: string): string | undefined {
  if (!plainName.test(provider) || !plainName.test(type)) return undefined;
  const root = process.env.OCF_ROOT ?? '/usr/lib/ocf';
  const path = join(root, 'resource.d', provider, type);
  if (known.has(path)) return known.get(path);
  const { status, stdout } = spawnSync(path, ['meta-data'], {
    env: { ...process.env, OCF_ROOT: root },
    stdio: ['ignore', 'pipe', 'ignore'],
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  });
  known.set(path, status === 0 ? stdout : undefined);
  return known.get(path);
}
