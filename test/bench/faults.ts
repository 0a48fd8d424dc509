import { primitiveOf } from '../../src/model/ids.ts';
import type { TestCluster } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import type { ObserverHandle } from '../lab/observer-handle.ts';

const patienceMs = 30_000;

/** A cluster whose site a client watches. */
export interface Watched {
  readonly cluster: TestCluster;
  readonly observer: ObserverHandle;
  /** The host with the floating address. */
  readonly active: Host;
}

/** Interrupts the site, and waits until it answers again. */
export type Fault = (watched: Watched) => Promise<void>;

export async function powerOffActive({ observer, active }: Watched): Promise<void> {
  await active.powerOff();
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: patienceMs });
}

export async function killResource({ cluster, observer, active }: Watched): Promise<void> {
  const since = await cluster.lastEvent();
  await active.execOrThrow(['pkill', '-KILL', 'nginx']);
  // The killed one may still have answered: its failure is in the history before the next one is waited for.
  await cluster.untilEvent(
    ({ what }) => what.kind === 'failed' && primitiveOf(what.instance) === 'web',
    since,
  );
  await observer.waitForAnswer({ timeoutMs: patienceMs });
}

export async function moveAway({ cluster, observer, active }: Watched): Promise<void> {
  const to = cluster.running.find((host) => host !== active);
  await cluster.post('/v1/resources/site/move', { to: to?.name });
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: patienceMs });
}
