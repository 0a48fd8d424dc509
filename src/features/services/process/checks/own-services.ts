import { networkInterfaces } from 'node:os';
import { isSameData } from '../../../../base/same-data.ts';
import { Driver } from '../../../../driver/driver.ts';
import type { Clock } from '../../../../driver/ports.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { addressText } from '../../../../model/network/address-port.ts';
import type { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import { Checks, type ChecksEffect, type ChecksInput } from '../../core/checks.ts';
import { mayProbe } from '../../core/probe-targets.ts';
import type { CheckResult } from '../../core/watched-check.ts';
import type { Catalog } from '../../model/catalog.ts';
import type { Registration } from '../../model/registration.ts';
import { type AgentLink, mayPass } from '../agent/agent-link.ts';
import type { CatalogCopy } from '../agent/catalog-copy.ts';
import { probe } from './probe.ts';
import { checkKey, type OwnCheck, ownChecks } from './registrations.ts';

export interface OwnServicesOptions {
  readonly node: NodeId;
  readonly copy: CatalogCopy;
  readonly link: AgentLink;
  readonly clock: Clock;
  readonly journal: RareJournal;
  /** What the former process of this host knew. */
  readonly registrations: readonly Registration[];
}

const PROBES_MAX = 100;
const AGAIN_MS = 1000;

/** What the programs of this node have registered, with the clocks and probes of their checks. */
export class OwnServices {
  readonly #options: OwnServicesOptions;
  readonly #machine = new Checks();
  readonly #driver: Driver<ChecksInput, ChecksEffect>;
  readonly #probes = new BoundedWork(PROBES_MAX);
  #registrations: ReadonlyMap<string, Registration> = new Map();
  /** The registrations by the ids of their checks, which clients of Consul expect to be unique on the node. */
  #holders: ReadonlyMap<string, Registration> = new Map();
  #checks: ReadonlyMap<string, OwnCheck> = new Map();
  /** The parts of the catalog from which the present checks follow: addresses outside, and programs of this node. */
  #outside: unknown;
  #seen: unknown;
  #isReading = false;
  /** Number of changes that this process has made itself. */
  #changes = 0;

  constructor(options: OwnServicesOptions) {
    this.#options = options;
    const perform = (effect: ChecksEffect): void => void this.#perform(effect);
    this.#driver = new Driver(this.#machine, { kind: 'wake' }, perform, options.clock);
    options.copy.onChange(() => this.#look());
    this.#keep(options.registrations);
  }

  get registrations(): readonly Registration[] {
    return [...this.#registrations.values()];
  }

  registration(id: string): Registration | undefined {
    return this.#registrations.get(id);
  }

  holderOf(check: string): Registration | undefined {
    return this.#holders.get(check);
  }

  /** The state of a check as this node knows it, before the cluster does. */
  resultOf(registration: Pick<Registration, 'id'>, check: string): CheckResult | undefined {
    return this.#machine.resultOf(checkKey(registration, check));
  }

  /** A program reports its state. False: it has not registered such a check. */
  beat(check: string, result: CheckResult): boolean {
    const holder = this.holderOf(check);
    if (holder === undefined) return false;
    this.#driver.feed({ kind: 'beat', key: checkKey(holder, check), result });
    return true;
  }

  /** The agent has taken a registration, or its removal. A program that has registered is alive. */
  changed(id: string, registration: Registration | undefined): void {
    this.#changes += 1;
    const others = this.registrations.filter((other) => other.id !== id);
    this.#keep(registration === undefined ? others : [...others, registration]);
    for (const { id: check, status, output } of registration?.checks ?? []) {
      this.beat(check, { status, output });
    }
  }

  end(): void {
    this.#driver.stop();
  }

  /** Reads the registrations again when the cluster has changed one of them, or this node has joined again. */
  #look(): void {
    const { copy, node } = this.#options;
    const { instances = [], probes }: Partial<Catalog> = copy.catalog ?? {};
    const outside = [probes, instances.filter(({ source }) => source === 'address')];
    if (!isSameData(outside, this.#outside)) {
      this.#outside = outside;
      this.#keep(this.registrations);
    }
    const own = instances.filter((item) => item.node === node && item.source === 'program');
    const present = [copy.nodeOf(node), own];
    if (isSameData(present, this.#seen) || this.#isReading) return;
    this.#isReading = true;
    void this.#read().then((isRead) => {
      this.#isReading = false;
      if (isRead) this.#seen = present;
      // Meanwhile there may be other news.
      if (isRead) this.#look();
      else setTimeout(() => this.#look(), AGAIN_MS).unref();
    });
  }

  async #read(): Promise<boolean> {
    const { link, node, journal } = this.#options;
    const changes = this.#changes;
    try {
      const found = await link.registrations(node);
      // The answer may be from before that change.
      if (changes !== this.#changes) return await this.#read();
      this.#keep(found);
      return true;
    } catch (error) {
      if (!mayPass(error)) journal.warn('registrations', `registrations: ${error}`);
      this.#keep(this.registrations);
      return false;
    }
  }

  #keep(registrations: readonly Registration[]): void {
    this.#registrations = new Map(registrations.map((item) => [item.id, item]));
    this.#holders = new Map(
      registrations.flatMap((item) => item.checks.map(({ id }) => [id, item] as const)),
    );
    const { copy, node } = this.#options;
    if (copy.catalog === undefined) return;
    const checks = ownChecks(node, copy.catalog, registrations);
    this.#checks = new Map(checks.map((check) => [check.order.key, check]));
    this.#driver.feed({ kind: 'orders', orders: checks.map(({ order }) => order) });
  }

  async #perform(effect: ChecksEffect): Promise<void> {
    const { key, kind } = effect.order;
    const of = this.#checks.get(key)?.of;
    if (effect.kind === 'report') {
      const isTaken = of === undefined || (await this.#report(of, effect.result));
      this.#driver.feed({ kind: 'reported', id: effect.id, isTaken });
      return;
    }
    if (of === undefined || kind.kind === 'heartbeat') return;
    // The configuration may name any address.
    const mayReach = of.kind === 'address' ? (): boolean => true : this.#mayReach;
    const result = await this.#probes.run(() => probe(kind, mayReach));
    this.#driver.feed({ kind: 'probed', key, result });
  }

  /** False: the agent cannot take it now. */
  async #report(of: OwnCheck['of'], { status, output }: CheckResult): Promise<boolean> {
    const { copy, node, link, journal } = this.#options;
    try {
      if (of.kind === 'address') {
        const { service } = of.probe;
        const address = addressText(of.probe);
        await link.change('verdict', { node, service, address, status, output });
      } else {
        const incarnation = copy.nodeOf(node)?.incarnation ?? 0;
        const { id } = of.registration;
        const check = of.check;
        await link.change('status', { node, id, check, status, output, incarnation });
      }
      return true;
    } catch (error) {
      if (mayPass(error)) return false;
      // Such as an instance that was removed at the same time.
      journal.warn('report', `the agent refused a report: ${error}`);
      return true;
    }
  }

  readonly #mayReach = (address: string): boolean => {
    const own = Object.values(networkInterfaces()).flatMap((addresses = []) =>
      addresses.map(({ address: host, cidr }) => ({
        address: host,
        prefix: Number(cidr?.split('/')[1] ?? (host.includes(':') ? 128 : 32)),
      })),
    );
    return mayProbe(address, own, this.#options.copy.catalog?.nodes ?? []);
  };
}

/** Lets a number of pieces of work run at the same time; the others wait for their turn. */
class BoundedWork {
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free += 1;
      else next();
    }
  }
}
