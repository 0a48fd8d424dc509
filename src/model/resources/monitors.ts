import type { MonitorConfig, PrimitiveConfig } from '../config.ts';
import type { InstanceRole } from '../status.ts';
import type { CloneShape } from './clone-shape.ts';

/**
 * The recurring checks of an instance in a role. The role `stopped` is for nodes where it should not run. Checks that
 * are `off` are omitted.
 */
export function monitorsOf(
  { operations }: PrimitiveConfig,
  shape: Pick<CloneShape, 'promoted'> | undefined,
  role: InstanceRole,
): readonly MonitorConfig[] {
  const isPromotable = (shape?.promoted ?? 0) > 0;
  return operations.monitors.filter(({ role: wanted, off }) => {
    if (off === true) return false;
    if (role === 'stopped' || wanted === 'stopped') return wanted === role;
    if (wanted === undefined) return true;
    if (wanted === 'started') return role === 'started' || !isPromotable;
    return wanted === (role === 'promoted' ? 'promoted' : 'unpromoted');
  });
}
