import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';

/** Whether an agent is known to write data that only one node at a time may write. */
export function writesSharedData({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): boolean {
  return kindOf(agent).writesSharedData?.(parameters, agent) ?? false;
}
