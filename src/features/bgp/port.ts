import { setTimeout as after } from 'node:timers/promises';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { BirdKeeper } from './host/bird-keeper.ts';
import { bgpProtocol, type SpeakerPlan } from './model/speaker.ts';
import { birdResource } from './model.ts';

export const featurePort: FeaturePort = { open: bgpPort };

/** BIRD starts after its file is there. The first plan waits for a current state, for two seconds at most. */
const FILE_WAIT_MS = 10_000;
/** Other operations wait this long for a change of the routes that is under way: a server stops after its route has gone. */
const ROUTES_WAIT_MS = 200;

/** Loads what BIRD needs, on nodes that have a peer. */
function bgpPort({ feed, state }: PortAround): Port<{ readonly plan: SpeakerPlan | undefined }> {
  const first = Promise.withResolvers<BirdKeeper>();
  let loading: Promise<BirdKeeper> | undefined;
  let keeper: BirdKeeper | undefined;
  return {
    protocol: bgpProtocol,
    perform({ plan }): void {
      loading ??= import('./host/bird-keeper.ts').then(
        ({ BirdKeeper: Keeper }) => new Keeper((speaker) => feed(bgpProtocol.answer(speaker))),
      );
      void loading.then((loaded) => {
        keeper = loaded;
        loaded.follow(plan);
        first.resolve(loaded);
      });
    },
    look: () => keeper?.look(),
    prepare({ action, instance }) {
      if (state().config?.bgp === undefined) return undefined;
      if (action === 'start' && primitiveOf(instance) === birdResource) {
        const written = first.promise.then((loaded) => loaded.prepareStart());
        return Promise.race([written, after(FILE_WAIT_MS, undefined, { ref: false })]);
      }
      if (action !== 'stop') return undefined;
      // The plan that follows from the order of this stop comes in the same step of the machine.
      const changed = new Promise<void>(setImmediate).then(() => keeper?.changing);
      return Promise.race([changed, after(ROUTES_WAIT_MS, undefined, { ref: false })]);
    },
    close: () => keeper?.close(),
  };
}
