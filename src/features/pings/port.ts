import { isIP } from 'node:net';
import { hasAllLinks } from '../../daemon/has-all-links.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { instanceId } from '../../model/ids.ts';
import { plainAddress } from '../../model/network/address-identity.ts';
import { networkOf } from '../../model/network/networks.ts';
import { overlappingOwn, type Place } from '../../runtime/gate/address-forms.ts';
import { onParent, readAddressParameters } from '../../runtime/resources/address-parameters.ts';
import { checkCosts, IdleBudget } from '../health/model/idle-budget.ts';
import { ping } from './host/ping.ts';
import { type Echo, isSilence, pingProtocol } from './model.ts';
import { echoesOf, type Target, targetsIn } from './node/targets.ts';
import { Pinged } from './port/pinged.ts';

export const featurePort: FeaturePort = { open: (around) => new AddressPings(around) };

/** Pings the floating addresses of other nodes at which no service is asked. While they answer, nothing is written to the log. */
class AddressPings implements Port {
  readonly #around: PortAround;
  #index: number | undefined;
  #runs = new Map<string, { readonly target: Target; readonly pinged: Pinged }>();
  /** The addresses that have answered this agent, on any node. */
  readonly #answered = new Set<string>();
  #reported: string | undefined;
  #isAsking = false;

  constructor(around: PortAround) {
    this.#around = around;
  }

  look(): void {
    const nowMs = performance.now();
    this.#follow(nowMs);
    this.#report();
    if (!this.#isAsking && this.#runs.size > 0) void this.#askDue(nowMs);
  }

  #follow(nowMs: number): void {
    const state = this.#around.state();
    if (state.index === this.#index) return;
    this.#index = state.index;
    const own = targetsIn(state).filter(({ observers }) => observers.includes(this.#around.self));
    const pingedOf = (key: string): Pinged => this.#runs.get(key)?.pinged ?? new Pinged(nowMs);
    this.#runs = new Map(
      own.map((target) => [target.key, { target, pinged: pingedOf(target.key) }]),
    );
  }

  async #askDue(nowMs: number): Promise<void> {
    this.#isAsking = true;
    const budget = new IdleBudget<Pinged>('pings');
    for (const { target, pinged } of this.#runs.values()) {
      if (pinged.idleMs !== undefined && !echoesOf(target, this.#around.state()).some(isSilence))
        budget.add(pinged, { everyMs: pinged.idleMs, cost: checkCosts.program });
    }
    const due = [...this.#runs.values()].filter(
      ({ pinged }) => budget.allows(pinged, pinged.askedMs, nowMs) && pinged.begins(nowMs),
    );
    await Promise.all(
      due.map(async ({ target, pinged }) =>
        pinged.heard(await this.#ask(target).catch((): Echo => 'unknown')),
      ),
    );
    this.#isAsking = false;
  }

  /** A lost ping counts if the address has answered before, or if its node answers at its own address in that network. */
  async #ask(target: Target): Promise<Echo> {
    const place = await this.#placeOf(target);
    if (place === undefined) return 'unknown';
    const name = `${target.resource} ${target.address}`;
    const echo = await ping(place.address, place.device);
    if (echo === 'answers') this.#answered.add(name);
    if (!isSilence(echo)) return echo;
    if (!(await hasAllLinks(this.#around, target.holder))) return 'unknown';
    if (echo === 'no-neighbour' || this.#answered.has(name)) return echo;
    const network = networkOf(place.address, place.prefix);
    const state = this.#around.state();
    const links =
      state.config?.nodes[target.holder]?.links ?? state.member(target.holder)?.addresses ?? [];
    const own = links
      .map(({ host }) => host)
      .find((it) => isIP(it) === isIP(place.address) && networkOf(it, place.prefix) === network);
    return own !== undefined && (await ping(own, place.device)) === 'answers' ? echo : 'unknown';
  }

  /** Undefined: this host has no address of its own in that network, so it cannot ask. */
  async #placeOf({ resource, address }: Target): Promise<Place | undefined> {
    const { state, self, resources } = this.#around;
    const devices = await resources.devices();
    const { parameters = {} } = state().present(instanceId(resource), self) ?? {};
    const read = readAddressParameters(instanceId(resource), parameters, devices);
    const all = 'held' in read ? read.held.map(onParent) : [];
    return all.find(
      (it) => it.address === plainAddress(address) && overlappingOwn(it, devices).length > 0,
    );
  }

  #report(): void {
    const state = this.#around.state();
    const reports = [...this.#runs].flatMap(
      ([
        key,
        {
          target,
          pinged: { echo },
        },
      ]) =>
        echo !== undefined && [echo, ...echoesOf(target, state)].some(isSilence)
          ? { key, echo }
          : [],
    );
    const text = JSON.stringify(reports);
    if (text === this.#reported) return;
    this.#reported = text;
    this.#around.feed(pingProtocol.answer({ reports }));
  }
}
