import type { Look, Step, Survey } from '../../../src/features/volumes/model/protocol.ts';
import { type Layout, layoutOf, otherOf } from '../../../src/features/volumes/model/volume.ts';
import { Backing, type Block, directoriesIn, recordsIn } from './backing.ts';
import type { Copy, Script } from './copy.ts';
import { Drbd } from './drbd.ts';
import type { VolumePort } from './volume-port.ts';

const RETRY_MS = 30_000;

/** As `VolumeHost` with its scripts: one run of an agent carries out the steps for one volume. */
export class Steps {
  readonly #port: VolumePort;
  readonly #copy: Copy;
  readonly #changed: () => void;
  #memory: Pick<Look, 'isFlushed' | 'isAhead'> = {};
  #survey: Survey | undefined;
  #copied: readonly string[] | undefined;
  #failedPaths: readonly string[] | undefined;
  #grownMb = 0;
  #error: string | undefined;
  #work: object | undefined;
  #trouble: string | undefined;
  #retryAtMs = 0;

  constructor(port: VolumePort, copy: Copy, changed: () => void) {
    [this.#port, this.#copy, this.#changed] = [port, copy, changed];
  }

  *take(layout: Layout, step: Step): Script {
    try {
      if (step.kind !== 'survey' && this.#copy.note !== undefined)
        this.#copy.note = { storageMb: this.#copy.note.storageMb, ...layout };
      yield* this.#perform(layout, step);
      if (step.kind !== 'look') this.#error = undefined;
    } catch (error) {
      this.#error = `${step.kind} has failed: ${(error as Error).message}`;
      this.#port.tell(this.#error);
    }
  }

  look({ sizeMb }: Layout): Look {
    const { note, started: paths, mount, deviceMb } = this.#copy;
    const device = this.#copy.device?.view;
    if (device?.link === 'connected' && device.disk === 'current') this.#error = undefined;
    const failed = this.#failedPaths && { paths: this.#failedPaths, isDone: false };
    return {
      ...this.#memory,
      hasStorage: note !== undefined,
      device,
      isMounted: !!mount,
      sizeMb: device && deviceMb,
      isSmall:
        (note?.storageMb ?? sizeMb) < sizeMb || (paths !== undefined && this.#grownMb < sizeMb),
      usedPercent: paths && Math.round((100 * this.#copy.usedMb) / deviceMb),
      survey: this.#survey,
      copied: this.#copied,
      started: failed ?? (paths && { paths, isDone: true }),
      trouble: this.#error ?? this.#trouble,
    };
  }

  *start(layout: Layout, ordered: readonly string[], hasPlainData: boolean): Script {
    this.interrupt();
    [this.#grownMb, this.#failedPaths] = [0, undefined];
    try {
      yield* this.#mount(layout.paths.length + ordered.length === 0);
      yield* this.#arrange(ordered, hasPlainData);
    } catch (error) {
      this.#failedPaths = ordered;
      this.#failed(error);
      throw error;
    } finally {
      this.#changed();
    }
  }

  interrupt(): void {
    [this.#work, this.#trouble, this.#copied] = [undefined, undefined, undefined];
  }

  /** An unmount writes, so it waits for a frozen device. */
  *unmount(): Script {
    const copy = this.#copy;
    copy.started = undefined;
    if (copy.mount !== undefined) this.#port.killUsers(copy);
    yield* copy.write(this.#block({ kind: 'journal' }));
    while (copy.mount !== undefined && copy.device?.isIdle === false) yield;
    if (copy.mount !== undefined) this.#port.killUsers(copy);
    copy.mount = undefined;
    yield;
    yield* this.#demote();
  }

  *#perform(layout: Layout, step: Step): Script {
    const copy = this.#copy;
    const port = this.#port;
    if (step.kind === 'look') return;
    yield* port.pause(10, 80);
    switch (step.kind) {
      case 'survey':
        this.#survey = {
          ...this.#survey,
          found: port.notes.map((it) => ({
            ...layoutOf(it),
            ...(port.copies.get(it.id)?.started && { isMounted: true }),
          })),
        };
        return step.paths.length > 0 ? this.#begin(this.#measure()) : undefined;
      case 'create':
        if (copy.backing?.isBroken) throw new Error('input/output error');
        copy.backing = Object.assign(new Backing(), { hasFailed: copy.backing?.hasFailed });
        yield;
        copy.note = { ...layout, storageMb: layout.sizeMb };
        return;
      case 'attach':
        return this.#attach();
      case 'invalidate':
        if (this.#device.view.link !== 'none') throw new Error('DRBD is connecting');
        if (this.#device.disk === 'none') throw new Error('it has no disk');
        [this.#device.disk, this.#device.backing.needsFullSync] = ['partial', true];
        return;
      case 'disconnect':
        return yield* this.#seal();
      case 'connect':
        return yield* this.#connect(layout, step);
      case 'thaw':
        if (this.#device.view.link !== 'none') throw new Error('DRBD is connecting');
        if (this.#device.isFrozen) this.#device.thaw();
        this.#memory = { isAhead: true };
        return;
      case 'promote':
        this.#device.promote(step.isAlone, step.isForced);
        yield;
        if (!step.stays) yield* this.#demote();
        this.#memory = { isAhead: step.isAlone };
        return;
      case 'copy':
        return this.#begin(this.#copyAhead(step.paths));
      case 'grow':
        return this.#begin(this.#grow(layout));
      case 'demote':
        return yield* this.#demote();
      case 'cut-off':
        return yield* this.#cutOff();
      case 'leave':
        if (copy.device?.isPrimary) yield* this.#cutOff();
        return yield* this.#down();
      case 'retire':
        yield* this.#down();
        copy.note = undefined;
    }
  }

  get #device(): Drbd {
    if (this.#copy.device === undefined) throw new Error('there is no such device');
    return this.#copy.device;
  }

  #attach(): void {
    const copy = this.#copy;
    this.#memory = {};
    if (copy.backing?.isBroken !== false) throw new Error('input/output error');
    copy.device = new Drbd(copy.backing, this.#port.prng);
    copy.deviceMb ||= copy.note?.storageMb ?? 0;
    copy.backing.needsFullSync ||= copy.device.disk === 'partial';
  }

  *#seal(): Script {
    if (!(this.#device.isPrimary && this.#device.sayGoodbye())) this.#device.disconnect();
    yield;
    if (!this.#device.isPrimary) this.flush(this.#device.backing);
    this.#memory = { ...this.#memory, isFlushed: !this.#device.isPrimary };
  }

  /** A method, so that a deliberate bug can leave it out. */
  flush(backing: Backing): void {
    if (backing.isBroken) throw new Error('input/output error');
    backing.flush();
  }

  *#connect(layout: Layout, step: Extract<Step, { readonly kind: 'connect' }>): Script {
    const port = this.#port;
    const peer = port.otherOf(otherOf(port.volume(layout.id) ?? layout, port.id));
    if (peer === undefined) throw new Error('the two nodes have no path in common');
    const route = port.numberOf(step.route);
    this.#memory = {};
    if (step.outdates && this.#device.isPrimary) throw new Error('a primary cannot be outdated');
    if (step.outdates && this.#device.isGood) this.#device.disk = 'outdated';
    yield;
    this.#device.connect({
      route,
      discards: step.discards,
      device: () => peer.copies.get(layout.id)?.device,
      isReached: () => port.reaches(peer, route),
    });
  }

  *#demote(): Script {
    const { device } = this.#copy;
    while (device?.isPrimary && !device.isIdle) yield;
    if (this.#copy.mount !== undefined) {
      this.#port.killUsers(this.#copy);
      throw new Error('the device is held open');
    }
    if (device !== undefined) device.isPrimary = false;
  }

  *#cutOff(): Script {
    if (this.#copy.mount !== undefined) this.#port.tell('a mounted volume loses its disk');
    this.#port.killUsers(this.#copy);
    yield;
    this.#device.disconnect();
    yield;
    this.#device.detach();
    yield;
    this.#device.thaw();
  }

  *#down(): Script {
    const copy = this.#copy;
    yield* this.unmount();
    copy.device?.sayGoodbye();
    if (copy.device?.disk !== 'none') copy.backing?.flush();
    copy.device?.end();
    copy.device = undefined;
  }

  *#mount(isNew: boolean): Script {
    const copy = this.#copy;
    yield* this.#port.pause(50, 300);
    if (!this.#device.isPrimary) throw new Error('wrong medium type');
    const isFormatted = [...this.#blocks].some(({ kind }) => kind === 'format');
    if (!isFormatted && !isNew) throw new Error('it has no file system');
    copy.mount ??= { paths: new Map(), isBroken: false };
    yield* this.#write({ kind: isFormatted ? 'journal' : 'format' });
  }

  /** As `mountDirectories`. */
  *#arrange(ordered: readonly string[], hasPlainData: boolean): Script {
    const copy = this.#copy;
    const port = this.#port;
    const present = directoriesIn(this.#blocks);
    const entering = ordered.filter((path) => !present.has(path));
    const departing = hasPlainData ? [...present].filter(([path]) => !ordered.includes(path)) : [];
    if (!hasPlainData && entering.length > 0)
      throw new Error(`the volume does not contain ${entering[0]}`);
    if (entering.length + departing.length > 0) yield* this.#rsync(500);
    for (const path of entering) {
      yield* this.#write({ kind: 'enter', path, records: [...port.plain(path)] });
      port.directories.set(path, new Set());
    }
    for (const [path, directory] of departing) {
      port.directories.set(path, recordsIn(this.#blocks, directory));
      port.site.ledger.departed(path, port.index);
      yield* this.#write({ kind: 'depart', directory });
    }
    for (const [path, directory] of directoriesIn(this.#blocks))
      if (ordered.includes(path)) copy.mount?.paths.set(path, directory);
    copy.started = ordered;
  }

  get #blocks(): ReadonlySet<Block> {
    const { blocks } = this.#device;
    if (blocks === undefined) throw new Error('input/output error');
    return blocks;
  }

  #block(content: object): Block {
    return { ...content, id: this.#port.site.nextId() } as Block;
  }

  *#write(content: object): Script {
    if (!(yield* this.#copy.write(this.#block(content)))) throw new Error('input/output error');
  }

  *#rsync(ms: number): Script {
    yield* this.#port.pause(ms / 2, ms);
    if (!this.#port.hasRoom) throw new Error('no space left on device');
    yield* this.#write({ kind: 'journal' });
  }

  *#measure(): Script {
    yield* this.#port.pause(50, 300);
    this.#survey = { found: [], usedMb: 100 };
  }

  *#copyAhead(paths: readonly string[]): Script {
    this.#failedPaths = undefined;
    yield* this.#rsync(this.#port.copyMs);
    this.#copied = paths;
  }

  *#grow({ sizeMb }: Layout): Script {
    const copy = this.#copy;
    const port = this.#port;
    yield* port.pause(50, 300);
    if (copy.note !== undefined && copy.note.storageMb < sizeMb)
      copy.note = { ...copy.note, storageMb: sizeMb };
    yield;
    if (copy.deviceMb >= sizeMb && copy.started !== undefined) this.#grownMb = sizeMb;
  }

  /** As `Background`. */
  #begin(work: Script): void {
    if (this.#work !== undefined || this.#port.now < this.#retryAtMs) return;
    this.#work = work;
    this.#port.run(work, {
      isOpen: () => this.#work === work,
      ended: (error) => {
        [this.#work, this.#trouble] = [undefined, undefined];
        if (error !== undefined) this.#failed(error);
        this.#changed();
      },
    });
  }

  #failed(error: unknown): void {
    [this.#trouble, this.#retryAtMs] = [(error as Error).message, this.#port.now + RETRY_MS];
  }
}
