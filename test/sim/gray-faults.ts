import type { Undo } from './faults.ts';
import type { Host } from './host.ts';
import { together } from './lasting-faults.ts';
import type { Simulation } from './simulation.ts';

/** Leaves the heartbeats of a host alone and keeps its agent from working. Returns the repair. */
export type GrayFault = (simulation: Simulation, host: Host) => Undo;

/** A service that dies on a host with such a fault runs again within this time. */
export const RECOVERY_MS = 10_000;

/** The time between two kills in `agent restarts`. */
const KILL_EVERY_MS = 1500;

type GrayName =
  | 'disk hangs'
  | 'write errors'
  | 'port blocked'
  | 'large packets lost'
  | 'agent restarts';

type MildName = 'disk takes seconds' | 'calls to it blocked' | 'its calls blocked';

/** Faults after which a host cannot work until the repair. */
export const grayFaults: Readonly<Record<GrayName, GrayFault>> = {
  'disk hangs': (_simulation, { disk }) => {
    disk.hang();
    return () => disk.repair();
  },
  'write errors': (_simulation, { disk }) => {
    disk.fail();
    return () => disk.repair();
  },
  'port blocked': ({ streams }, { index }) =>
    streams.filter(({ from, to }) => from === index || to === index),
  'large packets lost': ({ streams }, { index }) =>
    streams.filter(({ to, bytes }) => to === index && bytes > 1400),
  'agent restarts': ({ queue }, host) => {
    let isOver = false;
    const kill = (): void => {
      if (isOver) return;
      host.killAgent();
      queue.after(KILL_EVERY_MS, kill);
    };
    kill();
    return () => {
      isOver = true;
    };
  },
};

/** Faults with which a host still works, slowly or after its streams have been opened from the other end. */
export const mildFaults: Readonly<Record<MildName, GrayFault>> = {
  'disk takes seconds': (_simulation, { disk }) => {
    disk.quality = { syncMinMs: 1000, syncMaxMs: 2000 };
    return () => disk.repair();
  },
  'calls to it blocked': ({ streams }, { index }) =>
    streams.filter(({ from, to, caller }) => caller !== index && (from === index || to === index)),
  'its calls blocked': ({ streams }, { index }) => streams.filter(({ caller }) => caller === index),
};

/** No stream works between these two hosts. */
export function blockPortBetween({ streams }: Simulation, one: Host, other: Host): Undo {
  const ends = [one.index, other.index];
  return streams.filter(({ from, to }) => ends.includes(from) && ends.includes(to));
}

export function onAll(simulation: Simulation, fault: GrayFault): Undo {
  return together(simulation.hosts.map((host) => fault(simulation, host)));
}
