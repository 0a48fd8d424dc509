import { statfs } from 'node:fs/promises';
import { hostname } from 'node:os';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { LinkId } from '../../../model/ids.ts';
import { journal } from '../../../runtime/journal.ts';
import type { Look, Step, Survey } from '../model/protocol.ts';
import { volumeDirectory } from '../model/storage.ts';
import { type Layout, layoutOf, minorOf } from '../model/volume.ts';
import { Background } from './background.ts';
import { copyAhead, mountDirectories } from './directories.ts';
import { drbdConfig, noPeers, type Peers } from './drbd-config.ts';
import { deviceIn, deviceSizeMb, readDevices } from './drbd-state.ts';
import { measure } from './host-facts.ts';
import { mountsOf } from './mounts.ts';
import {
  foundVolumes,
  makeDirectories,
  readNote,
  startedPaths,
  writeNote,
  writeRunFile,
} from './volume-files.ts';
import { runDirectory, runScript, scriptFor } from './volume-script.ts';

export interface Surroundings {
  /** Throws if the cluster does not know them yet. */
  peers(route: LinkId | undefined): Promise<Peers>;
  /** Something has ended in the background. */
  changed(): void;
}

const stuckText = 'DRBD has lost a request, and only a reset of that host ends it';
/** The metadata of DRBD needs less than this share of the storage. */
const METADATA_SHARE = 0.01;

/** Carries out the steps of the keeper of one volume, and the start of that volume. */
export class VolumeHost {
  readonly #around: Surroundings;
  readonly #background: Background;
  #script: string | undefined;
  #memory: Pick<Look, 'isFlushed' | 'isAhead'> = {};
  #survey: Survey | undefined;
  #copied: readonly string[] | undefined;
  #failedPaths: readonly string[] | undefined;
  /** The size to which the file system has been grown since its mount. */
  #grownMb = 0;
  #error: string | undefined;
  isStuck = false;
  /** A step is under way, such as a promotion that lasts only for a moment. */
  isBusy = false;

  constructor(around: Surroundings) {
    this.#around = around;
    this.#background = new Background(around.changed);
  }

