import { Prng } from '../../../../../src/base/prng.ts';
import { WireReader, type WireWriter } from '../../../../../src/features/coordination/tree/wire.ts';
import type { NodeId } from '../../../../../src/model/ids.ts';
import {
  type Answer,
  connectFrame,
  framesOf,
  readAnswer,
  requestFrame,
} from '../../../../sim/coordination/client-codec.ts';
import { SimGroup } from '../../../../sim/coordination/sim-group.ts';
import { EventQueue } from '../../../../sim/event-queue.ts';
import { testSettings } from './solo-server.ts';

export const alpha: NodeId = 'alpha' as NodeId;
export const bravo: NodeId = 'bravo' as NodeId;
export const charlie: NodeId = 'charlie' as NodeId;
const nodes = [alpha, bravo, charlie];

export interface Asked {
  readonly session?: number;
  readonly password?: string;
  readonly lastZxid?: number;
  readonly readOnly?: boolean;
  /** Default: the first one. */
  readonly server?: NodeId;
}

/** Three servers in virtual time. */
export class SmallGroup {
  readonly #queue = new EventQueue();
  readonly #group: SimGroup;

  constructor(readOnly: boolean) {
    const members = nodes.map((node) => ({ node, votes: true }));
    const settings = { ...testSettings, members, readOnly };
    this.#group = new SimGroup(nodes, settings, this.#queue, new Prng(1), (machine) => machine);
    this.start(...nodes);
  }

  /** Starts servers, and waits until there is a leader. */
  start(...started: readonly NodeId[]): void {
    for (const node of started) this.#group.start(node);
    this.pass(5000);
  }

  /** Ends servers, and waits until the others have noticed. */
  crash(...ended: readonly NodeId[]): void {
    for (const node of ended) this.#group.crash(node);
    this.pass(5000);
  }

  /** From now on each write of this server takes about this time. */
  slowDisk(node: NodeId, ms: number): void {
    this.#group.server(node).syncMs = ms;
  }

  pass(ms: number): void {
    this.#queue.runUntil(this.#queue.now + ms, () => false);
  }

  /** A connection to a server, with what its connect request brought. */
  connect(asked: Asked = {}): GroupClient {
    return new GroupClient(this, this.#group, asked);
  }
}

export class GroupClient {
  readonly #small: SmallGroup;
  readonly #group: SimGroup;
  readonly #connection: number;
  #frames: Buffer[] = [];
  isClosed = false;
  /** Undefined: the connect request was not answered. */
  readonly connected:
    | { timeoutMs: number; session: number; password: string; readOnly: boolean }
    | undefined;

  constructor(small: SmallGroup, group: SimGroup, asked: Asked) {
    this.#small = small;
    this.#group = group;
    const { lastZxid = 0, session = 0, password = '\0'.repeat(16), readOnly = false } = asked;
    const connection = group.connect(asked.server ?? alpha, {
      received: (bytes) => this.#frames.push(...framesOf(bytes)),
      closed: () => {
        this.isClosed = true;
      },
    });
    if (connection === undefined) throw new Error('the server does not run');
    this.#connection = connection;
    group.fromClient(connection, connectFrame(lastZxid, 10_000, session, password, readOnly));
    small.pass(100);
    const frame = this.#frames.shift();
    if (frame === undefined) return;
    const answer = new WireReader().reset(frame, 4);
    const timeoutMs = answer.int();
    const id = answer.long();
    const given = answer.data() ?? '';
    this.connected = { timeoutMs, session: id, password: given, readOnly: answer.bool() };
  }

  /** Sends a request, and returns the last answer that came within a short time. */
  ask(operation: number, record: (out: WireWriter) => void): Answer | undefined {
    this.#group.fromClient(this.#connection, requestFrame(1, operation, record));
    this.#small.pass(100);
    const frame = this.#frames.splice(0).at(-1);
    return frame === undefined ? undefined : readAnswer(frame);
  }
}
