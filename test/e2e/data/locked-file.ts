import { randomBytes } from 'node:crypto';
import type { Lab } from '../../lab/lab.ts';
import type { DataClient } from './data-trial.ts';
import { NfsConnection, NfsError, opaque, type Xdr, type XdrReader } from './nfs-connection.ts';

const op = {
  getHandle: 10,
  lock: 12,
  lookup: 15,
  open: 18,
  putHandle: 22,
  putRoot: 24,
  write: 38,
  exchangeId: 42,
  createSession: 43,
  sequence: 53,
  reclaimComplete: 58,
} as const;

/** Errors of RFC 8881, section 15.1. */
export const nfsStatus = { denied: 10_010, grace: 10_013, completeAlready: 10_054 } as const;

interface Session {
  readonly connection: NfsConnection;
  readonly clientId: Buffer;
  readonly id: Buffer;
  /** Owner and scope, by which a client recognises its server. */
  readonly server: string;
  sequence: number;
}

interface Lock {
  readonly handle: Buffer;
  readonly stateId: Buffer;
  readonly clientId: Buffer;
  readonly server: string;
}

/**
 * A client of NFS 4.1 that locks one file and appends lines to it. After a restart of the server it reclaims the lock as
 * the client of Linux does (RFC 8881, section 8.4.2); libnfs cannot do that. It never looks the file up again and never
 * takes a new lock, so it writes only while its file handle and its lock survive.
 */
export class LockedFile implements DataClient {
  /** Number of servers from which it has reclaimed its lock. */
  reclaims = 0;
  readonly #lab: Lab;
  readonly #address: string;
  readonly #path: readonly [directory: string, name: string];
  readonly #verifier = randomBytes(8);
  #session: Session | undefined;
  #lock: Lock | undefined;
  #offset = 0n;

  constructor(lab: Lab, address: string, path: readonly [directory: string, name: string]) {
    this.#lab = lab;
    this.#address = address;
    this.#path = path;
  }

  async write(entry: string): Promise<undefined> {
    const line = `${entry}\n`;
    const fileSync = 2;
    try {
      this.#session ??= await this.#connect();
      const { handle, stateId } = await this.#locked(this.#session);
      const write = [op.write, stateId, this.#offset, fileSync, line];
      await ask(this.#session, [[op.putHandle, opaque(handle)], write]);
      this.#offset += BigInt(line.length);
    } catch (error) {
      if (!(error instanceof NfsError && error.status === nfsStatus.grace)) await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    await this.#session?.connection.close();
    this.#session = undefined;
  }

  async #connect(): Promise<Session> {
    const connection = new NfsConnection(this.#lab, this.#address);
    try {
      const owner = this.#verifier.toString('hex');
      const client = await connection.compound([[op.exchangeId, this.#verifier, owner, 0, 0, 0]]);
      client.bytes(8);
      const clientId = client.bytes(8);
      const sequence = client.number();
      client.bytes(16);
      const server = `${client.opaque()} ${client.opaque()}`;
      const channel = [0, 65_536, 65_536, 4096, 8, 1, 0];
      const create = [op.createSession, clientId, sequence, 0, ...channel, ...channel, 0, 1, 0];
      const created = await connection.compound([create]);
      created.bytes(8);
      return { connection, clientId, id: created.bytes(16), server, sequence: 0 };
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  async #locked(session: Session): Promise<Lock> {
    const former = this.#lock;
    if (former?.clientId.equals(session.clientId)) return former;
    if (former === undefined) {
      await endReclaim(session);
      this.#lock = await this.#take(session);
      return this.#lock;
    }
    if (former.server !== session.server) throw new Error(`another server: ${session.server}`);
    const noCreate = 0;
    const claimPrevious = 1;
    const open = [...openOf(session), noCreate, claimPrevious, 0];
    const opened = await ask(session, [[op.putHandle, opaque(former.handle)], open]);
    this.#lock = await lock(session, former.handle, opened.bytes(16), 'reclaim');
    this.reclaims += 1;
    await endReclaim(session);
    return this.#lock;
  }

  async #take(session: Session): Promise<Lock> {
    const [directory, name] = this.#path;
    const parent = [[op.putRoot], [op.lookup, directory]];
    const createWithMode = [1, 0, 2, 0, 2, 4, 0o644];
    const claimByName = [0, name];
    const open = [...openOf(session), ...createWithMode, ...claimByName];
    const opened = await ask(session, [...parent, open]);
    const found = await ask(session, [...parent, [op.lookup, name], [op.getHandle]]);
    return await lock(session, found.opaque(), opened.bytes(16), 'new');
  }
}

/** The reader is at the result of the last operation. The others must have no result besides their status. */
async function ask(session: Session, operations: readonly (readonly Xdr[])[]): Promise<XdrReader> {
  session.sequence += 1;
  const sequence = [op.sequence, session.id, session.sequence, 0, 0, 0];
  const answer = await session.connection.compound([sequence, ...operations]);
  answer.bytes(8 + 36 + 8 * operations.length);
  return answer;
}

function openOf({ clientId }: Session): readonly Xdr[] {
  const readAndWrite = 3;
  const denyNothing = 0;
  return [op.open, 0, readAndWrite, denyNothing, clientId, 'opener'];
}

async function lock(
  session: Session,
  handle: Buffer,
  opened: Buffer,
  kind: 'new' | 'reclaim',
): Promise<Lock> {
  const { clientId, server } = session;
  const forWriting = 2;
  const wholeFile = [0n, 2n ** 64n - 1n];
  const newOwner = [1, 0, opened, 0, clientId, 'locker'];
  const request = [op.lock, forWriting, kind === 'reclaim' ? 1 : 0, ...wholeFile, ...newOwner];
  const answer = await ask(session, [[op.putHandle, opaque(handle)], request]);
  return { handle, stateId: answer.bytes(16), clientId, server };
}

async function endReclaim(session: Session): Promise<void> {
  try {
    await ask(session, [[op.reclaimComplete, 0]]);
  } catch (error) {
    if (!(error instanceof NfsError && error.status === nfsStatus.completeAlready)) throw error;
  }
}
