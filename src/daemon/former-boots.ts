import { readdirSync, realpathSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { FormerBoot, ResetNote } from '../model/fencing/reset-note.ts';
import { ageMs, processStat, readText } from '../runtime/gate/proc.ts';
import { journal } from '../runtime/journal.ts';
import { bootName, resetNoteDirectory } from '../runtime/reset-notes.ts';

/** WDIOF_CARDRESET of the kernel's watchdog.h. */
const CARD_RESET = 0x20;
/** Notes wait for a quorum and for the feature level. Older ones than these are dropped. */
const BOOTS_KEPT = 10;

/** The notes that the hearts of earlier boots have left. */
export class FormerBoots {
  /** Those that did not end in order, oldest first. */
  readonly all: readonly FormerBoot[];
  readonly #paths = new Map<number, string>();

  constructor(stateDirectory: string, watchdogs = '/sys/class/watchdog') {
    const notes = notesIn(resetNoteDirectory(stateDirectory));
    const bootAgoMs = ageMs(processStat(1) ?? { startTime: 0 });
    const newest = notes.at(-1);
    const kept = notes.filter(({ note }) => note?.reason ?? note?.watchdog).slice(-BOOTS_KEPT);
    for (const item of notes) if (!kept.includes(item)) remove(item.path);
    this.all = kept.flatMap((item) => {
      const { path, note } = item;
      if (note === undefined) return [];
      const report = note.atMs % 2 ** 32; // Other reports are numbered by the whole wall clock.
      this.#paths.set(report, path);
      const agoMs = item === newest ? bootAgoMs : Math.max(bootAgoMs, Date.now() - note.atMs);
      const isByWatchdog = item === newest && hasReset(note.watchdog, watchdogs);
      if (note.reason !== undefined)
        journal('warning', `agent: this host reset itself: ${note.reason}`);
      return [{ report, agoMs, note, isByWatchdog }];
    });
  }

  /** The history of the cluster has it. */
  forget(report: number): void {
    const path = this.#paths.get(report);
    if (path !== undefined) remove(path);
  }
}

function notesIn(
  directory: string,
): readonly { readonly path: string; readonly note: ResetNote | undefined }[] {
  const present = bootName();
  try {
    return readdirSync(directory)
      .filter((name) => name !== present)
      .map((name) => ({ path: join(directory, name), note: noteIn(join(directory, name)) }))
      .sort((a, b) => (a.note?.atMs ?? 0) - (b.note?.atMs ?? 0));
  } catch {
    return []; // No heart has left one.
  }
}

/** Undefined: the boot has ended before the note was on the disk, or amid a write. */
function noteIn(path: string): ResetNote | undefined {
  try {
    const [line = ''] = Buffer.from(readText(path) ?? '', 'latin1')
      .toString()
      .split('\n');
    const note = JSON.parse(line) as ResetNote;
    const isText = (value: unknown): boolean => value === undefined || typeof value === 'string';
    return Number.isFinite(note.atMs) && isText(note.reason) && isText(note.watchdog)
      ? note
      : undefined;
  } catch {
    return undefined;
  }
}

function hasReset(device: string | undefined, watchdogs: string): boolean {
  if (device === undefined) return false;
  try {
    // The old name is that of the first device.
    const name = basename(realpathSync(device)).replace(/^watchdog$/, 'watchdog0');
    return (Number(readText(join(watchdogs, name, 'bootstatus'))) & CARD_RESET) !== 0;
  } catch {
    return false; // The device is gone.
  }
}

function remove(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The disk takes no writes, which is reported. The history refuses a second copy.
  }
}
