import { addMs, type Instant, instant } from '../../../../../src/base/instant.ts';
import { Prng } from '../../../../../src/base/prng.ts';
import type {
  ClientOrigin,
  CoordinationEffect,
  CoordinationInput,
  CoordinationNote,
  ServiceSettings,
} from '../../../../../src/features/coordination/core/contract.ts';
import { CoordinationMachine } from '../../../../../src/features/coordination/core/machine.ts';
import { coordinationRaftSettings } from '../../../../../src/features/coordination/core/raft-settings.ts';
import type { Identity } from '../../../../../src/features/coordination/tree/contract.ts';
import { WireReader, type WireWriter } from '../../../../../src/features/coordination/tree/wire.ts';
import type { NodeId } from '../../../../../src/model/ids.ts';
import {
  type Answer,
  connectFrame,
  framesOf,
  readAnswer,
  requestFrame,
} from '../../../../sim/coordination/client-codec.ts';

export const testSettings: ServiceSettings = {
  members: [{ node: 'alpha' as NodeId, votes: true }],
  tree: { nodesMax: 10_000, bytesMax: 1 << 24, nodeBytesMax: 1 << 20, members: 'server.1=a' },
  sessionsMax: 3,
  sessionMinMs: 4000,
  sessionMaxMs: 40_000,
};

export interface Connected {
  readonly timeoutMs: number;
  readonly session: number;
  readonly password: string;
  readonly bytes: number;
}

/** One server whose disk is written only when a test says so. */
export class SoloServer {
  readonly machine: CoordinationMachine;
  readonly notes: CoordinationNote[] = [];
  readonly closed: number[] = [];
  /** Frames for each connection, in their order. */
  readonly #received = new Map<number, Buffer[]>();
  #now: Instant = instant(1000);
  #ticket: number | undefined;
  #connections = 0;

  constructor(settings: ServiceSettings = testSettings) {
    const self = 'alpha' as NodeId;
    const voters = settings.members.map(({ node }) => node);
    this.machine = new CoordinationMachine(
      {
        raft: {
          self,
          term: 0,
          entries: [],
          configuration: { voters, learners: [] },
          settings: coordinationRaftSettings,
        },
        prng: new Prng(1),
        run: 1,
        settings,
        logBytesMin: 1 << 20,
      },
      this.#now,
    );
    this.feed({ kind: 'wake' });
    this.settle();
  }

  feed(input: CoordinationInput): void {
    for (const effect of this.machine.step(input, this.#now)) this.#take(effect);
  }

  /** Ends the turn without the disk: nothing is committed. */
  endTurn(): void {
    this.feed({ kind: 'turn-ended', wallClockMs: 1_700_000_000_000 });
  }

  /** Writes to the disk and ends turns until there is nothing left to do. */
  settle(): void {
    this.endTurn();
    while (this.#ticket !== undefined) {
      const ticket = this.#ticket;
      this.#ticket = undefined;
      this.feed({ kind: 'persisted', ticket });
      this.endTurn();
    }
  }

  /** Time passes; the machine is woken whenever it wants to be. */
  pass(ms: number): void {
    const end = addMs(this.#now, ms);
    for (;;) {
      const deadline = this.machine.deadline();
      if (deadline === undefined || deadline > end) break;
      if (deadline > this.#now) this.#now = deadline;
      this.feed({ kind: 'wake' });
      this.settle();
    }
    this.#now = end;
  }

  /** A connection that has not asked for anything. */
  open(identities: readonly Identity[] = [], origin: ClientOrigin = 'network'): number {
    this.#connections += 1;
    const connection = this.#connections;
    const address = '192.0.2.7';
    this.feed({
      kind: 'client-connected',
      connection,
      address,
      origin,
      identities: [{ scheme: 'ip', id: address }, ...identities],
      password: `password-${connection}`.padEnd(16, '.'),
      nonce: `${connection}`.padStart(32, '0'),
    });
    return connection;
  }

  /** A connection with a session. */
  connect(
    session: number = 0,
    password: string = '\0'.repeat(16),
    timeoutMs: number = 10_000,
  ): number {
    const connection = this.open();
    this.frame(connection, connectFrame(0, timeoutMs, session, password));
    this.settle();
    return connection;
  }

  frame(connection: number, frame: Buffer): void {
    this.feed({ kind: 'client-frame', connection, frame });
  }

  send(
    connection: number,
    xid: number,
    operation: number,
    record: (out: WireWriter) => void,
  ): void {
    this.frame(connection, requestFrame(xid, operation, record));
  }

  /** The answer to the connect request. */
  connected(connection: number): Connected {
    const [frame] = this.#take1(connection);
    const answer = new WireReader().reset(frame ?? Buffer.alloc(0));
    answer.int();
    const timeoutMs = answer.int();
    const session = answer.long();
    return { timeoutMs, session, password: answer.data() ?? '', bytes: frame?.length ?? 0 };
  }

  /** All answers and events since the last call. */
  answers(connection: number): readonly Answer[] {
    const frames = this.#received.get(connection) ?? [];
    this.#received.set(connection, []);
    return frames.map(readAnswer);
  }

  #take1(connection: number): Buffer[] {
    return this.#received.get(connection)?.splice(0, 1) ?? [];
  }

  #take(effect: CoordinationEffect): void {
    switch (effect.kind) {
      case 'persist':
        this.#ticket = effect.ticket;
        return;
      case 'answer': {
        const frames = this.#received.get(effect.connection) ?? [];
        frames.push(...framesOf(effect.bytes));
        this.#received.set(effect.connection, frames);
        return;
      }
      case 'close':
        this.closed.push(effect.connection);
        return;
      case 'note':
        this.notes.push(effect.note);
        return;
      default: // A lone server without a snapshot has no other effects.
    }
  }
}
