import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Instant, instant } from '../base/instant.ts';
import type { HeartEffect } from '../core/membership/heart-machine.ts';
import { openedFor } from '../core/membership/heart-machine.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { ChannelToAgent, DiskMessage } from './channel-messages.ts';
import type { DiskWatch } from './disk-watch.ts';
import type { WatchdogBond } from './node-watchdog.ts';
import type { ResetRecord } from './reset-record.ts';

/** What fencing over a shared disk needs of the running heart. */
export interface DiskHeart {
  readonly leaseUntil: () => Instant;
  readonly send: (message: ChannelToAgent) => void;
}

export interface DiskLinkOptions {
  readonly directories: NodeDirectories;
  readonly resetHost: (reason: string) => void;
  readonly resets?: Pick<ResetRecord, 'diskIs'> | undefined;
}

/** Connects the heart with `DiskWatch`, which is loaded only on a node that a disk can fence, or that fences with one (D7). */
export class DiskLink implements WatchdogBond {
  readonly #options: DiskLinkOptions;
  readonly #note: string;
  #heart: DiskHeart | undefined;
  #watch: DiskWatch | undefined;
  #loading: Promise<DiskWatch> | undefined;
  #gate: HeartEffect | undefined;
  #isClosed = false;

  constructor(options: DiskLinkOptions) {
    this.#options = options;
    this.#note = join(options.directories.run, 'heart-disk.json');
  }

  /** Continues what an earlier heart on this boot has begun. Before the watchdog is armed. */
  async resume(): Promise<void> {
    if (existsSync(this.#note)) await this.#load();
  }

  attach(heart: DiskHeart): void {
    this.#heart = heart;
  }

  mayFeed(): boolean {
    return this.#watch?.mayFeed() ?? true;
  }

  mayDisarm(): boolean {
    return this.#watch?.mayDisarm() ?? true;
  }

  /** Sees each effect of the heart before it is performed. */
  observe(effect: HeartEffect): void {
    if (openedFor(effect) !== undefined) this.#gate = effect;
    this.#watch?.observe(effect);
  }

  take(message: DiskMessage): void {
    const isNeeded = message.kind === 'grant-query' || message.duty.place !== undefined;
    if (this.#watch !== undefined) this.#watch.take(message);
    else if (isNeeded || this.#loading !== undefined) {
      void this.#load().then((watch) => watch.take(message));
    }
  }

  /** `isForGood`: the incarnation is over and no heart follows by itself. */
  close(isForGood: boolean): void {
    this.#isClosed = true;
    this.#watch?.close(isForGood);
  }

  #load(): Promise<DiskWatch> {
    this.#loading ??= import('./disk-watch.ts').then(({ DiskWatch }) => {
      this.#watch = new DiskWatch({
        ...this.#options,
        note: this.#note,
        leaseUntil: () => this.#heart?.leaseUntil() ?? instant(Number.NEGATIVE_INFINITY),
        send: (message) => this.#heart?.send(message),
      });
      if (this.#isClosed) this.#watch.close(false);
      if (this.#gate !== undefined) this.#watch.observe(this.#gate);
      return this.#watch;
    });
    return this.#loading;
  }
}
