import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { Asker } from './host/asker.ts';
import { type HealthCall, healthProtocol } from './model/protocol.ts';

export const featurePort: FeaturePort = { open: healthPort };

/** Asks the services. The code for that is loaded with the first question. */
function healthPort({ feed, resources }: PortAround): Port<HealthCall> {
  let asker: Promise<Asker> | undefined;
  return {
    protocol: healthProtocol,
    perform(call): void {
      asker ??= import('./host/asker.ts').then(({ Asker }) => new Asker(feed, resources));
      void asker.then((loaded) => loaded.perform(call));
    },
    close: async () => (await asker)?.close(),
  };
}
