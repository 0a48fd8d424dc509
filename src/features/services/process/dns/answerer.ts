import type { CatalogView } from '../catalog-view.ts';
import { distancesFrom, type RoundTrip } from '../nearness.ts';
import { answerMessage, cutMessage, type Transport } from './answer-message.ts';
import { resultCode } from './message.ts';
import { MessageWriter } from './message-writer.ts';
import { readQuery } from './read-query.ts';
import { type SiteViews, SiteZones } from './site-zones.ts';
import { type Zone, type ZoneOptions, zoneOf } from './zone.ts';

const windowMs = 1000;
/** Clients that are counted at the same time. */
const clientsMax = 10_000;

/** Counts the questions of each client in the present second. */
class RateLimit {
  readonly #perSecond: number;
  #counts = new Map<string, number>();
  #since = 0;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  /** False: the client has had its share. `nowMs` never goes back. */
  allows(client: string, nowMs: number): boolean {
    if (nowMs - this.#since >= windowMs) {
      this.#since = nowMs;
      this.#counts = new Map();
    }
    const count = this.#counts.get(client) ?? 0;
    // That many addresses within a second are most likely invented.
    if (count === 0 && this.#counts.size >= clientsMax) return false;
    this.#counts.set(client, count + 1);
    return count < this.#perSecond;
  }
}

/** Questions that wait for the first catalog after a start … */
const waitingMax = 1000;
/** … and for how long: clients ask again after 5 seconds. */
const waitMs = 3000;
/** Questions by UDP of one other host. Their sender may be invented, and the answers would flood the host that has the address. */
const datagramsPerSecond = 1000;

export type ZoneSettings = Pick<ZoneOptions, 'domain' | 'self'>;

/** A packet of a client. */
export interface Packet {
  readonly bytes: Buffer;
  readonly transport: Transport;
  /** IP address of the client. */
  readonly from: string;
}

/** Turns packets into answers, with the catalog of the moment. */
export class Answerer {
  readonly #view: CatalogView;
  readonly #roundTrip: RoundTrip;
  readonly #sites: SiteViews | undefined;
  readonly #writer = new MessageWriter();
  readonly #limit = new RateLimit(datagramsPerSecond);
  readonly #stopFollowing: () => void;
  #settings: ZoneSettings;
  #zone: Zone | undefined;
  #waiting: (() => void)[] = [];

  constructor(view: CatalogView, settings: ZoneSettings, roundTrip: RoundTrip, sites?: SiteViews) {
    this.#sites = sites;
    this.#view = view;
    this.#settings = settings;
    this.#roundTrip = roundTrip;
    this.#stopFollowing = view.onChange(() => this.refresh());
  }

  set settings(settings: ZoneSettings) {
    this.#settings = settings;
    this.refresh();
  }

  /** Call it when the round trips have changed. */
  refresh(): void {
    this.#zone = undefined;
    if (this.#view.catalog === undefined) return;
    for (const answer of this.#waiting.splice(0)) answer();
  }

  close(): void {
    this.#stopFollowing();
  }

  /** Calls back with the message for the client, valid during the call; never if the packet deserves none. */
  answer(packet: Packet, send: (message: Buffer) => void): void {
    const reading = readQuery(packet.bytes);
    if (reading.kind === 'noise') return;
    if (reading.kind === 'refusal') return send(this.#writer.refusal(reading.id, reading.code));
    const { query } = reading;
    const { transport, from } = packet;
    if (
      transport === 'datagram' &&
      !isOwnHost(from) &&
      !this.#limit.allows(from, performance.now())
    )
      return send(cutMessage(query, this.#writer));
    const zone = this.#presentZone();
    if (zone === undefined) return this.#later(packet, query.id, send);
    send(answerMessage(query, zone, transport, this.#writer, Math.random));
  }

  #presentZone(): Zone | undefined {
    const { catalog, index } = this.#view;
    if (catalog === undefined) return undefined;
    this.#zone ??= zoneOf(catalog, {
      ...this.#settings,
      datacenter: catalog.cluster,
      distance: distancesFrom(this.#settings.self, catalog, this.#roundTrip),
      serial: index,
      sites: this.#sites && new SiteZones(this.#sites, this.#settings),
    });
    return this.#zone;
  }

  /** "No such name" would be wrong while this process does not know the services. */
  #later(packet: Packet, id: number, send: (message: Buffer) => void): void {
    const fail = (): void => send(this.#writer.refusal(id, resultCode.serverFailed));
    if (this.#waiting.length >= waitingMax) return fail();
    const answer = (): void => {
      clearTimeout(timer);
      this.answer(packet, send);
    };
    const timer = setTimeout(() => {
      this.#waiting.splice(this.#waiting.indexOf(answer), 1);
      fail();
    }, waitMs);
    this.#waiting.push(answer);
  }
}

function isOwnHost(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}
