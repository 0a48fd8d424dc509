import { setTimeout as after } from 'node:timers/promises';

/** Whether a condition comes true in time. It is tested often at first, because clients are waiting. */
export async function comesTrue(
  test: () => boolean | Promise<boolean>,
  withinMs: number,
): Promise<boolean> {
  const begunMs = performance.now();
  while (!(await test())) {
    const waitedMs = performance.now() - begunMs;
    if (waitedMs > withinMs) return false;
    await after(Math.min(250, 3 + waitedMs / 20));
  }
  return true;
}
