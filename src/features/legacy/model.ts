import type { ClusterConfig } from '../../model/config.ts';
import type { RaiseEffect } from '../../model/raise-effects.ts';
import { configuredNames } from '../../model/security/http-guard.ts';
import type { LegacyKind, LegacyUse } from '../../model/security/legacy-http.ts';

/** The upgrade that has brought the cluster to `LEGACY_LEVEL` or above. */
export interface Upgrade {
  /** The feature level before it. */
  readonly from: number;
  readonly atMs: number;
}

export interface SeenUse extends LegacyUse {
  readonly lastMs: number;
}

/** The clients that lose `legacy-http` at `SAFE_DEFAULTS_LEVEL`. `accepted`: `legacyHttp` of the status, below that level. */
export function legacyAccessChanges(
  { options }: Pick<ClusterConfig, 'options'>,
  accepted:
    | { readonly kinds: readonly LegacyKind[]; readonly uses: readonly LegacyUse[] }
    | undefined,
): readonly RaiseEffect[] {
  if (options.legacyHttp !== undefined || accepted?.kinds.includes('host') !== true) return [];
  const hosts = accepted.uses.filter(({ kind }) => kind === 'host').map(({ name }) => name);
  const used = hosts.length === 0 ? '' : `; clients have used ${hosts.join(', ')}`;
  const names = [...configuredNames(options.httpNames), ...hosts].join(',');
  const fix =
    hosts.length === 0
      ? 'add the names that clients use to the option http-names'
      : `add those that are yours to the option http-names, which would then be '${names}'`;
  return [{ subject: 'legacy-http', text: `the HTTP ports refuse unknown host names${used}`, fix }];
}
