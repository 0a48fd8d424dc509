import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Driver } from '../../../../src/driver/driver.ts';
import { performEffect } from '../../../../src/features/farms/balancer/balancer-effects.ts';
import { writeBalancerFile } from '../../../../src/features/farms/balancer/balancer-file.ts';
import { askBalancer } from '../../../../src/features/farms/balancer/balancer-socket.ts';
import { filesDigest } from '../../../../src/features/farms/balancer/file-copies.ts';
import { readView, viewCommands } from '../../../../src/features/farms/core/balancer-view.ts';
import {
  FarmController,
  type FarmEffect,
  type FarmInput,
} from '../../../../src/features/farms/core/farm-controller.ts';
import {
  fileText,
  readSettings,
  settingsText,
} from '../../../../src/features/farms/core/haproxy-file.ts';
import type { FarmServer } from '../../../../src/features/farms/core/wanted-servers.ts';
import {
  type FarmConfig,
  type FarmPlace,
  farmPlace,
} from '../../../../src/features/farms/model.ts';
import { AlarmClock } from '../../../../src/runtime/time/alarm-clock.ts';
import { removeScratch } from '../../../remove-scratch.ts';

/** The controller with the HAProxy of this machine. Its file has nothing that needs root. */
export class RealBalancer {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'farm-'));
  readonly place: FarmPlace = JSON.parse(this.#moved(JSON.stringify(farmPlace('shop'))));
  readonly controller: FarmController = new FarmController();
  readonly #driver: Driver<FarmInput, FarmEffect> = new Driver<FarmInput, FarmEffect>(
    this.controller,
    { kind: 'wake' },
    (effect) => performEffect(effect, this.place, (input) => this.#driver.feed(input)),
    new AlarmClock(),
  );
  #process: ChildProcess | undefined;
  #settings = '';
  #servers: readonly FarmServer[] = [];

  #moved(text: string): string {
    return text.replaceAll(/\/(?:run|var\/lib)\/holdfast\/farms\/shop/g, this.directory);
  }

  /** Returns the reason if HAProxy does not accept the settings. */
  async want(farm: FarmConfig, servers: readonly FarmServer[]): Promise<string | undefined> {
    const around = { cluster: 'demo', clusterId: '5c0f', filesDigest: await filesDigest(farm) };
    const settings = this.#moved(settingsText(farm, around))
      .replaceAll(/^ {4}(?:user|group|chroot) .*\n/gm, '')
      .replaceAll(' transparent', '');
    const toCheck = settings === this.#settings ? undefined : { ...around, farm };
    const reason = await writeBalancerFile(this.place, fileText(settings, servers), toCheck);
    if (reason !== undefined) return reason;
    this.#settings = settings;
    this.#servers = servers;
    const balancer = { settings: readSettings(settings), servers, drainMs: 500 };
    this.#driver.feed({ kind: 'wanted', balancer });
    return undefined;
  }

  start(): void {
    const options = ['-W', '-db', '-S', this.place.main, '-f', this.place.file];
    this.#process = spawn('haproxy', options, { stdio: 'ignore' });
  }

  async kill(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGTERM');
    await ended;
  }

  /** The settings and back ends that HAProxy must have. */
  get wanted(): readonly string[] {
    const { version, sections } = readSettings(this.#settings);
    const servers = this.#servers.map(({ name, share }) => `${name} ${share}`).toSorted();
    return [version, ...sections.map(({ name }) => `${name}: ${servers.join()}`)];
  }

  /** Those that it has. */
  async present(): Promise<readonly string[]> {
    const answer = await askBalancer(this.place.admin, viewCommands);
    const view = answer === undefined ? undefined : readView(answer);
    if (view === undefined) return ['no answer'];
    const sections = [...view.sections].map(([name, servers]) => {
      const texts = [...servers.values()].map(
        (item) => `${item.name} ${item.share}${item.isOut ? ' out' : ''}`,
      );
      return `${name}: ${texts.toSorted().join()}`;
    });
    return [view.settings, ...sections];
  }

  async end(): Promise<void> {
    this.#driver.stop();
    await this.kill();
    removeScratch(this.directory);
  }
}
