import { setTimeout as pause } from 'node:timers/promises';
import { floatingIp } from '../e2e/cluster.ts';
import type { Lab } from '../lab/lab.ts';
import { gapAfter, type ObserverReport } from '../lab/observation.ts';

/** The observer's mark where a fault begins. */
export const mark = 'fault';
const patienceMs = 30_000;

/** The longest time without an answer of the floating address when its host loses its power. */
export async function gapOfPowerOff(lab: Lab, active: string): Promise<number> {
  const observer = await lab.observe({ address: floatingIp, gapFloorMs: 1 });
  await observer.waitForAnswer({ from: active });
  await observer.mark(mark);
  await lab.host(active).powerOff();
  await observer.waitForAnswer({ notFrom: active, timeoutMs: patienceMs });
  await pause(500);
  return gapMs(await observer.stop());
}

export function gapMs(report: ObserverReport): number {
  return Math.round(gapAfter(report, mark)?.durationMs ?? 0);
}
