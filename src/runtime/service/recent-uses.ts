import { LEGACY_USES_MAX, type LegacyUse, legacyKey } from '../../model/security/legacy-http.ts';

const KEPT_MS = 60_000;

/** What clients have relied on in the last minute. With it a process reports each use once a minute, also after a failed report. */
export class RecentUses {
  readonly #uses = new Map<string, { readonly use: LegacyUse; readonly at: number }>();

  /** True: it is new, and should be reported. */
  add(use: LegacyUse): boolean {
    this.#forgetOld();
    const key = legacyKey(use);
    if (this.#uses.has(key) || this.#uses.size >= LEGACY_USES_MAX) return false;
    this.#uses.set(key, { use, at: performance.now() });
    return true;
  }

  list(): readonly LegacyUse[] {
    this.#forgetOld();
    return [...this.#uses.values()].map(({ use }) => use);
  }

  #forgetOld(): void {
    const before = performance.now() - KEPT_MS;
    for (const [key, { at }] of this.#uses) if (at < before) this.#uses.delete(key);
  }
}
