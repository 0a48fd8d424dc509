const partCount = 64;

/**
 * Numbers by path. A `Map` stops everything while it grows, for about 0.1 s with a million paths, and ends at 16 million:
 * so there are 64 of them.
 */
export class PathIndex {
  readonly #parts: readonly Map<string, number>[] = Array.from(
    { length: partCount },
    () => new Map<string, number>(),
  );

  /** 0: not found. */
  get(path: string): number {
    return this.#partOf(path).get(path) ?? 0;
  }

  set(path: string, value: number): void {
    this.#partOf(path).set(path, value);
  }

  delete(path: string): void {
    this.#partOf(path).delete(path);
  }

  *entries(): Generator<readonly [path: string, value: number]> {
    for (const part of this.#parts) yield* part;
  }

  /** By at most 16 characters from all over the path: names usually differ in a few digits. */
  #partOf(path: string): Map<string, number> {
    const step = 1 + (path.length >>> 4);
    let hash = path.length;
    for (let at = path.length - 1; at >= 0; at -= step) {
      hash = (Math.imul(hash, 31) + path.charCodeAt(at)) | 0;
    }
    hash ^= hash >>> 15;
    return this.#parts[(hash ^ (hash >>> 6)) & (partCount - 1)] as Map<string, number>;
  }
}
