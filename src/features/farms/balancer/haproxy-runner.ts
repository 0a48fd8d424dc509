import { canonicalJson } from '../../../base/canonical-json.ts';
import { Driver } from '../../../driver/driver.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import { journal } from '../../../runtime/journal.ts';
import { AlarmClock } from '../../../runtime/time/alarm-clock.ts';
import { FarmController, type FarmEffect, type FarmInput } from '../core/farm-controller.ts';
import { fileText, readFileText, readSettings, settingsText } from '../core/haproxy-file.ts';
import { type FarmServer, wantedServers } from '../core/wanted-servers.ts';
import { type FarmConfig, type FarmPlace, farmPlace } from '../model.ts';
import { performEffect } from './balancer-effects.ts';
import { readBalancerFile, writeBalancerFile } from './balancer-file.ts';
import { filesDigest } from './file-copies.ts';
import {
  emptyText,
  type FarmNeeds,
  type Runner,
  type RunnerStatus,
  SILENT_LOOKS,
} from './runner.ts';
import { TableSharing } from './table-sharing.ts';

/** Certificates may change, and what HAProxy refused may work now. */
const FILES_EVERY_MS = 10_000;

/** HAProxy for one farm on this node: first its file, then the process that has read it. */
export class HaproxyRunner implements Runner {
  readonly #place: FarmPlace;
  readonly #sharing: TableSharing;
  readonly #clock = new AlarmClock();
  readonly #controller = new FarmController();
  readonly #driver: Driver<FarmInput, FarmEffect>;
  /** Undefined until the first one. */
  #needs: FarmNeeds | undefined;
  /** HAProxy's file as it is now; the settings without the back ends. */
  #settings: string | undefined;
  #servers: readonly FarmServer[];
  /** Settings that HAProxy does not accept, why, and when they are tried again. */
  #refused:
    | { readonly settings: string; readonly reason: string; readonly againMs: number }
    | undefined;
  #filesAt = Number.NEGATIVE_INFINITY;
  /** The paths for which `#digest` was made. */
  #files = '';
  #digest = '';
  #running: Promise<void> | undefined;
  #isChanged = false;
  #silentLooks = 0;

  constructor({ name }: Pick<FarmConfig, 'name'>) {
    this.#place = farmPlace(name);
    this.#sharing = new TableSharing(this.#place);
    const text = readBalancerFile(this.#place);
    const former = text === undefined ? undefined : readFileText(text);
    this.#settings = former?.settings;
    this.#servers = former?.servers ?? [];
    this.#driver = new Driver<FarmInput, FarmEffect>(
      this.#controller,
      { kind: 'wake' },
      (effect) => performEffect(effect, this.#place, (input) => this.#driver.feed(input)),
      this.#clock,
    );
  }

  follow(needs: FarmNeeds): Promise<void> {
    this.#needs = needs;
    this.#isChanged = true;
    this.#running ??= this.#work().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  stop(): void {
    this.#driver.stop();
  }

  status(): RunnerStatus | undefined {
    const backEnds = this.#controller.backEnds();
    // It may just be restarted, or this agent was.
    this.#silentLooks = backEnds === undefined ? this.#silentLooks + 1 : 0;
    const isSilent = this.#silentLooks >= SILENT_LOOKS;
    if (this.#needs === undefined || (backEnds === undefined && !isSilent)) return undefined;
    if (this.#needs.peers !== undefined && !this.#sharing.isPrepared) return undefined;
    const trouble = this.#trouble(this.#needs);
    const certificate = this.#needs.peers && this.#sharing.certificate;
    return {
      ...(backEnds === undefined ? {} : { backEnds }),
      ...(trouble.length === 0 ? {} : { trouble }),
      ...(certificate === undefined ? {} : { certificate }),
    };
  }

  #trouble({ farm, catalog, peers }: FarmNeeds): readonly string[] {
    const isEmpty = catalog !== undefined && wantedServers(farm, catalog).length === 0;
    return [
      ...(this.#refused === undefined
        ? []
        : [`HAProxy does not accept the new configuration: ${this.#refused.reason}`]),
      ...(this.#controller.isStuck(this.#clock.now())
        ? ['HAProxy cannot use the new configuration: see its log']
        : []),
      ...(isEmpty ? [emptyText(farm, this.#servers.length > 0)] : []),
      ...(peers === undefined ? [] : this.#sharing.trouble(farm, peers)),
    ];
  }

  async #work(): Promise<void> {
    while (this.#isChanged && this.#needs !== undefined) {
      this.#isChanged = false;
      await this.#update(this.#needs);
    }
  }

  async #update(needs: FarmNeeds): Promise<void> {
    const { farm, catalog } = needs;
    const usesCatalog = farm.to.some((target) => readAddressPort(target) === undefined);
    // An agent that has just started does not know all services yet: the last list stays.
    if (usesCatalog && catalog === undefined && this.#settings !== undefined) {
      return this.#feed(farm, this.#servers);
    }
    const wanted = wantedServers(farm, catalog);
    const servers = wanted.length > 0 ? wanted : this.#servers;
    // What leaves gets no more clients from now on; what comes is in the file first.
    const names = new Set(this.#servers.map(({ name }) => name));
    this.#feed(
      farm,
      servers.filter(({ name }) => names.has(name)),
    );
    await this.#write(await this.#freshSettings(needs), servers, farm);
    this.#feed(farm, this.#servers);
  }

  async #freshSettings(needs: FarmNeeds): Promise<string> {
    const now = performance.now();
    const files = `${needs.farm.tls?.certificate} ${needs.farm.page} ${needs.farm.check.ca}`;
    if (files !== this.#files || now - this.#filesAt >= FILES_EVERY_MS) {
      this.#files = files;
      this.#filesAt = now;
      this.#digest = await filesDigest(needs.farm);
    }
    const { farm, peers } = needs;
    const isShared = peers !== undefined && (await this.#sharing.prepare(farm, peers));
    const around = { ...needs, filesDigest: this.#digest, peers: isShared ? peers : undefined };
    return settingsText(farm, around);
  }

  async #write(fresh: string, servers: readonly FarmServer[], farm: FarmConfig): Promise<void> {
    if (fresh === this.#settings) this.#refused = undefined;
    const refused = this.#refused?.settings === fresh ? this.#refused : undefined;
    const isRefused = refused !== undefined && refused.againMs > performance.now();
    const settings = isRefused ? this.#settings : fresh;
    const isSame =
      settings === this.#settings && canonicalJson(servers) === canonicalJson(this.#servers);
    if (isSame || settings === undefined) return;
    // HAProxy has accepted these settings before, and a back end is only a checked address: a new one need not wait.
    const toCheck = settings === this.#settings ? undefined : { farm, filesDigest: this.#digest };
    const reason = await writeBalancerFile(this.#place, fileText(settings, servers), toCheck);
    if (reason === undefined) {
      if (settings === fresh) this.#refused = undefined;
      this.#settings = settings;
      this.#servers = servers;
      return;
    }
    if (this.#refused?.reason !== reason) {
      journal('error', `agent: farm ${farm.name}: HAProxy refuses its file: ${reason}`);
    }
    this.#refused = { settings: fresh, reason, againMs: performance.now() + FILES_EVERY_MS };
    // The back ends follow all the same.
    if (settings !== this.#settings) await this.#write(fresh, servers, farm);
  }

  #feed({ drainMs }: FarmConfig, servers: readonly FarmServer[]): void {
    if (this.#settings === undefined) return;
    const settings = readSettings(this.#settings);
    this.#driver.feed({ kind: 'wanted', balancer: { settings, servers, drainMs } });
  }
}
