/** The agent has more threads than this, and its log needs some of them. */
const THREADS_MAX = 4;

const waiting: (() => void)[] = [];
let running = 0;

/**
 * Makes a call about a file of a service when fewer than `THREADS_MAX` others are in progress. A dead file server may never
 * answer, and each call occupies a thread of libuv until it does.
 */
export async function limitedFileCall<T>(call: () => Promise<T>): Promise<T> {
  if (running < THREADS_MAX) running += 1;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    return await call();
  } finally {
    const next = waiting.shift();
    if (next === undefined) running -= 1;
    else next();
  }
}
