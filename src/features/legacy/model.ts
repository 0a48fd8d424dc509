import type { LegacyUse } from '../../model/security/legacy-http.ts';

/** The upgrade that has brought the cluster to `LEGACY_LEVEL` or above. */
export interface Upgrade {
  /** The feature level before it. */
  readonly from: number;
  readonly atMs: number;
}

export interface SeenUse extends LegacyUse {
  readonly lastMs: number;
}
