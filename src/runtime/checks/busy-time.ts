import { performance } from 'node:perf_hooks';

/** A clock that runs only while the event loop does not wait. In that time this process neither sends a request nor reads an answer. */
export function busyMs(): number {
  return performance.now() - performance.nodeTiming.idleTime;
}
