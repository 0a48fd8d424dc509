import { TIMER_MAX_MS } from '../../model/text/duration.ts';

/** `setTimeout` for a time that a user may choose without a limit. Returns how to cancel it. */
export function longTimer(ms: number, onEnd: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (leftMs: number): void => {
    timer =
      leftMs > TIMER_MAX_MS
        ? setTimeout(wait, TIMER_MAX_MS, leftMs - TIMER_MAX_MS)
        : setTimeout(onEnd, leftMs);
  };
  wait(ms);
  return () => clearTimeout(timer);
}
