/** What Consul's documentation says of keys and sessions, in the simplest form: one copy, one change after the other. */
export class KvModel {
  readonly keys: Map<string, ModelEntry> = new Map();
  /** What becomes of the keys of each session. */
  readonly sessions: Map<string, 'release' | 'delete'> = new Map();

  put(key: string, value: string): boolean {
    const { locks = 0, session } = this.keys.get(key) ?? {};
    this.keys.set(key, { value, locks, session });
    return true;
  }

  acquire(key: string, value: string, session: string): boolean | 'no-session' {
    if (!this.sessions.has(session)) return 'no-session';
    const before = this.keys.get(key);
    if (before?.session !== undefined && before.session !== session) return false;
    const isNew = before?.session === undefined;
    this.keys.set(key, { value, locks: (before?.locks ?? 0) + (isNew ? 1 : 0), session });
    return true;
  }

  release(key: string, value: string, session: string): boolean {
    const before = this.keys.get(key);
    if (before?.session !== session) return false;
    this.keys.set(key, { value, locks: before.locks, session: undefined });
    return true;
  }

  deleteAll(prefix: string): void {
    for (const key of this.keys.keys()) if (key.startsWith(prefix)) this.keys.delete(key);
  }

  end(session: string): void {
    for (const [key, entry] of this.keys) {
      if (entry.session !== session) continue;
      if (this.sessions.get(session) === 'delete') this.keys.delete(key);
      else this.keys.set(key, { ...entry, session: undefined });
    }
    this.sessions.delete(session);
  }
}

export interface ModelEntry {
  readonly value: string;
  readonly locks: number;
  readonly session: string | undefined;
}
