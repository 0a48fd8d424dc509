import type { PrimitiveConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { covers, EPHEMERAL_PORT, type Listening } from '../host/listening.ts';
import {
  type ExposedPort,
  LASTING_MS,
  type Place,
  PORTS_MAX,
  type PortNews,
  placeKey,
  STARTING_MS,
} from '../model.ts';
import type { Service } from '../node/services.ts';

/** Between two lists of the sockets. */
export const BUSY_MS = 3000;
/** Between two looks at a server while the list does not change. */
const QUIET_MS = 30_000;
/** A server counts as new for this long after its start. */
const NEW_MS = 15_000;

/** What the holder of the addresses sees of one server from its listening sockets alone. */
export class OwnPorts {
  readonly #self: NodeId;
  readonly #beganMs: number;
  #lastPlaces: string | undefined;
  #hasListened = false;
  /** For each port that is suspect: since when, and the length of its queue; undefined: it does not listen. */
  #doubts = new Map<string, { readonly sinceMs: number; readonly waiting: number | undefined }>();

  constructor(self: NodeId, nowMs: number) {
    this.#self = self;
    this.#beganMs = nowMs;
  }

  get hasListened(): boolean {
    return this.#hasListened;
  }

  /** Time between two looks at this server while the list of sockets does not change. */
  pauseMs(nowMs: number): number {
    const isOpen = [...this.#doubts.values()].some(({ sinceMs }) => nowMs - sinceMs <= BUSY_MS * 3);
    if (isOpen || this.#lastPlaces === undefined) return 0;
    // The time until it listens is part of the cost of a restart.
    const ageMs = nowMs - this.#beganMs;
    if (!this.#hasListened && ageMs < STARTING_MS) return ageMs < NEW_MS ? 0 : BUSY_MS;
    return this.#doubts.size > 0 || ageMs < NEW_MS ? BUSY_MS : QUIET_MS;
  }

  /**
   * @param sockets all of the host, and `own` those of the server
   * @param known the ports of the server in the log
   */
  listed(
    service: Service,
    sockets: readonly Listening[],
    own: readonly Listening[],
    known: readonly ExposedPort[],
    nowMs: number,
  ): readonly PortNews[] {
    const { primitive } = service.server;
    const places = placesOf(own.filter(isWatched), service.addresses);
    this.#hasListened ||= places.length > 0;
    const isSteady = this.#lastPlaces === places.map(placeKey).join();
    this.#lastPlaces = places.map(placeKey).join();
    // One port less is a change of its configuration. Without any, the server is broken.
    const isLearned = isSteady && places.length > 0;
    const before = this.#doubts;
    this.#doubts = new Map();
    const findings = known.flatMap(({ address, port }): readonly PortNews[] => {
      const at = sockets.filter(
        (socket) => socket.port === port && isWatched(socket) && covers(socket, address),
      );
      const waiting = at.length === 0 ? undefined : waitingAt(at, primitive);
      const place = { address, port, node: this.#self };
      if (waiting === 0) return [{ kind: 'fine', ...place }];
      const last = before.get(placeKey(place));
      // A queue that shrinks is being served.
      const continues = last !== undefined && (waiting ?? Infinity) >= (last.waiting ?? Infinity);
      const sinceMs = continues ? last.sinceMs : nowMs;
      this.#doubts.set(placeKey(place), { sinceMs, waiting });
      if (last !== undefined && !continues) return [{ kind: 'fine', ...place }];
      if (nowMs - sinceMs < LASTING_MS) return [];
      const cause = waiting === undefined ? 'not-listening' : 'not-accepting';
      return [{ kind: 'fault', ...place, run: service.run, cause }];
    });
    return isLearned ? [{ kind: 'listens', server: primitive.id, places }, ...findings] : findings;
  }
}

function isWatched({ protocol, address, port }: Listening): boolean {
  return protocol === 'tcp' && port < EPHEMERAL_PORT && !isLoopback(address);
}

/** The socket of a published port only reserves it: NAT takes the connections to the container. */
function waitingAt(sockets: readonly Listening[], { agent, parameters }: PrimitiveConfig): number {
  if (kindOf(agent).hasOwnNetwork?.(parameters)) return 0;
  return sockets.reduce((sum, { waiting }) => sum + waiting, 0);
}

/** A socket on all addresses stands for the first one of each version of IP. */
function placesOf(sockets: readonly Listening[], addresses: readonly string[]): readonly Place[] {
  const families = [...Map.groupBy(addresses, (address) => address.includes(':')).values()];
  const places = sockets
    .toSorted((a, b) => a.port - b.port)
    .flatMap((socket) =>
      families.flatMap((family) => {
        const address = family.find((it) => covers(socket, it));
        return address === undefined ? [] : [{ address, port: socket.port }];
      }),
    );
  return [...new Map(places.map((place) => [placeKey(place), place])).values()].slice(0, PORTS_MAX);
}
