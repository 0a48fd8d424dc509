import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import { readConfigText } from './read-config-text.ts';

/** Lowers the feature level, if the programs of that level can read the configuration. The log cannot read a text. */
export async function lowerLevel(
  request: Extract<ApiRequest, { readonly kind: 'lower-level' }>,
  ask: (request: ApiRequest) => Promise<ApiResponse>,
): Promise<ApiResponse> {
  const present = await ask({ kind: 'config' });
  if (present.kind !== 'config') return present;
  const { config, source, version: ifVersion } = present;
  const { writeConfig } = await import('../model/config-file/write-config.ts');
  const read = await readConfigText(source ?? writeConfig(config), { level: request.level });
  if (read.kind === 'valid') return ask({ ...request, ifVersion });
  const settings = read.problems.map(({ path, line }) => `${path} (line ${line})`).join(', ');
  const message = `feature level ${request.level} lacks these settings: ${settings}`;
  return { kind: 'error', code: 'unsafe', message, hint: 'remove them: holdfast config edit' };
}
