import { EVENTS_KEPT } from '../../../src/core/store/event-log.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import type { Host } from '../../lab/host.ts';
import { askAgent } from './agent-socket.ts';

const POLL_MS = 1000;

export interface SeenEvents {
  readonly events: readonly ClusterEvent[];
  /** How many the cluster dropped before they were read. */
  readonly missed: number;
}

/** Ends the watch. */
export type EventWatch = () => Promise<SeenEvents>;

/** Collects the events from now on, also across a boot: one trial can cause more of them than the cluster keeps. */
export async function watchEvents(host: Host): Promise<EventWatch> {
  const all: ClusterEvent[] = [];
  const newest = (): number => all.at(-1)?.number ?? 0;
  const read = async (): Promise<void> => {
    const path = `events?after=${newest()}&limit=${EVENTS_KEPT}`;
    const { events } = await askAgent<{ readonly events: readonly ClusterEvent[] }>(host, path);
    all.push(...events.filter(({ number }) => number > newest()));
  };
  await read();
  const known = newest();
  const timer = setInterval(() => read().catch(() => {}), POLL_MS).unref();
  return async () => {
    clearInterval(timer);
    await read();
    const events = all.filter(({ number }) => number > known);
    return { events, missed: newest() - known - events.length };
  };
}
