import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { unitCopies } from './host/unit-copies.ts';
import { DataWatch } from './port/data-watch.ts';
import { measuredProbe } from './port/measured-probe.ts';

export const featurePort: FeaturePort = { open };

/** Finds the data that units, processes and agents keep on this node. */
function open(around: PortAround): Port {
  const watch = new DataWatch(around);
  return {
    look: () => watch.look(),
    carryOut: (operation, perform) => measuredProbe(around, operation, perform),
    answer(request) {
      if (request.kind !== 'ask-host' || request.question.kind !== 'data-check') return undefined;
      return unitCopies(request.question.units).then((copies) => {
        const answer = { kind: 'data-check', copies } as const;
        return { kind: 'host', node: around.self, answer, clock: undefined };
      });
    },
  };
}
