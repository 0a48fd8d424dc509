import { textLike } from '../../model/arguments/readers.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { LEGACY_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import { isConfiguredName } from '../../model/security/http-guard.ts';
import {
  acceptedKinds,
  LEGACY_USES_MAX,
  type LegacyKind,
  type LegacyUse,
  legacyKey,
  legacyKinds,
  legacyNamePattern,
} from '../../model/security/legacy-http.ts';
import type { Section } from '../../sections/section.ts';
import { writeRequest } from '../../sections/section-request.ts';
import type { SeenUse, Upgrade } from './model.ts';

export interface LegacyState {
  /** Undefined: the cluster was created at `LEGACY_LEVEL` or above, or has not reached it yet. */
  upgrade: Upgrade | undefined;
  readonly uses: Map<string, SeenUse>;
}

type LegacyItem = { readonly upgrade: Upgrade } | { readonly use: SeenUse };

/** The rest of the replicated state, as far as it decides what the HTTP ports accept. */
interface Around {
  readonly config: ClusterConfig | undefined;
  readonly level: number;
}

/** A use that continues gets a new log entry after this time. */
const RENEWED_MS = 600_000;

/** What a cluster keeps from an older release: where it comes from, and what its HTTP clients still rely on. */
export const legacy: Section<LegacyState, LegacyUse, LegacyItem> = {
  name: 'legacy',
  level: LEGACY_LEVEL,
  timeKeys: ['lastMs'],
  requests: {
    seen: writeRequest({
      // The exporter of metrics has no other role.
      role: 'view',
      args: {
        kind: { choice: legacyKinds },
        name: { read: textLike('a host name or a data center', legacyNamePattern), default: '' },
      },
      means: '`done`. An HTTP client has needed `legacy-http`, which `status` then shows',
      text: () => undefined,
      write(state, use, around) {
        const last = state.uses.get(legacyKey(use));
        const isFresh = last !== undefined && Math.abs(around.wallMs - last.lastMs) < RENEWED_MS;
        if (isFresh || !isKept(state, use, around)) return { kind: 'unchanged' };
        return { kind: 'append', command: use };
      },
    }),
  },

  empty: () => ({ upgrade: undefined, uses: new Map() }),
  apply(state, { kind, name }, entry) {
    const use = { kind, name, lastMs: entry.atMs };
    if (!isKept(state, use, entry)) return unchanged;
    state.uses.set(legacyKey(use), use);
    return applied;
  },
  save: ({ upgrade, uses }) => [
    ...(upgrade === undefined ? [] : [{ upgrade }]),
    ...[...uses.values()].map((use) => ({ use })),
  ],
  load(state, items): void {
    for (const item of items) {
      if ('upgrade' in item) state.upgrade = item.upgrade;
      else state.uses.set(legacyKey(item.use), item.use);
    }
  },
  raised(state, from, { atMs }) {
    if (state.upgrade !== undefined || from >= LEGACY_LEVEL) return false;
    state.upgrade = { from, atMs };
    return true;
  },
  configured(state, entry): void {
    for (const [key, use] of state.uses) if (!isNeeded(state, use, entry)) state.uses.delete(key);
  },
};

/** What the HTTP ports accept for the clients of an older release. */
export function legacyHttpOf(
  { upgrade }: LegacyState,
  { config, level }: Around,
): readonly LegacyKind[] {
  return acceptedKinds(upgrade?.from ?? level, config?.options.legacyHttp, level);
}

function isNeeded(state: LegacyState, { kind, name }: LegacyUse, around: Around): boolean {
  const isKnown = kind === 'host' && isConfiguredName(name, around.config?.options.httpNames);
  return legacyHttpOf(state, around).includes(kind) && !isKnown;
}

/** The kinds without a name always have room. */
function isKept(state: LegacyState, use: LegacyUse, around: Around): boolean {
  const { uses } = state;
  const hasRoom = use.name === '' || uses.size < LEGACY_USES_MAX || uses.has(legacyKey(use));
  return hasRoom && isNeeded(state, use, around);
}
