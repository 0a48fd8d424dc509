import { allProcesses, processStat } from './gate/proc.ts';

/** A program that computes for ever is ended after this many times its limit. */
export const PATIENCE_FACTOR = 12;
/** Looks after which a program that was never at work counts as hung, and the time between them. */
const IDLE_LOOKS = 3;
const LOOK_MS = 50;
/** After a look that has found it at work. */
const AGAIN_MS = 1000;

/**
 * Calls `onLate` after `limitMs`, and returns how to cancel that. `isPatient` is for a program with a fixed amount of work,
 * which takes longer on a slow or busy host: it is not late while a process of its session runs or waits for a processor.
 */
export function limitTimer(
  session: number | undefined,
  limitMs: number,
  isPatient: boolean,
  onLate: () => void,
): () => void {
  const lastAt = performance.now() + PATIENCE_FACTOR * limitMs;
  const dueAt = performance.now() + limitMs;
  let idleLooks = 0;
  const look = (): void => {
    idleLooks = isAtWork(session) ? 0 : idleLooks + 1;
    if (idleLooks >= IDLE_LOOKS || performance.now() >= lastAt) onLate();
    else timer = setTimeout(look, idleLooks === 0 ? Math.min(AGAIN_MS, limitMs) : LOOK_MS);
  };
  // After a stall of this process, the exit of the program and then the end of its output have yet to be read.
  const confirm = (): void => {
    const isStalled = performance.now() > dueAt + LOOK_MS;
    if (isStalled) timer = setTimeout(onLate, LOOK_MS);
    else onLate();
  };
  let timer = setTimeout(isPatient ? look : confirm, limitMs);
  return () => clearTimeout(timer);
}

function isAtWork(session: number | undefined): boolean {
  return allProcesses().some((pid) => {
    const stat = processStat(pid);
    return stat !== undefined && stat.session === session && stat.state === 'R';
  });
}
