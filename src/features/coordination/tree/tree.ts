import { assert } from '../../../base/assert.ts';
import { ZXID_JUMP } from '../model/coordination-status.ts';
import type {
  ReplicatedTree,
  Session,
  TreeClient,
  TreeCounts,
  TreeOptions,
  TreeSettings,
} from './contract.ts';
import { operationKind, readIdentities, readSettings } from './entry.ts';
import { applyMulti } from './multi.ts';
import { code, op } from './operations.ts';
import { Reads } from './reads.ts';
import { SessionState } from './session-state.ts';
import { SnapshotWriter } from './snapshot-writer.ts';
import { stateHash } from './state-hash.ts';
import { newState, type TreeState } from './tree-state.ts';
import { WatchRequests } from './watch-requests.ts';
import { Watches, type WatchingClient } from './watches.ts';
import { bufferOf, WireReader, WireWriter } from './wire.ts';
import { Writes } from './writes.ts';

/** The nodes that one `tidy` operation deletes at most, so that it does not take long. */
const tidyMax = 1000;

/** The replicated tree of one server, with the watches of its clients. `contract.ts` describes the methods. */
export class Tree implements ReplicatedTree {
  readonly #options: TreeOptions;
  readonly #state: TreeState;
  readonly #watches = new Watches();
  readonly #writes: Writes;
  readonly #reads: Reads;
  readonly #entry = new WireReader();
  readonly #request = new WireReader();
  readonly #record = new WireWriter();

  constructor(options: TreeOptions, state: TreeState = newState()) {
    this.#options = options;
    this.#state = state;
    state.onChange = (kind, path, acl) => this.#watches.changed(kind, path, acl, state.zxid);
    this.#writes = new Writes(state);
    const clientMax = options.clientWatchesMax ?? Number.POSITIVE_INFINITY;
    this.#reads = new Reads(state, new WatchRequests(state, this.#watches, clientMax));
  }

  get zxid(): number {
    return this.#state.zxid;
  }

  get settings(): TreeSettings {
    return this.#state.settings;
  }

  get tidyInMs(): number | undefined {
    const at = this.#state.due.nextAt();
    return at === undefined ? undefined : at - this.#state.passedMs;
  }

  apply(entry: Uint8Array): void {
    const input = this.#entry.reset(bufferOf(entry));
    this.#state.clockMs = input.long();
    this.#state.passedMs += input.long();
    while (!input.isAtEnd) this.#applyGroup(input);
    assert(!input.isBroken, 'an entry of the log is cut off');
  }

  session(id: number): Session | undefined {
    return this.#state.sessions.get(id);
  }

  sessions(): Iterable<Session> {
    return this.#state.sessions.values();
  }

  lastRun(server: string): number {
    return this.#state.batches.get(server)?.run ?? 0;
  }

  lastBatch(server: string, run: number): number {
    const last = this.#state.batches.get(server);
    return last?.run === run ? last.batch : 0;
  }

  connect(session: Session, deliver: (frame: WireWriter) => void): TreeClient {
    return this.#watches.connect(session, deliver);
  }

  disconnect(client: TreeClient): void {
    this.#watches.disconnect(client as WatchingClient);
  }

  read(operation: number, request: WireReader, client: TreeClient, out: WireWriter): number {
    return this.#reads.read(operation, request, client as WatchingClient, out);
  }

  counts(): TreeCounts {
    return {
      nodes: this.#state.nodes.count,
      ephemerals: this.#state.ephemerals,
      bytes: this.#state.bytes,
      sessions: this.#state.sessions.size,
      watches: this.#watches.count,
      watchedPaths: this.#watches.watchedPaths,
      watchingClients: this.#watches.watchingClients,
    };
  }

