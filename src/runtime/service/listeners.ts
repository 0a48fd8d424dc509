import type { Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type HostAddress, listenAddresses } from '../../model/network/listen-addresses.ts';
import { journal } from '../journal.ts';

/** A server for one address, not listening yet. */
export type MakeServer = () => Server;

export interface Service {
  /** The name for messages. */
  readonly name: string;
  readonly port: number;
  readonly make: MakeServer;
}

interface Listener {
  readonly server: Server;
  /** Why it does not listen, as last reported. */
  problem: string | undefined;
}

/** The addresses that this host has now. */
export function hostAddresses(): readonly HostAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses.map(({ address }) => ({ device, address })),
  );
}

/** Keeps servers on the addresses that this host has now: floating ones come and go. */
export class Listeners {
  readonly #listeners = new Map<string, Listener>();

  /** Call it again from time to time, and when the settings change. */
  follow(listen: readonly string[], services: readonly Service[]): void {
    const present = hostAddresses();
    const wanted = new Map<string, { readonly host: string; readonly service: Service }>(
      listenAddresses(listen, present).flatMap((host) =>
        services.map((service) => [`${host} port ${service.port}`, { host, service }] as const),
      ),
    );
    for (const [place, { server }] of this.#listeners) {
      if (wanted.has(place)) continue;
      server.close();
      this.#listeners.delete(place);
    }
    for (const [place, { host, service }] of wanted) {
      const listener = this.#listeners.get(place);
      if (listener === undefined) this.#open(place, host, service);
      else if (!listener.server.listening) listener.server.listen(service.port, host);
    }
  }

  /** New connections are refused. Those that are there continue. */
  close(): void {
    for (const { server } of this.#listeners.values()) server.close();
    this.#listeners.clear();
  }

  #open(place: string, host: string, { name, port, make }: Service): void {
    const server = make();
    const listener: Listener = { server, problem: undefined };
    server.on('error', ({ message }) => {
      if (listener.problem === message) return;
      listener.problem = message;
      journal('error', `cannot listen on ${place} for ${name}: ${message}`);
    });
    server.on('listening', () => {
      listener.problem = undefined;
      journal('info', `listening on ${place} for ${name}`);
    });
    server.listen(port, host);
    this.#listeners.set(place, listener);
  }
}
