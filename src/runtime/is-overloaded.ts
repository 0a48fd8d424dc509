import { availableParallelism, loadavg } from 'node:os';

/** Whether the load of the last minute was above two tasks for each processor, so that measured times are too long. */
export function isOverloaded(): boolean {
  return (loadavg()[0] ?? 0) > 2 * availableParallelism();
}
