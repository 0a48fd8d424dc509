import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { addMs, type Instant, latest } from '../base/instant.ts';
import {
  DiskGuard,
  type DiskGuardEffect,
  type DiskGuardInput,
  type DiskMemory,
} from '../core/membership/disk-guard.ts';
import type { HeartEffect } from '../core/membership/heart-machine.ts';
import { openedFor } from '../core/membership/heart-machine.ts';
import { Driver } from '../driver/driver.ts';
import type { SlotAccess, SlotAnswer } from '../model/fencing/fence-disk.ts';
import { watchdogIn, watchdogVariable, watchdogWaitMs } from '../model/fencing/watchdog.ts';
import type { NodeId } from '../model/ids.ts';
import { FenceDisks } from '../runtime/fence/fence-disks.ts';
import { loadNodeFile } from '../runtime/identity/node-file.ts';
import { journal } from '../runtime/journal.ts';
import { replaceFile } from '../runtime/replace-file.ts';
import { AlarmClock } from '../runtime/time/alarm-clock.ts';
import { bootId } from '../runtime/time/boot-id.ts';
import type { DiskMessage } from './channel-messages.ts';
import type { DiskHeart, DiskLinkOptions } from './disk-link.ts';
import { inRealTime } from './real-time.ts';

/** The note is padded to this size and overwritten in place, which needs no room. It holds three of the longest paths. */
const NOTE_BYTES = 16_384;

export interface DiskWatchOptions extends DiskLinkOptions, DiskHeart {
  /** The file for the next heart on this boot. */
  readonly note: string;
}

/** packaging/after-stop reads `isBound` and `hasResources` in its text. */
interface Note {
  readonly boot: string;
  readonly cluster: string;
  /** The setting of the watchdog, whose time is in the records on the disks. */
  readonly watchdog: string | undefined;
  readonly memory: DiskMemory;
}

