import { type Instant, instant } from '../../../src/base/instant.ts';
import type { Machine } from '../../../src/base/machine.ts';
import { Prng } from '../../../src/base/prng.ts';
import type {
  CoordinationEffect,
  CoordinationInput,
  PeerMessage,
  ServiceSettings,
} from '../../../src/features/coordination/core/contract.ts';
import { CoordinationMachine } from '../../../src/features/coordination/core/machine.ts';
import { coordinationRaftSettings } from '../../../src/features/coordination/core/raft-settings.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { EventQueue } from '../event-queue.ts';
import { SimDisk } from './sim-disk.ts';

export type ServerMachine = Machine<CoordinationInput, CoordinationEffect>;

/** Puts a deliberate bug around a machine. */
export type WrapMachine = (
  machine: CoordinationMachine,
  node: NodeId,
  run: number,
) => ServerMachine;

/** Where the messages of a server go. */
export interface ServerWires {
  readonly toPeer: (from: NodeId, to: NodeId, message: PeerMessage) => void;
  readonly toClient: (server: NodeId, connection: number, bytes: Buffer) => void;
  readonly closeClient: (server: NodeId, connection: number) => void;
}

export interface ServerOptions {
  readonly node: NodeId;
  readonly founders: readonly NodeId[];
  readonly settings: ServiceSettings;
  readonly wires: ServerWires;
  readonly wrap: WrapMachine;
}

const snapshotPiecesPerMs = 5;

/** One server with its clock and disk. It can be killed at any time, and started again from its disk. */
export class SimServer {
  readonly node: NodeId;
  readonly #options: ServerOptions;
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  #disk = new SimDisk();
  #run = 0;
  #settings: ServiceSettings;
  #machine: ServerMachine | undefined;
  #real: CoordinationMachine | undefined;
  #isTurnOpen = false;
  #wakeAt = Infinity;
  /** The clock of this host: faster or slower than true time, and with an own beginning. */
  readonly #rate: number;
  readonly #offsetMs: number;
  #isSyncing = false;
  /** How long a sync takes; a fault makes it longer. */
  syncMs = 1;
  /** While set, each sync fails and calls this, which must end the process. */
  onWriteError: (() => void) | undefined;
  /** A stalled process does nothing; its inputs wait. */
  #stalled: CoordinationInput[] | undefined;

  constructor(options: ServerOptions, queue: EventQueue, prng: Prng) {
    this.node = options.node;
    this.#options = options;
    this.#settings = options.settings;
    this.#queue = queue;
    this.#prng = prng;
    this.#rate = 0.9995 + prng.fraction() / 1000;
    this.#offsetMs = prng.integer(1000, 1_000_000);
  }

  get isRunning(): boolean {
    return this.#machine !== undefined;
  }

  /** The machine without a deliberate bug, for checkers. */
  get machine(): CoordinationMachine | undefined {
    return this.#real;
  }

  get disk(): SimDisk {
    return this.#disk;
  }

  get run(): number {
    return this.#run;
  }

  start(): void {
    this.#run += 1;
    this.#disk = this.#disk.open();
    const { founders, node, wrap } = this.#options;
    const machine = new CoordinationMachine(
      {
        raft: {
          self: node,
          ...this.#disk.start(),
          configuration:
            founders.includes(node) && this.#disk.isWhole
              ? { voters: founders, learners: [] }
              : { voters: [], learners: [] },
          settings: coordinationRaftSettings,
        },
        prng: new Prng(this.#prng.uint32()),
        run: this.#run,
        settings: this.#settings,
        logBytesMin: 50_000,
      },
      this.#now(),
    );
    this.#real = machine;
    this.#machine = wrap(machine, node, this.#run);
    this.feed({ kind: 'wake' });
  }

  /** For now, and for its next start. */
  configure(settings: ServiceSettings): void {
    this.#settings = settings;
    this.feed({ kind: 'settings', settings });
  }

  crash(): void {
    this.#machine = undefined;
    this.#real = undefined;
    this.#stalled = undefined;
    this.#wakeAt = Infinity;
    this.#isTurnOpen = false;
    this.#isSyncing = false;
    this.#disk.crash((pending) => this.#prng.integer(0, pending));
  }

  /** Stops the process for this time, as a suspended or overloaded host does. */
  stall(ms: number): void {
    if (this.#machine === undefined || this.#stalled !== undefined) return;
    this.#stalled = [];
    this.#later(ms, () => {
      const inputs = this.#stalled ?? [];
      this.#stalled = undefined;
      for (const input of inputs) this.feed(input);
      this.#wake();
    });
  }

