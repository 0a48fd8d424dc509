import type { PrimitiveConfig } from '../../../model/config.ts';
import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { covers, EPHEMERAL_PORT, type Listening } from '../host/listening.ts';
import { type Binding, bindingValue, isWildcard } from '../model/binding.ts';
import { DNS_PORT, LASTING_MS, PORTS_MAX, STARTING_MS } from '../model.ts';
import type { Company } from '../node/company.ts';
import type { Service } from '../node/services.ts';

/** conntrackd listens at the node's own address, beside an address that only forwards. */
const CONNTRACKD_PORT = 3780;
const multicast = /^(?:2(?:2[4-9]|3\d|55)\.|ff..:)/;

/** One list of the sockets of a host. */
export interface Sight {
  readonly all: readonly Listening[];
  socketsOf(primitive: PrimitiveConfig): readonly Listening[];
  /** Only asked for if the server has no socket at its addresses. */
  company(): Company | undefined;
}

/** Decides what the holder publishes about the sockets of one run of a server. */
export class OwnBinding {
  readonly #beganMs: number;
  #seen: { readonly value: string | undefined; readonly sinceMs: number } | undefined;
  #decided: { readonly value: string | undefined } | undefined;
  #hasServedUdp = false;

  constructor(nowMs: number) {
    this.#beganMs = nowMs;
  }

  /** The value for the attribute of the server. Undefined: too early to say, so what an earlier agent has published stays. */
  get decided(): { readonly value: string | undefined } | undefined {
    return this.#decided;
  }

  /** Whether a finding still has to last. */
  get isPending(): boolean {
    return this.#decided === undefined || this.#decided.value !== this.#seen?.value;
  }

  listed(service: Service, sight: Sight, nowMs: number): void {
    const { binding, startingMs = 0 } = this.#find(service, sight);
    const value = binding && bindingValue(binding);
    if (this.#seen === undefined || this.#seen.value !== value)
      this.#seen = { value, sinceMs: nowMs };
    const isLasting =
      nowMs - this.#seen.sinceMs >= LASTING_MS &&
      nowMs - this.#beganMs >= LASTING_MS + Math.min(startingMs, STARTING_MS);
    if (binding === undefined || isLasting) {
      this.#decided = { value };
      // A socket that appears later may be that of a client, which closes it again.
      this.#hasServedUdp ||= binding?.kind === 'udp' && nowMs - this.#beganMs < STARTING_MS;
    } else if (binding.kind === 'udp' && !this.#decided?.value?.startsWith('udp')) {
      // A warning ends as soon as the server listens.
      this.#decided &&= { value: undefined };
    }
  }

  #find(
    { server, addresses, run }: Service,
    sight: Sight,
  ): { readonly binding?: Binding; readonly startingMs?: number } {
    const serves = (socket: Listening): boolean => addresses.some((it) => covers(socket, it));
    const own = forClients(sight.socketsOf(server.primitive));
    if (own.some(serves)) {
      const udp = own.filter((socket) => socket.protocol === 'udp' && serves(socket));
      return udp.length === 0 ? {} : { binding: { kind: 'udp', run, sockets: firstOf(udp) } };
    }
    const instead = own.filter(isOffer);
    const company = instead.length > 0 || this.#hasServedUdp ? sight.company() : undefined;
    if (company === undefined) return {};
    const shared = company.members.flatMap((member) => forClients(sight.socketsOf(member)));
    const isFloating = (it: Listening): boolean => company.floating.has(keyOf(it.address));
    // A server that binds each address of its host has the floating ones of other resources by accident.
    const isMeant = (socket: Listening): boolean =>
      isFloating(socket) &&
      shared.every((it) => it.port !== socket.port || isFloating(it) || isLoopback(it.address));
    // A program outside the cluster may be meant to have the address, or this port of it.
    const isStandIn = (socket: Listening): boolean =>
      serves(socket) &&
      (!isWildcard(socket) ||
        instead.some((it) => it.port === socket.port && it.protocol === socket.protocol));
    const front = sight.all.filter((it) => isStandIn(it) && !isEverywhere(it, sight.all));
    if (shared.some((it) => serves(it) || isMeant(it)) || front.length > 0) return {};
    const outer = instead.filter(({ address }) => !isLoopback(address));
    const kind = outer.length > 0 || this.#hasServedUdp ? 'elsewhere' : 'loopback';
    const sockets = firstOf(outer.length > 0 ? outer : instead);
    return { binding: { kind, run, sockets }, startingMs: company.startingMs };
  }
}

/** A DNS server sends its own questions from random ports, and those sockets look like the ones for its clients. */
function forClients(sockets: readonly Listening[]): readonly Listening[] {
  const isDns = sockets.some(({ protocol, port }) => protocol === 'udp' && port === DNS_PORT);
  return isDns
    ? sockets.filter(({ protocol, port }) => protocol === 'tcp' || port < 1024)
    : sockets;
}

/** Whether a socket shows that its program is a server. */
function isOffer({ address, port }: Listening): boolean {
  return port < EPHEMERAL_PORT && port !== CONNTRACKD_PORT && !multicast.test(address);
}

/** Programs such as ntpd and BIND bind every address that appears, so the floating one is not meant for them. */
function isEverywhere(socket: Listening, all: readonly Listening[]): boolean {
  return all.some(
    (it) => it.holder === socket.holder && it.port === socket.port && it.address === '127.0.0.1',
  );
}

/** Workers may each have a socket at the same place. IPv4 comes first. */
function firstOf(sockets: readonly Listening[]): readonly Listening[] {
  const keyed = sockets.map((it) => {
    const port = String(it.port).padStart(5, '0');
    return [
      `${Number(it.address.includes(':'))} ${port} ${it.address} ${it.protocol}`,
      it,
    ] as const;
  });
  const sorted = [...new Map(keyed)].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return sorted.slice(0, PORTS_MAX).map(([, socket]) => socket);
}