/** `DiskGuard` with its real ports. It also knows which leases this heart has granted, for the two-node mode (D7). */
export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #clock = new AlarmClock();
  readonly #cluster: string;
  readonly #disks: FenceDisks;
  /** Undefined without a watchdog: such a node records nothing, so no disk can fence it. */
  readonly #guard: DiskGuard | undefined;
  readonly #driver: Driver<DiskGuardInput, DiskGuardEffect> | undefined;
  readonly #grantedUntil = new Map<NodeId, Instant>();
  /** Leases from before this instant are unknown: of an earlier heart, or of another set of voters. */
  #knownSince: Instant;
  #hasNote: boolean;
  /** What waits for room for the first note. */
  #unsaved: DiskMemory | undefined;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    const now = this.#clock.now();
    this.#knownSince = now;
    const note = loadNote(options.note);
    this.#hasNote = note !== undefined;
    this.#cluster = note?.cluster ?? loadNodeFile(options.directories).clusterId;
    this.#disks = new FenceDisks(this.#cluster, inRealTime);
    if (note?.memory.isBound === true && note.watchdog !== process.env[watchdogVariable]) {
      journal(
        'warning',
        `heart: the watchdog stays '${note.watchdog}' until holdfast is stopped and started, because a fence disk relies on it`,
      );
      process.env[watchdogVariable] = note.watchdog; // The agent inherits it.
    }
    const setting = watchdogIn(process.env);
    if (setting === undefined) return;
    if (note !== undefined) this.#noteDisk(note.memory);
    const { leaseUntil } = options;
    const { timeoutMs } = setting;
    const waitMs = watchdogWaitMs(timeoutMs, setting.resetMs);
    this.#guard = new DiskGuard({ memory: note?.memory, timeoutMs, waitMs, leaseUntil, now });
    const perform = (effect: DiskGuardEffect): void => this.#perform(effect);
    this.#driver = new Driver(this.#guard, { kind: 'wake' }, perform, this.#clock);
    this.#driver.feed({ kind: 'wake' });
  }

  mayFeed(): boolean {
    return this.#guard?.mayFeed(this.#clock.now()) ?? true;
  }

  mayDisarm(): boolean {
    return this.#guard?.mayDisarm ?? true;
  }

  observe(effect: HeartEffect): void {
    const incarnation = openedFor(effect);
    if (incarnation !== undefined) {
      this.#driver?.feed({ kind: 'gate', incarnation });
    } else if (effect.kind === 'note' && effect.note.kind === 'voters-adopted') {
      this.#knownSince = this.#clock.now();
    } else if (effect.kind === 'send' && effect.packet.kind === 'ack') {
      const { grantMs } = effect.packet;
      if (grantMs === 0) return;
      const until = addMs(this.#clock.now(), grantMs);
      this.#grantedUntil.set(effect.to, latest(until, this.#grantedUntil.get(effect.to) ?? until));
    }
  }

  take(message: DiskMessage): void {
    if (message.kind === 'disk-duty') {
      this.#driver?.feed({ kind: 'duty', duty: message.duty });
      return;
    }
    const { node, detectMaxMs } = message;
    const unknownUntil = addMs(this.#knownSince, detectMaxMs);
    const since = latest(unknownUntil, this.#grantedUntil.get(node) ?? unknownUntil);
    this.#options.send({ kind: 'no-grant', node, since, until: this.#clock.now() });
  }

  close(isForGood: boolean): void {
    this.#driver?.stop();
    this.#disks.keepOnly([]);
    if (isForGood && this.mayDisarm()) rmSync(this.#options.note, { force: true });
  }

  #perform(effect: DiskGuardEffect): void {
    if (effect.kind === 'remember') {
      this.#store(effect.memory);
      this.#noteDisk(effect.memory);
      this.#disks.keepOnly(effect.memory.watched?.place.disks ?? []);
    } else if (effect.kind === 'reset-host') {
      this.#options.resetHost(effect.reason);
    } else {
      void this.#access(effect).then((answer) => this.#driver?.feed(answer));
    }
  }

  #noteDisk({ watched, isBound }: DiskMemory): void {
    const disk = watched && { device: watched.place.device, incarnation: watched.incarnation };
    this.#options.resets?.diskIs(isBound ? disk : undefined);
  }

  /** D1: no record without a note, or the next heart would break what the record promises. */
  async #access(access: SlotAccess): Promise<SlotAnswer> {
    if (this.#unsaved !== undefined) this.#store(this.#unsaved);
    if (access.kind === 'read' || this.#hasNote) return this.#disks.access(access);
    return { kind: 'write-done', disk: access.disk, error: 'the note is not saved' };
  }

  /** Throws, which ends this heart, only if an existing note cannot be overwritten. */
  #store(memory: DiskMemory): void {
    const { note: path } = this.#options;
    const note: Note = {
      boot: bootId(),
      cluster: this.#cluster,
      watchdog: process.env[watchdogVariable],
      memory,
    };
    const json = JSON.stringify(note);
    const text = json + ' '.repeat(Math.max(0, NOTE_BYTES - Buffer.byteLength(json)));
    this.#hasNote &&= existsSync(path);
    if (this.#hasNote) return writeFileSync(path, text, { flag: 'r+' });
    try {
      replaceFile(path, text);
      this.#hasNote = true;
      this.#unsaved = undefined;
    } catch (error) {
      if (this.#unsaved === undefined) {
        const words = error instanceof Error ? error.message : String(error);
        journal(
          'warning',
          `heart: no disk can fence this node until ${path} can be written: ${words}`,
        );
      }
      this.#unsaved = memory;
    }
  }
}

function loadNote(path: string): Note | undefined {
  try {
    const note = JSON.parse(readFileSync(path, 'utf8')) as Note;
    return note.boot === bootId() ? note : undefined;
  } catch {
    return undefined; // There is none.
  }
}
