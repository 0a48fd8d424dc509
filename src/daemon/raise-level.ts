import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import { canonicalJson } from '../base/canonical-json.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import { WRITTEN_LEVEL } from '../model/levels.ts';
import { withWrittenDefaults } from '../model/written.ts';
import { readConfigText } from './read-config-text.ts';

/**
 * Raises the feature level. Below `WRITTEN_LEVEL` only the text of the configuration says which defaults are written, and
 * the log cannot read a text. So an ordinary change stores that first.
 */
export async function raiseLevel(
  request: Extract<ApiRequest, { readonly kind: 'raise-level' }>,
  state: Pick<ClusterState, 'level' | 'members'>,
  ask: (request: ApiRequest) => Promise<ApiResponse>,
): Promise<ApiResponse> {
  if (state.level >= WRITTEN_LEVEL) return ask(request);
  // After this read, `state` is current too.
  const present = await ask({ kind: 'config' });
  if (present.kind !== 'config') return present;
  const { source, version: ifVersion } = present;
  const isReached = state.members().every(({ level = 1 }) => level >= WRITTEN_LEVEL);
  if (!isReached || source === undefined) return ask(request);
  const read = await readConfigText(source, { ...present, level: WRITTEN_LEVEL });
  if (read.kind === 'invalid') {
    const message = `this version refuses the stored configuration: ${read.problems[0]?.message}`;
    return { kind: 'error', code: 'unsafe', message, hint: 'holdfast config edit' };
  }
  const config = withWrittenDefaults(present.config, read.config);
  if (canonicalJson(config) === canonicalJson(present.config)) return ask(request);
  const change = { by: request.by, what: 'keep the meaning of written defaults', dryRun: false };
  const stored = await ask({ kind: 'configure', config, source, ifVersion, ...change });
  return stored.kind === 'error' ? stored : ask(request);
}
