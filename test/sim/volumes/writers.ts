import type { InstanceId } from '../../../src/model/ids.ts';
import type { RunningThing } from '../kernel.ts';
import type { World } from '../world.ts';
import { recordsIn } from './backing.ts';
import type { Copy, Script } from './copy.ts';
import type { Opened } from './ledger.ts';
import type { VolumePort } from './volume-port.ts';

interface Writer {
  readonly script: Script;
  /** Undefined: it has opened the plain directory. */
  readonly copy: Copy | undefined;
}

/** The services on one host. Each keeps the directory that it has found at its start, and writes there all the time. */
export class Writers {
  readonly #port: VolumePort;
  readonly #world: World;
  readonly #writers = new Map<RunningThing, Writer>();

  constructor(port: VolumePort, world: World) {
    [this.#port, this.#world] = [port, world];
  }

  advance(): void {
    const { things } = this.#world.kernel(this.#port.index);
    for (const thing of things.values()) {
      const path = this.#port.site.uses.get(thing.instance);
      if (path !== undefined && !this.#writers.has(thing))
        this.#writers.set(thing, this.#open(path));
    }
    for (const [thing, { script }] of this.#writers) {
      if (things.get(thing.instance) !== thing) this.#writers.delete(thing);
      else if (!thing.isPaused && !thing.isKilled && !thing.isStoppedByHand) script.next();
    }
  }

  isStuck(instance: InstanceId): boolean {
    return this.#writers
      .entries()
      .some(([thing, { copy }]) => thing.instance === instance && copy?.device?.isFrozen);
  }

  kill(used: Copy): void {
    this.advance();
    for (const [thing, { copy }] of this.#writers)
      if (copy === used) this.#world.kill(this.#port.index, thing.instance, true);
  }

  clear(): void {
    this.#writers.clear();
  }

  /** The directory as a program would find it now. */
  find(path: string): Opened & { readonly copy?: Copy; readonly directory?: number } {
    const { index: host, id, copies } = this.#port;
    const copy = copies.values().find(({ mount }) => mount?.paths.has(path));
    const directory = copy?.mount?.paths.get(path);
    if (copy === undefined || directory === undefined) return this.findPlain(path);
    const records = (): ReadonlySet<number> | undefined => {
      const { blocks } = copy.device ?? {};
      return blocks && recordsIn(blocks, directory);
    };
    return {
      host,
      where: `${path} in the volume on ${id}`,
      isPlain: false,
      records,
      copy,
      directory,
    };
  }

  findPlain(path: string): Opened {
    const { index: host, id } = this.#port;
    const plain = this.#port.plain(path);
    return { host, where: `${path} on ${id}`, isPlain: true, records: () => plain };
  }

  #open(path: string): Writer {
    const opened = this.find(path);
    this.#port.site.ledger.opened(path, opened);
    return { script: this.#write(path, opened, this.#port.plain(path)), copy: opened.copy };
  }

  *#write(path: string, opened: ReturnType<Writers['find']>, plain: Set<number>): Script {
    const { site } = this.#port;
    const { copy, directory = 0 } = opened;
    for (; ; yield* this.#port.pause(20, 120)) {
      const id = site.nextId();
      if (copy === undefined) plain.add(id);
      else if (!(yield* copy.write({ id, kind: 'record', directory }))) continue;
      site.ledger.confirmed(path, opened, id);
    }
  }
}
