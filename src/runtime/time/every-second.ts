const SECOND_MS = 1000;
/** A wake-up for another reason may be this much earlier or later than the second. */
const SLACK_MS = 300;

const works = new Set<() => void>();
let timer: NodeJS.Timeout | undefined;
let workedAtMs = 0;
let isByTimer = false;

/**
 * Calls `work` about once a second, until the returned function is called. All such work of a process shares one timer,
 * because the wake-up of an idle process costs more than most of the work.
 */
export function everySecond(work: () => void): () => void {
  works.add(work);
  if (timer === undefined) setTimer(SECOND_MS);
  return () => {
    works.delete(work);
    if (works.size > 0) return;
    clearTimeout(timer);
    timer = undefined;
  };
}

/** For a process that something else wakes about once a second: does the work now, and saves the timer's wake-up. */
export function shareWakeUp(): void {
  if (timer === undefined) return;
  const isDue = performance.now() - workedAtMs >= SECOND_MS - SLACK_MS;
  if (isDue) workAll(SECOND_MS + SLACK_MS);
  // The timer has done it: the next one is later by the slack, until both meet.
  else if (isByTimer) setTimer(workedAtMs + SECOND_MS + SLACK_MS - performance.now());
}

function workAll(nextMs: number): void {
  workedAtMs = performance.now();
  isByTimer = nextMs === SECOND_MS;
  setTimer(nextMs);
  for (const work of works) work();
}

function setTimer(waitMs: number): void {
  clearTimeout(timer);
  timer = setTimeout(workAll, waitMs, SECOND_MS);
}