  feed(input: CoordinationInput): void {
    if (this.#machine === undefined) return;
    if (this.#stalled !== undefined) {
      this.#stalled.push(input);
      return;
    }
    for (const effect of this.#machine.step(input, this.#now())) this.#perform(effect);
    if (input.kind === 'turn-ended') {
      this.#arm();
    } else if (!this.#isTurnOpen) {
      this.#isTurnOpen = true;
      this.#later(0.02, () => {
        this.#isTurnOpen = false;
        this.feed({ kind: 'turn-ended', wallClockMs: Math.floor(1.8e12 + this.#queue.now) });
      });
    }
  }

  #now(): Instant {
    return instant(this.#offsetMs + this.#queue.now * this.#rate);
  }

  /** Calls back unless the process has ended by then. */
  #later(ms: number, action: () => void): void {
    const run = this.#run;
    this.#queue.after(ms, () => {
      if (this.#run === run && this.#machine !== undefined) action();
    });
  }

  #arm(): void {
    const deadline = this.#machine?.deadline();
    if (deadline === undefined) return;
    const waitMs = Math.max(0, (deadline - this.#now()) / this.#rate);
    const at = this.#queue.now + waitMs + 0.01;
    if (this.#wakeAt <= at) return;
    this.#wakeAt = at;
    this.#later(waitMs + 0.01, () => {
      if (this.#wakeAt === at) this.#wake();
    });
  }

  #wake(): void {
    this.#wakeAt = Infinity;
    this.feed({ kind: 'wake' });
  }

  #perform(effect: CoordinationEffect): void {
    const { wires } = this.#options;
    switch (effect.kind) {
      case 'persist':
        this.#disk.write(effect.ticket, effect.write);
        this.#sync();
        return;
      case 'send':
        wires.toPeer(this.node, effect.to, effect.message);
        return;
      case 'send-piece': {
        const { to, message, file, length } = effect;
        const bytes = this.#disk.read(file.name, message.offset, length);
        wires.toPeer(this.node, to, { ...message, bytes });
        return;
      }
      case 'release-file':
        this.#disk.release(effect.file);
        return;
      case 'answer':
        wires.toClient(this.node, effect.connection, effect.bytes);
        return;
      case 'close':
        wires.closeClient(this.node, effect.connection);
        return;
      case 'write-snapshot':
        this.#writeSnapshot(effect.pieces, []);
        return;
      case 'read-snapshot':
        this.#readSnapshot(effect.file.name, effect.file.bytes, 0);
        return;
      default: // What only people and real sockets need.
    }
  }

  #sync(): void {
    const ticket = this.#disk.lastTicket;
    if (this.#isSyncing || ticket === undefined) return;
    this.#isSyncing = true;
    this.#later(this.syncMs * (0.5 + this.#prng.fraction()), () => {
      if (this.onWriteError !== undefined) return this.onWriteError();
      this.#isSyncing = false;
      this.#disk.synced(ticket);
      this.feed({ kind: 'persisted', ticket });
      this.#sync();
    });
  }

  #writeSnapshot(pieces: IterableIterator<Uint8Array>, written: Uint8Array[]): void {
    for (let count = 0; count < snapshotPiecesPerMs; count += 1) {
      const next = pieces.next();
      if (next.done === true) {
        this.feed({ kind: 'snapshot-written', file: this.#disk.addFile(written) });
        return;
      }
      written.push(Buffer.from(next.value));
    }
    this.#later(1, () => this.#writeSnapshot(pieces, written));
  }

  #readSnapshot(file: string, length: number, offset: number): void {
    const size = this.#prng.integer(1, 65_536);
    const isLast = offset + size >= length;
    this.#later(0.1, () => {
      const bytes = this.#disk.read(file, offset, size);
      this.feed({ kind: 'snapshot-read', file, bytes, isLast });
      if (!isLast) this.#readSnapshot(file, length, offset + size);
    });
  }
}
