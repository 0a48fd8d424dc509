import { readdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Lab } from '../lab/lab.ts';
import { canRun, commandLine, kernelText } from '../lab/running-processes.ts';

/** How a service is recognized on a host, without asking the cluster. */
export interface ServiceSigns {
  /** Matches the command line of each of its processes. */
  readonly process: RegExp;
  /** The TCP port on which it listens. */
  readonly port?: number;
}

/** A process or a listening socket, and when it was seen for the first and for the last time. */
interface Sighting {
  readonly service: ServiceSigns;
  readonly host: string;
  readonly what: string;
  readonly firstMs: number;
  lastMs: number;
}

const pollMs = 10;
/** State of a listening socket in /proc/net/tcp (include/net/tcp_states.h, TCP_LISTEN). */
const listening = '0A';

/**
 * Watches services on all hosts of a lab from outside: the process table of the machine that the lab runs on, and the
 * sockets of each host. A frozen process does not count, and neither does its socket. Times are those of `performance.now()`.
 */
export class ServiceWatch {
  readonly #lab: Lab;
  readonly #services: readonly ServiceSigns[];
  readonly #sightings = new Map<string, Sighting>();
  /** Host and port of each service whose processes were last seen unable to run. */
  readonly #paused = new Set<string>();
  readonly #ended: Promise<void>;
  #isOver = false;

  constructor(lab: Lab, services: readonly ServiceSigns[]) {
    this.#lab = lab;
    this.#services = services;
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#ended;
  }

  /** The hosts that run a service now. */
  hosts(service: ServiceSigns): readonly string[] {
    const found = this.#look().filter((one) => one.service === service);
    return [...new Set(found.map(({ host }) => host))];
  }

  /** When something of a service was seen on a host for the last time; undefined where it never was. */
  lastSeenMs(service: ServiceSigns, host: string): number | undefined {
    const times = [...this.#sightings.values()]
      .filter((one) => one.service === service && one.host === host)
      .map(({ lastMs }) => lastMs);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  /** What lived on two hosts simultaneously: each was seen before and after the other one. */
  overlaps(): readonly string[] {
    const all = [...this.#sightings.values()];
    return all.flatMap((one, at) =>
      all
        .slice(at + 1)
        .filter((other) => other.service === one.service && other.host !== one.host)
        .map((other) => ({
          other,
          forMs: Math.min(one.lastMs, other.lastMs) - Math.max(one.firstMs, other.firstMs),
        }))
        .filter(({ forMs }) => forMs > 0)
        .map(
          ({ other, forMs }) =>
            `${one.what} on ${one.host} and ${other.what} on ${other.host}, for ${Math.round(forMs)} ms`,
        ),
    );
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      this.#look();
      await pause(pollMs);
    }
  }

  #look(): readonly Sighting[] {
    return [...this.#processes(), ...this.#sockets()].map(([service, host, what]) => {
      const now = performance.now();
      const known = this.#sightings.get(`${host} ${what}`);
      const sighting = known ?? { service, host, what, firstMs: now, lastMs: now };
      sighting.lastMs = now;
      this.#sightings.set(`${host} ${what}`, sighting);
      return sighting;
    });
  }

  #processes(): readonly Seen[] {
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .flatMap((pid) => {
        const words = commandLine(`/proc/${pid}`);
        const service = this.#services.find((one) => one.process.test(words));
        if (service === undefined) return [];
        const host = this.#hostOf(pid);
        if (host === undefined) return [];
        if (!canRun(`/proc/${pid}`)) {
          this.#paused.add(`${host} ${service.port}`);
          return [];
        }
        this.#paused.delete(`${host} ${service.port}`);
        return [[service, host, `${words.slice(0, 60)} (${pid})`]];
      });
  }

  /** By the control group in which the lab has started it. */
  #hostOf(pid: string): string | undefined {
    const mark = `/holdfast-lab/${this.#lab.name}/`;
    const [, below] = kernelText(`/proc/${pid}/cgroup`).split(mark);
    return below?.split(/[/\n]/)[0];
  }

  #sockets(): readonly Seen[] {
    return this.#lab.hosts.flatMap(({ name, pid }) => {
      const ports = listeningPorts(pid);
      return this.#services
        .filter(
          ({ port }) =>
            port !== undefined && ports.has(port) && !this.#paused.has(`${name} ${port}`),
        )
        .map((service): Seen => [service, name, `port ${service.port}`]);
    });
  }
}

type Seen = readonly [service: ServiceSigns, host: string, what: string];

/** Of the network in which a process lives. */
function listeningPorts(pid: number | undefined): ReadonlySet<number> {
  const lines = `${kernelText(`/proc/${pid}/net/tcp`)}${kernelText(`/proc/${pid}/net/tcp6`)}`.split(
    '\n',
  );
  const fields = lines.map((line) => line.trim().split(/\s+/));
  const open = fields.filter(([, , , state]) => state === listening);
  return new Set(open.map(([, local = '']) => Number.parseInt(local.split(':')[1] ?? '', 16)));
}
