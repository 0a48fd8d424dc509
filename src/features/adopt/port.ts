import { existsSync } from 'node:fs';
import type { FeaturePort } from '../../daemon/port.ts';
import { blockProtocol, markerOfUnit } from './model/block.ts';

/** Reports the block of the watched manager, which an `undo` without this node has left. */
export const featurePort: FeaturePort = {
  open({ state, feed }) {
    let wasBlocked: boolean | undefined;
    return {
      look(): void {
        const { phase, manager } = state().disarmed ?? {};
        const isBlocked =
          phase === 'on' && manager !== undefined && existsSync(markerOfUnit(manager));
        if (isBlocked !== wasBlocked) feed(blockProtocol.answer({ isBlocked }));
        wasBlocked = isBlocked;
      },
    };
  },
};
