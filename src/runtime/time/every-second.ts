const works = new Set<() => void>();
let timer: NodeJS.Timeout | undefined;

/**
 * Calls `work` about once a second, until the returned function is called. All such work of a process shares one timer,
 * because the wake-up of an idle process costs more than most of the work.
 */
export function everySecond(work: () => void): () => void {
  works.add(work);
  timer ??= setInterval(() => {
    for (const next of works) next();
  }, 1000);
  return () => {
    works.delete(work);
    if (works.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}
