import type { StatedProgress } from '../../core/membership/packet.ts';
import { behindCauses } from '../../model/nodes/progress.ts';

/*
 * The statement of a node as words of 16 bits, in the list of node numbers of its heartbeat. Older hearts refuse a new flag
 * or further bytes, but ignore numbers of unknown nodes; and no feature level shows that all hearts are new.
 *
 *   word:     1110 | 1 if the number continues | its next 11 bits, the lowest first
 *   numbers:  flags | applied | ms since it was able | [index of the testimony | its age in ms] | [ms of waiting] | [1: it asks for way, or 0] | [load]
 *   flags:    1: with a testimony | 2: something waits | 4 × (1 + position of the cause); further numbers are ignored
 *   load:     1: it is busy | 2: its disk is slow
 */

/** Node numbers from here on would be read as words. */
export const FIRST_WORD = 0xe000;
const CONTINUES = 0x800;
const LAST_WORD = FIRST_WORD + 2 * CONTINUES - 1;
const testimonyFlag = 1;
const waitingFlag = 2;
const causeUnit = 4;
const busyFlag = 1;
const slowDiskFlag = 2;
/** An index has up to 48 bits, and an age is cut at 44. */
export const WORDS_MAX: number = 1 + 2 * 5 + 3 * 4 + 2;
const AGE_MAX_MS = 2 ** 44 - 1;

export function isWord(number: number): boolean {
  return number >= FIRST_WORD && number <= LAST_WORD;
}

export function progressWords(stated: StatedProgress): readonly number[] {
  const { applied, testimony, ableAgoMs, behind, waitingMs } = stated;
  const words: number[] = [];
  const add = (value: number): void => {
    let rest = value;
    for (; rest >= CONTINUES; rest = Math.floor(rest / CONTINUES)) {
      words.push(FIRST_WORD + CONTINUES + (rest % CONTINUES));
    }
    words.push(FIRST_WORD + rest);
  };
  add(
    (testimony === undefined ? 0 : testimonyFlag) +
      (waitingMs === undefined ? 0 : waitingFlag) +
      (behind === undefined ? 0 : causeUnit * (1 + behindCauses.indexOf(behind))),
  );
  add(applied);
  add(Math.min(ableAgoMs, AGE_MAX_MS));
  if (testimony !== undefined) {
    add(testimony.index);
    add(Math.min(testimony.agoMs, AGE_MAX_MS));
  }
  if (waitingMs !== undefined) add(Math.min(waitingMs, AGE_MAX_MS));
  const load = (stated.isBusy ? busyFlag : 0) + (stated.hasSlowDisk ? slowDiskFlag : 0);
  if (stated.asksForWay || load > 0) add(stated.asksForWay ? 1 : 0);
  if (load > 0) add(load);
  return words;
}

/** Undefined if the words are no complete statement. A cause of a newer version counts as `log`. */
export function readProgress(words: readonly number[]): StatedProgress | undefined {
  const numbers = numbersOf(words);
  const [flags, applied, ableAgoMs, index, agoMs] = numbers;
  if (flags === undefined || applied === undefined || ableAgoMs === undefined) return undefined;
  const hasTestimony = (flags & testimonyFlag) !== 0;
  const waitingAt = hasTestimony ? 5 : 3;
  const isWaiting = (flags & waitingFlag) !== 0;
  const askingAt = waitingAt + (isWaiting ? 1 : 0);
  if (numbers.length < askingAt) return undefined;
  const cause = Math.floor(flags / causeUnit);
  const load = numbers[askingAt + 1] ?? 0;
  return {
    applied,
    testimony: hasTestimony ? { index: index ?? 0, agoMs: agoMs ?? 0 } : undefined,
    ableAgoMs,
    behind: cause === 0 ? undefined : (behindCauses[cause - 1] ?? 'log'),
    waitingMs: isWaiting ? numbers[waitingAt] : undefined,
    ...(numbers[askingAt] === 1 && { asksForWay: true }),
    ...((load & busyFlag) !== 0 && { isBusy: true }),
    ...((load & slowDiskFlag) !== 0 && { hasSlowDisk: true }),
  };
}

/** Ends before a number that is incomplete or too large. */
function numbersOf(words: readonly number[]): readonly number[] {
  const numbers: number[] = [];
  let value = 0;
  let unit = 1;
  for (const word of words) {
    value += unit * (word % CONTINUES);
    unit *= CONTINUES;
    if (!Number.isSafeInteger(value)) break;
    if (word >= FIRST_WORD + CONTINUES) continue;
    numbers.push(value);
    [value, unit] = [0, 1];
  }
  return numbers;
}
