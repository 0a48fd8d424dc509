import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { FitChecker } from './host/fit-checker.ts';
import { type FitCheck, fitProtocol } from './model/protocol.ts';

export const featurePort: FeaturePort = { open: fitPort };

/** Measures the copies on this host. */
function fitPort({ self, feed, directories }: PortAround): Port<FitCheck> {
  const checker = new FitChecker(self, directories.state);
  return {
    protocol: fitProtocol,
    perform(copy): void {
      const { instance, assignment } = copy;
      void checker
        .check(copy)
        .then((sample) => feed(fitProtocol.answer({ instance, assignment, sample })));
    },
  };
}
