import { isIPv4 } from 'node:net';
import { instanceId } from '../../../model/ids.ts';
import {
  addressIdentity,
  isLinkLocal,
  placeOfIdentity,
} from '../../../model/network/address-identity.ts';
import { endsOf } from '../../../model/network/client-connections.ts';
import { networkOf } from '../../../model/network/networks.ts';
import { overlappingOwn } from '../../../runtime/gate/address-forms.ts';
import { type Device, findDevice, isFloating } from '../../../runtime/gate/devices.ts';
import { journal } from '../../../runtime/journal.ts';
import type { Link } from '../../../runtime/kernel/device-messages.ts';
import { Network } from '../../../runtime/kernel/network.ts';
import { PacketSocket } from '../../../runtime/kernel/packet-socket.ts';
import { onParent, readAddressParameters } from '../../../runtime/resources/address-parameters.ts';
import { type Route, type RouteChange, routeText } from '../../../runtime/routes/route.ts';
import { WorkQueue } from '../../../runtime/work-queue.ts';
import type { Duty, DutyChanges, HostAnswer } from '../model/protocol.ts';
import { drainRoutes } from './drain-routes.ts';
import { type Counted, DutyCounts } from './duty-counts.ts';
import { DutyRules } from './duty-rules.ts';
import { type Place, setFor, silence, type Table, tableName, tablesOf } from './duty-tables.ts';
import { type Leftovers, lastingTable } from './leftovers.ts';
import { openConnections, resetConnections } from './open-connections.ts';
import { WayCheck } from './way-check.ts';
import { awaitProbe, sendProbe } from './way-probe.ts';

export interface HandoverHostOptions {
  readonly runDirectory: string;
  readonly leftovers: Leftovers;
  readonly answer: (answer: HostAnswer) => void;
}

interface Active {
  readonly duty: Duty;
  readonly place: Place;
  readonly frames?: Frames;
  readonly way?: WayCheck;
  /** The rules do not know all connections of this node yet, so they pass nothing on. */
  readonly isLearning?: boolean;
}

/** The packet socket of a duty, and the index of its device. */
interface Frames {
  readonly socket: PacketSocket;
  readonly index: number;
}

/** A probe may be lost, so it is sent at these times. */
const probesMs = [0, 150, 400];
/** Number of connections in one command for nft. It fits the usual buffer of a socket, which a user namespace cannot enlarge. */
const ELEMENTS_MAX = 2000;

/**
 * Makes the kernel do the present duties. A local route never exists without the rule that keeps its address out of
 * ARP. After any failure all duties end.
 */
export class HandoverHost {
  readonly #options: HandoverHostOptions;
  readonly #counts: DutyCounts;
  readonly #active = new Map<number, Active>();
  readonly #resets = new Set<number>();
  readonly #duties = new Map<number, Duty>();
  #isExpecting = false;
  readonly #network = new Network();
  #rules: DutyRules | undefined;
  readonly #queue = new WorkQueue();
  readonly #changeSoon = this.#queue.shared(() => this.#reported(this.#change()));

  constructor(options: HandoverHostOptions) {
    this.#options = options;
    this.#counts = new DutyCounts(options.answer);
  }

  /** Settles when the kernel has these changes. All that arrive during one transaction share the next one. */
  follow({ duties, ended, resets, isExpecting = false }: DutyChanges): Promise<void> {
    for (const duty of duties) this.#duties.set(duty.id, duty);
    for (const id of ended) this.#duties.delete(id);
    for (const id of resets) this.#resets.add(id);
    this.#isExpecting = isExpecting;
    return this.#changeSoon();
  }

