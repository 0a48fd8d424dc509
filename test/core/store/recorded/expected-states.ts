import { hashesOf, type Step } from './recording.ts';
import type { Release } from './release.ts';

/** A snapshot after every entry would make the replay several times slower. */
const ENTRIES_PER_STEP = 10;

/** Applies a log to the release's own store, and notes its states. */
export async function withStates(release: Release, log: readonly string[]): Promise<Step[]> {
  const Store = await release.store();
  const store = new Store(undefined);
  const steps: Step[] = [];
  for (let at = 0; at < log.length; at += ENTRIES_PER_STEP) {
    const texts = log.slice(at, at + ENTRIES_PER_STEP);
    for (const text of texts) store.apply(JSON.parse(text));
    // Parsed again, because the store owns the objects that it was given.
    const entries = texts.map((text) => JSON.parse(text));
    steps.push({ entries, state: hashesOf(store.state.snapshot()) });
  }
  return steps;
}
