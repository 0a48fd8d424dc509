import { EXPOSED_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { Section } from '../../sections/section.ts';
import { watchedServers } from './model/watched-servers.ts';
import { type ExposedPort, type PortNews, placeKey } from './model.ts';

/** By `placeKey`. */
export type ExposedPorts = Map<string, ExposedPort>;

/** The ports of resources without `health`, and what is wrong with them. No placement depends on it. */
export const exposed: Section<ExposedPorts, PortNews, ExposedPort> = {
  name: 'exposed',
  level: EXPOSED_LEVEL,
  requests: {},

  empty: () => new Map(),
  apply(state, news, entry) {
    if (isKnown(state, news)) return unchanged;
    if (news.kind === 'listens') {
      if (!watchedServers(entry).has(news.server)) return unchanged;
      replacePorts(state, news);
      return applied;
    }
    const port = state.get(placeKey(news));
    if (port !== undefined) state.set(placeKey(news), changed(port, news));
    return applied;
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(placeKey(item), item);
  },
  configured(state, entry): void {
    for (const [key, { server, address }] of state) {
      const floating = watchedServers(entry).get(server)?.floating ?? [];
      if (!floating.some((it) => it.address === address)) state.delete(key);
    }
  },
};

/** Whether the news would change nothing. */
export function isKnown(state: ExposedPorts, news: PortNews): boolean {
  if (news.kind === 'listens') {
    // Of two resources that share a port, the first one keeps it.
    const keys = new Set(news.places.map(placeKey));
    const isKept = (port: ExposedPort): boolean =>
      port.server !== news.server || keys.has(placeKey(port));
    return keys.isSubsetOf(state) && state.values().every(isKept);
  }
  const port = state.get(placeKey(news));
  if (port === undefined) return true;
  if (news.kind === 'open') return port.wasOpen;
  const fault = port.faults.find(({ node }) => node === news.node);
  if (news.kind === 'fine') return fault === undefined;
  const isOutdated = port.faults.some(({ run }) => run > news.run);
  return isOutdated || (fault?.run === news.run && fault.cause === news.cause);
}

function replacePorts(
  state: ExposedPorts,
  { server, places }: PortNews & { readonly kind: 'listens' },
): void {
  const keys = new Set(places.map(placeKey));
  for (const [key, port] of state) if (port.server === server && !keys.has(key)) state.delete(key);
  for (const { address, port } of places) {
    const item = { address, port, server, wasOpen: false, faults: [] };
    if (!state.has(placeKey(item))) state.set(placeKey(item), item);
  }
}

function changed(port: ExposedPort, news: Exclude<PortNews, { kind: 'listens' }>): ExposedPort {
  if (news.kind === 'open') return { ...port, wasOpen: true };
  const others = port.faults.filter(({ node }) => node !== news.node);
  if (news.kind === 'fine') return { ...port, faults: others };
  const { node, run, cause } = news;
  return { ...port, faults: [...others.filter((it) => it.run === run), { node, run, cause }] };
}