  endAll(): Promise<void> {
    return this.follow({ duties: [], ended: [...this.#duties.keys()], resets: [] });
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    return this.#queue.run(() => this.#reported(work()));
  }

  #reported(work: Promise<void>): Promise<void> {
    return work.catch(({ message }: Error) => this.#fail(message));
  }

  async #change(): Promise<void> {
    const duties = [...this.#duties.values()];
    if (duties.length === 0 && !this.#isExpecting && this.#rules === undefined) return;
    const rules = this.#started();
    const gone = [...this.#active.values()].filter(({ duty }) => !this.#duties.has(duty.id));
    await this.#end(gone);
    const added = duties.filter(({ id }) => !this.#active.has(id));
    const devices = added.length === 0 ? [] : await this.#network.devices();
    for (const duty of duties) {
      const isLearning = duty.kind === 'pass' && duty.hasOwn;
      const known = this.#active.get(duty.id) ?? { place: placeOf(duty, devices), isLearning };
      this.#active.set(duty.id, { ...known, duty });
    }
    if (added.some(({ kind }) => kind === 'keep')) this.#options.leftovers.note();
    await rules.set(this.#tables());
    const begun = added.flatMap(({ id }) => this.#active.get(id) ?? []);
    await this.#begin(begun, rules, devices);
    for (const { duty, place } of begun)
      this.#options.answer({ kind: 'ready', id: duty.id, mac: place.mac });
    this.#counts.follow([...this.#active.values()].flatMap(countedOf));
    if (this.#active.size === 0 && !this.#isExpecting) await this.#close();
  }

  #started(): DutyRules {
    if (this.#rules !== undefined) return this.#rules;
    const rules: DutyRules = new DutyRules(
      this.#options.runDirectory,
      (reason) =>
        void this.#inTurn(async () => {
          if (this.#rules === rules) throw new Error(reason);
        }),
    );
    this.#rules = rules;
    return rules;
  }

  #tables(): readonly Table[] {
    const active = [...this.#active.values()];
    const kept = active.filter(isKeep).map(({ place }) => place);
    return [
      ...(kept.length === 0 ? [] : [{ name: lastingTable, chains: [silence(kept)] }]),
      ...active.flatMap(({ duty, place, isLearning }) =>
        tablesOf(isLearning && duty.kind === 'pass' ? { ...duty, formers: [] } : duty, place),
      ),
    ];
  }

  async #begin(begun: readonly Active[], rules: DutyRules, links: readonly Link[]): Promise<void> {
    const [error] = (await this.#network.change(routeChanges('replace', routesOf(begun)))).values();
    if (error !== undefined) throw new Error(`the kernel refuses a route: ${error}`);
    const learning = begun.filter(({ isLearning }) => isLearning);
    if (learning.length > 0) await this.#rememberOwn(learning, rules);
    for (const { duty } of begun) this.#openFrames(duty, links);
  }

  /** A host that allows no packet socket still hands over, without the probe. */
  #openFrames(duty: Duty, links: readonly Link[]): void {
    const item = this.#active.get(duty.id);
    const index = links.find(({ name }) => name === item?.place.device)?.index;
    if (item === undefined || index === undefined || duty.kind === 'close' || duty.kind === 'await')
      return;
    const { place } = item;
    try {
      const frames = { socket: new PacketSocket(), index };
      this.#active.set(duty.id, { ...item, frames });
      if (duty.kind === 'pass') {
        for (const ms of probesMs) setTimeout(() => this.#probe(duty.id), ms).unref();
        return;
      }
      // The network card must accept the frames for a virtual MAC after its device is gone.
      if (place.virtualMac !== undefined) frames.socket.accept(index, place.virtualMac);
      if (!duty.isProbed) return;
      const way = new WayCheck();
      awaitProbe(frames.socket, index, place, () => {
        way.hasProbe = true;
      });
      this.#active.set(duty.id, { ...item, frames, way });
    } catch (error) {
      const { message } = error as Error;
      journal(
        'warning',
        `agent: the way of the connections of ${duty.resource} is not checked: ${message}`,
      );
    }
  }

  #probe(id: number): void {
    const { duty, place, frames } = this.#active.get(id) ?? {};
    const [former] = duty?.kind === 'pass' ? duty.formers : [];
    try {
      if (frames && place && former) sendProbe(frames.socket, frames.index, former, place);
    } catch {
      // The previous owner reports that no probe has arrived.
    }
  }

  /** If that takes too long, the addresses arrive without a handover, and the connections of this node must still stay here. */
  async #rememberOwn(items: readonly Active[], rules: DutyRules): Promise<void> {
    const addresses = items.flatMap(({ place }) => place.addresses);
    const found = await openConnections(addresses);
    if (found === undefined) throw new Error('the kernel does not list the connections');
    for (const item of items) {
      for (const identity of item.place.addresses) {
        const { address } = placeOfIdentity(identity);
        const elements = [...(found.get(identity) ?? [])]
          .map(endsOf)
          .map(({ peer, peerPort, port }) => [peer, peerPort, address, port].join(' . '));
        const set = `netdev ${tableName(item.duty.id)} ${setFor(address)}`;
        while (elements.length > 0)
          await rules.run([
            `add element ${set} { ${elements.splice(0, ELEMENTS_MAX).join(', ')} }`,
          ]);
      }
      this.#active.set(item.duty.id, { ...item, isLearning: false });
    }
    await rules.set(this.#tables());
  }

  /** A reset needs the route. */
  async #end(gone: readonly Active[]): Promise<void> {
    const kept = gone.filter(isKeep);
    const cut = kept.filter(({ duty }) => this.#resets.has(duty.id));
    if (cut.length > 0) await resetConnections(cut.flatMap(({ place }) => place.addresses));
    // Addresses of one network share the route back to their clients.
    const staying = routesOf([...this.#active.values()].filter((it) => !gone.includes(it)));
    const needed = new Set(staying.map(routeText));
    const unneeded = routesOf(gone).filter((route) => !needed.has(routeText(route)));
    if (unneeded.length > 0) await this.#network.change(routeChanges('del', unneeded));
    for (const { duty, frames } of gone) {
      frames?.socket.close();
      this.#active.delete(duty.id);
      this.#resets.delete(duty.id);
    }
  }

  async #fail(reason: string): Promise<void> {
    const duties = [...this.#duties.values()];
    this.#duties.clear();
    this.#isExpecting = false;
    const names = [...new Set(duties.map(({ resource }) => resource))].join(', ');
    if (names !== '') journal('warning', `agent: ${names} moves without a handover: ${reason}`);
    for (const { id } of duties)
      this.#options.answer({ kind: 'failed', id, reason: reason.slice(0, 200) });
    for (const { frames } of this.#active.values()) frames?.socket.close();
    this.#active.clear();
    this.#counts.follow([]);
    await this.#close();
  }

  async #close(): Promise<void> {
    const { leftovers } = this.#options;
    const rules = this.#rules;
    this.#rules = undefined;
    this.#resets.clear();
    if (leftovers.mayExist) await leftovers.remove();
    rules?.close();
    await this.#network.close();
  }
}

function isKeep({ duty }: Active): boolean {
  return duty.kind === 'keep';
}

function countedOf({ duty, place: { addresses }, way }: Active): readonly Counted[] {
  return duty.kind === 'keep' || duty.kind === 'close' ? [{ duty, addresses, way }] : [];
}

function routesOf(items: readonly Active[]): readonly Route[] {
  return items.filter(isKeep).flatMap(({ place }) => drainRoutes(place));
}

function routeChanges(verb: RouteChange['verb'], routes: readonly Route[]): readonly RouteChange[] {
  return routes.map((route) => ({ kind: 'route', verb, route }));
}

/** Throws if the addresses are not on one Ethernet device. */
function placeOf({ resource, parameters }: Duty, devices: readonly Device[]): Place {
  const read = readAddressParameters(instanceId(resource), parameters, devices);
  if ('reason' in read) throw new Error(read.reason);
  const [name = '', other] = new Set(read.held.map((it) => onParent(it).device));
  if (other !== undefined) throw new Error(`its addresses are on ${name} and on ${other}`);
  const { mac = '', addresses = [] } = findDevice(name, devices) ?? {};
  if (!/^(?:[\da-f]{2}:){5}[\da-f]{2}$/.test(mac)) throw new Error(`${name} is no Ethernet device`);
  const foreign = read.held.map(onParent).filter((it) => {
    const hasNetwork = it.prefix < (isIPv4(it.address) ? 32 : 128) && !isLinkLocal(it.address);
    return hasNetwork && overlappingOwn(it, devices).every(({ prefix }) => prefix > it.prefix);
  });
  return {
    addresses: read.held.map(addressIdentity),
    networks: [...new Set(foreign.map(({ address, prefix }) => networkOf(address, prefix)))],
    device: name,
    mac,
    virtualMac: read.held[0]?.virtualMac?.mac,
    ownAddress: addresses.find((it) => isIPv4(it.address) && !isFloating(it))?.address,
  };
}
