import { knownServer } from '../agents/known-server.ts';
import type { PrimitiveConfig } from '../config.ts';

/** Recognizes the resources whose restart loses more than its time shows: sessions, caches and unsaved data. */
export function knownCostly(primitive: PrimitiveConfig): 'database' | 'machine' | undefined {
  const known = knownServer(primitive);
  return known === 'broker' ? undefined : known;
}