  hash(): string {
    return stateHash(this.#state);
  }

  *ephemerals(): Generator<readonly [session: number, paths: readonly string[]]> {
    for (const { id, ephemerals } of this.#state.sessions.values()) {
      if (ephemerals.size === 0) continue;
      yield [id, [...ephemerals].map((node) => this.#state.nodes.path(node))];
    }
  }

  watched(): Iterable<readonly [path: string, sessions: readonly number[]]> {
    return this.#watches.entries();
  }

  snapshot(): IterableIterator<Uint8Array> {
    return new SnapshotWriter(this.#state);
  }

  beginAgain(leastZxid = 0, sessionFolders: readonly string[] = []): void {
    const state = this.#state;
    state.zxid = Math.max(state.zxid + ZXID_JUMP, leastZxid);
    for (const session of [...state.sessions.values()]) this.#end(session);
    for (const folder of sessionFolders) this.#deleteLeaves(state.nodes.find(folder));
    state.batches.clear();
  }

  /** Deletes the children of a node that have none themselves. 0 is no node. */
  #deleteLeaves(parent: number): void {
    const { nodes } = this.#state;
    for (let node = parent && nodes.firstChild(parent); node !== 0; ) {
      const next = nodes.nextSibling(node);
      if (nodes.firstChild(node) === 0) this.#state.delete(node);
      node = next;
    }
  }

  #applyGroup(input: WireReader): void {
    const length = input.int();
    const end = input.at + length;
    const server = input.text();
    const run = input.long();
    const batch = input.long();
    const count = input.int();
    if (!this.#isNext(server, run, batch)) {
      input.skip(end - input.at);
      return;
    }
    this.#state.batches.set(server, { run, batch });
    const isOwn = this.#isOwn(server, run);
    for (let position = 0; position < count; position += 1) {
      this.#state.zxid += 1;
      this.#record.truncate();
      const error = this.#applyOperation(input, server, run);
      if (isOwn) this.#options.outcomes.applied(batch, position, error, this.#record);
    }
    assert(input.at === end, 'a batch does not have the length that it says');
  }

  /** A batch that was applied comes again when its server did not know that. */
  #isNext(server: string, run: number, batch: number): boolean {
    const last = this.#state.batches.get(server);
    if (last === undefined || run > last.run) return batch === 1;
    return run === last.run && batch === last.batch + 1;
  }

  #isOwn(server: string, run: number): boolean {
    return server === this.#options.server && run === this.#options.run;
  }

  #applyOperation(input: WireReader, server: string, run: number): number {
    const kind = input.byte();
    switch (kind) {
      case operationKind.request:
        return this.#applyRequest(input);
      case operationKind.open:
        return this.#open(input, server, run);
      case operationKind.attach:
        return this.#attach(input, server, run);
      case operationKind.tidy:
        return this.#tidy();
      case operationKind.settings:
        this.#state.configure(readSettings(input));
        return code.ok;
      default:
        return this.#applyToSession(kind, input);
    }
  }

  #applyRequest(input: WireReader): number {
    const session = this.#state.sessions.get(input.long());
    const attachment = input.long();
    const operation = input.int();
    const length = input.int();
    const start = input.at;
    input.skip(length);
    if (session === undefined) return code.sessionExpired;
    if (session.attachment !== attachment) return code.sessionMoved;
    const request = this.#request.reset(input.bytes, start, start + length);
    if (operation === op.multi) {
      return applyMulti(this.#state, this.#writes, request, session, this.#record);
    }
    return operation === op.setAcl
      ? this.#writes.setAcl(request, session, this.#record)
      : this.#writes.apply(operation, request, session, this.#record);
  }

  #open(input: WireReader, server: string, run: number): number {
    const timeoutMs = input.int();
    const session = new SessionState(this.#state.zxid, input.text());
    this.#state.sessions.set(session.id, session);
    return this.#attachTo(session, timeoutMs, input, server, run);
  }

  #attach(input: WireReader, server: string, run: number): number {
    const session = this.#state.sessions.get(input.long());
    const timeoutMs = input.int();
    const password = input.text();
    if (session?.password !== password) {
      readIdentities(input);
      return code.sessionExpired;
    }
    this.#reportDetached(session, 'moved');
    return this.#attachTo(session, timeoutMs, input, server, run);
  }

  #attachTo(
    session: SessionState,
    timeoutMs: number,
    input: WireReader,
    server: string,
    run: number,
  ): number {
    session.timeoutMs = timeoutMs;
    session.server = server;
    session.run = run;
    session.attachment = this.#state.zxid;
    session.identities = readIdentities(input);
    this.#record.long(session.attachment);
    return code.ok;
  }

  /** Another identity, or the end of the session. */
  #applyToSession(kind: number, input: WireReader): number {
    const session = this.#state.sessions.get(input.long());
    const attachment = input.long();
    const added = kind === operationKind.identify ? readIdentities(input) : [];
    if (session === undefined) return code.sessionExpired;
    if (session.attachment !== attachment) return code.sessionMoved;
    if (kind === operationKind.identify) {
      const isNew = ({ scheme, id }: Session['identities'][number]): boolean =>
        !session.identities.some((other) => other.scheme === scheme && other.id === id);
      session.identities = [...session.identities, ...added.filter(isNew)];
      return code.ok;
    }
    this.#end(session);
    if (kind === operationKind.expire) this.#reportDetached(session, 'ended');
    return code.ok;
  }

  #end(session: SessionState): void {
    for (const node of [...session.ephemerals]) this.#state.delete(node);
    this.#state.sessions.delete(session.id);
  }

  #reportDetached({ server, run, attachment }: Session, reason: 'ended' | 'moved'): void {
    if (this.#isOwn(server, run)) this.#options.outcomes.detached(attachment, reason);
  }

  #tidy(): number {
    const { due, passedMs } = this.#state;
    for (let count = 0; count < tidyMax; count += 1) {
      const node = due.next(passedMs);
      if (node === undefined) break;
      this.#state.delete(node);
    }
    return code.ok;
  }
}
