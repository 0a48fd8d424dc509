import type { Socket } from 'node:net';
import { isLoopback } from '../../model/network/ip-address.ts';
import type { RareJournal } from './rare-journal.ts';
import { SocketOwners } from './socket-owners.ts';
import { type Holder, UnfinishedRequests } from './unfinished-requests.ts';

/** The limits of a port. */
export interface Places {
  /** Connections of all clients. */
  readonly all: number;
  /** Connections of one other machine. */
  readonly address: number;
  /** The largest request, where it is larger than a few megabytes. */
  readonly requestBytes?: number;
}

export interface AdmissionOptions {
  /** The port in messages, such as `DNS`. */
  readonly name: string;
  readonly places: () => Places;
  readonly journal: Pick<RareJournal, 'warn'>;
  /** Whether an address is that of a node, which may use the places that are kept free. */
  readonly isMember?: (address: string) => boolean;
  /** Whether an address is that of this host. */
  readonly isLocal?: (address: string) => boolean;
  /** The settings that raise the limits, for messages. */
  readonly hints?: Readonly<Record<'all' | 'address', string>>;
}

/** The name under which all programs of this host count as one client. */
export const THIS_HOST = 'this host';
/** What a connection is assumed to hold while it waits for a request: its objects, and the beginning of the request. */
export const WAITING_BYTES = 16_384;

/** The share of the places that only this host and the other nodes get. */
const KEPT_FREE = 0.1;
const UNFINISHED_BYTES = 16 << 20;
/** A machine that had too many unfinished requests gets no new connection for this time. */
const BARRED_MS = 1000;

/** A connection that has a place. */
export class Guest implements Holder {
  /** The client's IP address, or `THIS_HOST`. */
  readonly client: string;
  readonly socket: Socket;
  /** The user of a program on this host, once that was looked up. */
  user: string | undefined;
  readonly #unfinished: UnfinishedRequests;

  constructor(client: string, socket: Socket, unfinished: UnfinishedRequests) {
    this.client = client;
    this.socket = socket;
    this.#unfinished = unfinished;
  }

  get isLocal(): boolean {
    return this.client === THIS_HOST;
  }

  /** Says how much memory its unfinished request takes now. This may close it, or other connections of its client. */
  hold(bytes: number): void {
    this.#unfinished.hold(this, this.socket.destroyed ? 0 : bytes);
  }

  close(): void {
    this.socket.destroy();
  }
}

/**
 * Shares the connections of a port fairly, before anything is known about a client but its address.
 *
 * Each other machine has a limit, and some places are kept for this host and the nodes. Programs on this host may take all
 * places; but when none is left, a user who has more than half of them loses one for each new connection.
 */
export class Admission {
  readonly #options: AdmissionOptions;
  readonly #unfinished: UnfinishedRequests;
  readonly #owners = new SocketOwners();
  readonly #counts = new Map<string, number>();
  /** Connections of this host whose user was not looked up. That is done only when the port is crowded. */
  readonly #unnamed = new Set<Guest>();
  readonly #byUser = new Map<string, Set<Guest>>();
  readonly #guests = new Set<Guest>();
  readonly #barred = new Set<string>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    const { name, places, journal } = options;
    this.#unfinished = new UnfinishedRequests(
      () => Math.max(UNFINISHED_BYTES, 16 * (places().requestBytes ?? 0)),
      (client) => {
        const text = `${client} has too many unfinished requests for ${name}: closed the oldest connection`;
        journal.warn(`unfinished ${name}`, text);
        if (client === THIS_HOST || this.#barred.has(client)) return;
        this.#barred.add(client);
        setTimeout(() => this.#barred.delete(client), BARRED_MS).unref();
      },
    );
  }

  /** Gives a new connection a place until it closes. A text is the reason why there is none; the caller closes it then. */
  admit(socket: Socket, isUnixSocket = false): Guest | string {
    const { isLocal = isLoopback, places, name, journal } = this.#options;
    const address = socket.remoteAddress?.replace(/^::ffff:/, '');
    if (address === undefined && !isUnixSocket) return 'the client is gone';
    const client = address === undefined || isLocal(address) ? THIS_HOST : address;
    const refusal = this.#refusal(client);
    if (refusal !== undefined) {
      journal.warn(`connections ${name}`, `refused a connection for ${name}: ${refusal}`);
      return refusal;
    }
    const guest = new Guest(client, socket, this.#unfinished);
    this.#guests.add(guest);
    this.#counts.set(client, (this.#counts.get(client) ?? 0) + 1);
    socket.once('close', () => this.#leave(guest));
    if (guest.isLocal) this.#unnamed.add(guest);
    if ((this.#counts.get(THIS_HOST) ?? 0) > places().all / 2) {
      for (const unnamed of this.#unnamed) void this.userOf(unnamed);
    }
    guest.hold(WAITING_BYTES);
    return guest;
  }

  /** The address of a client, or its user if it is on this host. All users of a Unix socket count as one. */
  async userOf(guest: Guest): Promise<string> {
    if (!guest.isLocal || guest.user !== undefined) return guest.user ?? guest.client;
    this.#unnamed.delete(guest);
    const uid = await this.#owners.of(guest.socket);
    const user = uid === undefined ? THIS_HOST : `user ${uid}`;
    if (guest.user === undefined && this.#guests.has(guest)) {
      guest.user = user;
      this.#byUser.set(user, (this.#byUser.get(user) ?? new Set<Guest>()).add(guest));
    }
    return user;
  }

  /** Frees the place of a connection that stays open. */
  release(guest: Guest): void {
    this.#leave(guest);
  }

  closeAll(): void {
    for (const guest of this.#guests) guest.close();
  }

  #refusal(client: string): string | undefined {
    const { places, isMember, hints } = this.#options;
    const { all, address } = places();
    const hint = (limit: 'all' | 'address'): string =>
      hints === undefined ? '' : `; ${hints[limit]}`;
    if (client !== THIS_HOST && (this.#counts.get(client) ?? 0) >= address) {
      return `${client} already has ${address} connections to this service, which is the limit${hint('address')}`;
    }
    if (this.#barred.has(client)) return `${client} has too many unfinished requests`;
    const taken = this.#guests.size;
    const isOpen = taken < all - Math.floor(all * KEPT_FREE);
    if (isOpen || (taken < all && (client === THIS_HOST || isMember?.(client)))) return undefined;
    if (this.#displace(all)) return undefined;
    return `there is no place for ${client}: this service has ${taken} connections, and the limit is ${all}${hint('all')}`;
  }

  /** Closes the newest connection of a user who has more than half of the places, if there is one. */
  #displace(all: number): boolean {
    const { name, journal } = this.#options;
    for (const [user, guests] of this.#byUser) {
      const newest = guests.size > all / 2 ? [...guests].at(-1) : undefined;
      if (newest === undefined) continue;
      const text = `${user} has ${guests.size} of the ${all} connections for ${name}: closed the newest one`;
      journal.warn(`user ${name}`, text);
      this.#leave(newest);
      newest.close();
      return true;
    }
    return false;
  }

  #leave(guest: Guest): void {
    if (!this.#guests.delete(guest)) return;
    const { client, user } = guest;
    const count = (this.#counts.get(client) ?? 1) - 1;
    if (count === 0) this.#counts.delete(client);
    else this.#counts.set(client, count);
    this.#unfinished.hold(guest, 0);
    this.#unnamed.delete(guest);
    if (user === undefined) return;
    const ofUser = this.#byUser.get(user);
    ofUser?.delete(guest);
    if (ofUser?.size === 0) this.#byUser.delete(user);
  }
}
