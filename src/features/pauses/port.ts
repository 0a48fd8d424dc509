import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { Refusals } from './host/refusals.ts';
import { HazardWatch } from './port/hazard-watch.ts';

export const featurePort: FeaturePort = { open };

/** Keeps a pause from doing harm: finds the instances that must not be frozen, and turns away the clients of the frozen ones. */
function open(around: PortAround): Port {
  const hazards = new HazardWatch(around);
  const refusals = new Refusals(around.trials);
  return {
    look: () => hazards.look(),
    finished: (operation) => hazards.finished(operation),
    fromHeart(message) {
      if (message.kind === 'paused') {
        hazards.paused();
        void refusals.begin();
      }
      if (message.kind === 'gate') hazards.followGate(message.open);
      // The lease returns before the thaw, so no client is refused by a service that runs again.
      if (message.kind === 'lease') refusals.followLease(message.standing);
      if (message.kind === 'gate' && message.pause !== 'begins') refusals.end();
    },
    close: () => refusals.end(),
  };
}