  /** Never rejects. */
  async take(layout: Layout, step: Step): Promise<Look> {
    this.isBusy = step.kind !== 'look';
    try {
      if (step.kind !== 'survey') await this.#prepare(layout);
      await this.#perform(layout, step);
      if (step.kind !== 'look') this.#error = undefined;
    } catch (error) {
      const text = `${step.kind} has failed: ${(error as Error).message}`;
      if (text !== this.#error) journal('warning', `agent: ${layout.name}: ${text}`);
      this.#error = text;
    }
    this.isBusy = false;
    return await this.#look(layout).catch((error: Error) => ({
      hasStorage: true,
      trouble: error.message,
    }));
  }

  async start(
    layout: Layout,
    ordered: readonly string[],
    hasPlainData: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    await this.interrupt();
    [this.#grownMb, this.#failedPaths] = [0, undefined];
    try {
      await this.#prepare(layout);
      await mountDirectories(layout, ordered, hasPlainData, signal);
    } catch (error) {
      this.#failedPaths = ordered;
      this.#background.failed(error as Error);
      throw error;
    } finally {
      this.#around.changed();
    }
  }

  /** Returns when no copy is under way any more. */
  async interrupt(): Promise<void> {
    await this.#background.interrupt();
    this.#copied = undefined;
  }

  async #prepare(layout: Layout): Promise<void> {
    const script = scriptFor(layout);
    if (script !== this.#script) {
      makeDirectories();
      writeRunFile(layout.id, 'sh', script);
      this.#script = script;
    }
    const note = readNote(layout.id);
    // A full disk must not keep a frozen volume from its next step.
    if (note !== undefined && canonicalJson(layoutOf(note)) !== canonicalJson(layout))
      await writeNote({ ...note, ...layout }).catch(() => {});
  }

  async #perform(layout: Layout, step: Step): Promise<unknown> {
    const { id, sizeMb } = layout;
    const run = (...words: readonly unknown[]): Promise<string> => runScript(id, words);
    switch (step.kind) {
      case 'look':
        return;
      case 'survey':
        this.#survey = { ...this.#survey, found: foundVolumes() };
        if (step.paths.length === 0) return;
        return this.#background.begin(async (signal) => {
          this.#survey = { found: [], ...(await measure(step.paths, layout.storage, signal)) };
        });
      case 'create':
        this.#configure(layout, noPeers);
        await run('create');
        return await writeNote({ format: 1, ...layout, storageMb: sizeMb });
      case 'attach':
        this.#memory = {};
        this.#configure(layout, noPeers);
        return await run('attach');
      case 'disconnect':
        await run('seal');
        this.#memory = {
          ...this.#memory,
          isFlushed: !deviceIn(readDevices(), minorOf(layout))?.isPrimary,
        };
        return;
      case 'connect':
        this.#configure(layout, await this.#around.peers(step.route));
        this.#memory = {};
        return await run('connect', step.outdates, step.discards);
      case 'thaw':
        await run('thaw');
        this.#memory = { isAhead: true };
        return;
      case 'promote':
        await run('promote', step.isAlone, step.isForced, step.stays);
        this.#memory = { isAhead: step.isAlone };
        return;
      case 'copy':
        return this.#background.begin(async (signal) => {
          this.#failedPaths = undefined;
          await copyAhead(layout, step.paths, signal);
          this.#copied = step.paths;
        });
      case 'grow':
        return this.#background.begin(() => this.#grow(layout));
      case 'invalidate':
      case 'demote':
      case 'cut-off':
      case 'leave':
      case 'retire':
        return await run(step.kind.replace('-', '_'));
    }
  }

  #configure(layout: Layout, peers: Peers): void {
    const run = `${runDirectory}/${layout.id}`;
    writeRunFile(layout.id, 'conf', drbdConfig(layout, run, hostname(), peers));
  }

  /** The device grows when both hosts have grown their storage, and the file system follows it. */
  async #grow(layout: Layout): Promise<void> {
    const { id, sizeMb } = layout;
    const note = readNote(id);
    if (note !== undefined && note.storageMb < sizeMb) {
      await runScript(id, ['grow_storage']);
      await writeNote({ ...note, storageMb: sizeMb });
    }
    const isReady = (deviceSizeMb(minorOf(layout)) ?? 0) + 1 >= sizeMb * (1 - METADATA_SHARE);
    if (!isReady || startedPaths(id) === undefined) return;
    await runScript(id, ['grow_files']);
    this.#grownMb = sizeMb;
  }

  async #look(layout: Layout): Promise<Look> {
    const { id, sizeMb } = layout;
    const minor = minorOf(layout);
    const note = readNote(id);
    const paths = startedPaths(id);
    const space = paths && (await statfs(`${volumeDirectory}/${id}`));
    const device = deviceIn(readDevices(), minor);
    if (device?.link === 'connected' && device.disk === 'current') this.#error = undefined;
    const failed = this.#failedPaths && { paths: this.#failedPaths, isDone: false };
    return {
      ...this.#memory,
      hasStorage: note !== undefined,
      device,
      isMounted: mountsOf(minor).length > 0,
      sizeMb: deviceSizeMb(minor),
      isSmall:
        (note?.storageMb ?? sizeMb) < sizeMb || (paths !== undefined && this.#grownMb < sizeMb),
      usedPercent: space && Math.round(100 * (1 - space.bavail / space.blocks)),
      survey: this.#survey,
      copied: this.#copied,
      started: failed ?? (paths && { paths, isDone: true }),
      trouble: (this.isStuck ? stuckText : this.#error) ?? this.#background.trouble,
    };
  }
}
