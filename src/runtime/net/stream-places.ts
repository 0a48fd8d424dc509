import type { Socket } from 'node:net';
import { Admission, type Guest } from '../service/admission.ts';
import { RareJournal } from '../service/rare-journal.ts';
import type { StreamLimits, StreamMember } from './stream-contract.ts';

/** Connections of one address that belongs to no member, and new ones in a second: a join needs one. */
const STRANGER_PLACES = 8;
const STRANGER_RATE = 32;
/** New connections of all such addresses in a second. Each handshake takes about a millisecond. */
const STRANGERS_RATE = 128;
/** A member has one stream, and for a moment a few more. */
const MEMBER_PLACES = 16;

/**
 * Decides by its address whether a connection gets a TLS handshake. Members and strangers have separate places, so
 * strangers cannot keep a member out; and each address has few, so one of them cannot keep a new node out.
 */
export class StreamPlaces {
  readonly #ofMembers: Admission;
  readonly #ofStrangers: Admission;
  /** The places of strangers, by the two ends of their connections. */
  readonly #strangers = new Map<string, Guest>();
  /** Number of members that have each address. */
  #members: ReadonlyMap<string, number> = new Map();
  #mostMembers = 0;
  /** The strangers that were admitted in the present second. */
  #recent: { readonly second: number; readonly counts: Map<string, number>; all: number };

  constructor(limits: Pick<StreamLimits, 'strangersMax'>) {
    const common = { journal: new RareJournal(), isLocal: () => false };
    this.#ofMembers = new Admission({
      ...common,
      name: 'members',
      places: () => ({ all: Number.MAX_SAFE_INTEGER, address: MEMBER_PLACES * this.#mostMembers }),
    });
    this.#ofStrangers = new Admission({
      ...common,
      name: 'new nodes',
      places: () => ({ all: limits.strangersMax, address: STRANGER_PLACES }),
    });
    this.#recent = { second: 0, counts: new Map(), all: 0 };
  }

  configure(members: readonly StreamMember[]): void {
    const counts = new Map<string, number>();
    for (const { host } of members.flatMap(({ addresses }) => addresses)) {
      const address = usualForm(host);
      counts.set(address, (counts.get(address) ?? 0) + 1);
    }
    this.#members = counts;
    this.#mostMembers = Math.max(0, ...counts.values());
  }

  /** Gives a new connection a place until it closes. False: there is none, and the caller closes it. */
  admit(socket: Socket): boolean {
    const [address = ''] = (socket.remoteAddress ?? '').split('%');
    if (this.#members.has(address)) return placeFor(socket, this.#ofMembers) !== undefined;
    const second = Math.floor(performance.now() / 1000);
    if (second !== this.#recent.second) this.#recent = { second, counts: new Map(), all: 0 };
    const count = this.#recent.counts.get(address) ?? 0;
    if (count >= STRANGER_RATE || this.#recent.all >= STRANGERS_RATE) return false;
    const guest = placeFor(socket, this.#ofStrangers);
    if (guest === undefined) return false;
    const ends = endsOf(socket);
    this.#strangers.set(ends, guest);
    socket.once('close', () => this.#strangers.delete(ends));
    this.#recent.counts.set(address, count + 1);
    this.#recent.all += 1;
    return true;
  }

  /** A connection has shown the certificate of a member. Behind NAT it came as a stranger, and frees that place now. */
  recognize(socket: Socket): void {
    const guest = this.#strangers.get(endsOf(socket));
    if (guest !== undefined) this.#ofStrangers.release(guest);
  }
}

function placeFor(socket: Socket, admission: Admission): Guest | undefined {
  const guest = admission.admit(socket);
  if (typeof guest === 'string') return undefined;
  guest.hold(0); // The number of places limits the memory.
  return guest;
}

/** This text is the same for a TCP connection and the TLS connection on it. */
function endsOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

/** An IP address as sockets report it, without its zone. */
function usualForm(host: string): string {
  const [address = ''] = host.split('%');
  const url = address.includes(':') ? URL.parse(`tcp://[${address}]`) : undefined;
  return url?.hostname.slice(1, -1) ?? address;
}
