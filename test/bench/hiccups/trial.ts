import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs } from '../../chaos/freezes.ts';
import type { Host } from '../../lab/host.ts';
import type { Case } from './cases.ts';
import type { Scene } from './catalogue.ts';
import { Clients, type Endpoint, type Reply } from './clients.ts';
import type { Service } from './services.ts';
import { type Silence, type Span, silenceOf } from './silence.ts';
import { serverPid, type TwinCluster } from './twin-cluster.ts';

/** The cluster may still act on an event after the service has answered again. */
const aftermathMs = 3000;
const recoveryMaxMs = 60_000;

/** The effect of one event on one service. */
export interface Outcome {
  readonly service: Service;
  readonly lastedMs: number;
  readonly silence: Silence;
  /** Undefined: the twin has ended with its host. */
  readonly twinMs: number | undefined;
  /** It answers again, and no order is under way. */
  readonly hasRecovered: boolean;
  /** The same main process on the same host has the clients. */
  readonly isSameProcess: boolean;
  /** A request that was begun before the event could be completed after it. */
  readonly isUnbroken: boolean;
  readonly isTwinUnbroken: boolean;
  /** Writes that were confirmed and are missing. Undefined: the service stores nothing. */
  readonly lostWrites: number | undefined;
  /** Hosts that have reset themselves. */
  readonly resets: number;
  readonly load: number;
}

/** Brings a cluster to its steady state, and causes one event. */
export async function trial(
  cluster: TwinCluster,
  { hiccup, seconds }: Case,
): Promise<readonly Outcome[]> {
  const { lab, setUp } = cluster;
  const { services } = setUp;
  const owner = await cluster.steady();
  const others = lab.hosts.filter((host) => host !== owner);
  const survivors = hiccup.hits === 'power' ? others : lab.hosts;
  const twins = survivors.includes(owner) ? services.map((it) => twinOf(it, owner)) : [];
  const endpoints = [...services, ...twins];
  const clients = new Clients(lab, endpoints);
  const answers = () => clients.untilAnswers(services, recoveryMaxMs);
  const scene: Scene = { cluster, owner, others, seconds, answers };
  try {
    await hiccup.before?.(scene);
    const before = await Promise.all(services.map((service) => processOf(cluster, service)));
    await clients.untilAnswers(endpoints);
    const beganMs = monotonicMs();
    await hiccup.act(scene);
    const endedMs = monotonicMs();
    const hasRecovered = await recovers(cluster, () =>
      clients.untilAnswers(endpoints, recoveryMaxMs),
    );
    const span: Span = { beganMs, endedMs, watchedMs: monotonicMs() };
    const silence = (it: Endpoint) =>
      silenceOf(
        clients.answers(it).map(({ atMs }) => atMs),
        it.everyMs,
        span,
      );
    const unbroken = await clients.completeHeld(endpoints);
    const outcomes = services.map(async (service, index): Promise<Outcome> => {
      const twin = twins[index];
      return {
        service,
        lastedMs: endedMs - beganMs,
        silence: silence(service),
        twinMs: twin && silence(twin).totalMs,
        hasRecovered,
        isSameProcess: (await processOf(cluster, service)) === before[index],
        isUnbroken: unbroken.includes(service),
        isTwinUnbroken: twin !== undefined && unbroken.includes(twin),
        lostWrites: await lostWrites(cluster, service, clients.answers(service)),
        resets: survivors.filter(({ state }) => state === 'off').length,
        load: loadavg()[0] ?? 0,
      };
    });
    return await Promise.all(outcomes);
  } finally {
    clients.stop();
    await hiccup.after?.(scene);
  }
}

function twinOf({ name, protocol, port, everyMs }: Service, host: Host): Endpoint {
  return { name: `twin-${name}`, protocol, address: host.address(), port: port + 1, everyMs };
}

async function recovers({ api }: TwinCluster, answers: () => Promise<void>): Promise<boolean> {
  try {
    await answers();
    await pause(aftermathMs);
    await api.until('no order is under way', ({ facts }) => facts.orders.length === 0);
    await answers();
    return true;
  } catch (error) {
    console.error(String(error));
    return false;
  }
}

async function processOf(cluster: TwinCluster, service: Service): Promise<string | undefined> {
  const host = cluster.ownerOf(service);
  return host && `${host.pid} ${await serverPid(host, service.port)}`;
}

/** All writes count as lost while no host has the service. */
async function lostWrites(
  cluster: TwinCluster,
  service: Service,
  confirmed: readonly Reply[],
): Promise<number | undefined> {
  if (service.entries === undefined) return undefined;
  const host = cluster.ownerOf(service);
  const stored = new Set(host && (await service.entries(host)).split('\n'));
  return confirmed.filter(({ id }) => !stored.has(id)).length;
}

export function outcomeText(outcome: Outcome): string {
  const { service, silence, twinMs, lostWrites } = outcome;
  const time = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  const parts = [
    `${service.name}: ${time(silence.totalMs)} without an answer`,
    twinMs !== undefined && `twin ${time(twinMs)}`,
    `event ${time(outcome.lastedMs)}`,
    outcome.hasRecovered ? `back ${time(silence.afterMs)} later` : 'NOT RECOVERED',
    outcome.isSameProcess ? 'same process' : 'other process',
    !outcome.isUnbroken && `connection broken${outcome.isTwinUnbroken ? '' : " like the twin's"}`,
    lostWrites !== undefined && `${lostWrites} writes lost`,
    outcome.resets > 0 && 'HOST RESET',
    `load ${outcome.load.toFixed(1)}`,
  ];
  return parts.filter(Boolean).join(', ');
}
