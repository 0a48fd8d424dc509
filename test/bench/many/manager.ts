import type { Host } from '../../lab/host.ts';
import type { EventWatch } from './event-watch.ts';
import type { Service } from './services.ts';

/** What starts and moves the services: holdfast, or the commands of the floor. */
export interface Manager {
  /** Starts the services, of which none runs. Returns what the command has printed. */
  apply(): Promise<string>;
  /** Stops the services and forgets them. */
  clear(): Promise<void>;
  /** `own`: the services of that host. */
  standby(host: Host, own: readonly Service[]): Promise<void>;
  online(host: Host): Promise<void>;
  /** Called when these services have lost their hosts. `off` is one that stays off. */
  recover(lost: readonly Service[], off?: Host): Promise<void>;
  watchEvents(host: Host): Promise<EventWatch>;
  /** Waits until nothing is left to do. */
  settled(): Promise<void>;
  /** Waits for the steady state, with this leader. */
  steady(leader: Host): Promise<void>;
}
