import type {
  Identity,
  Session,
  TreeClient,
} from '../../../../src/features/coordination/tree/contract.ts';
import { BatchWriter, entryOf } from '../../../../src/features/coordination/tree/entry.ts';
import { addressIdentity } from '../../../../src/features/coordination/tree/identities.ts';
import { wayOf } from '../../../../src/features/coordination/tree/operations.ts';
import { Tree } from '../../../../src/features/coordination/tree/tree.ts';
import { TreeLoader } from '../../../../src/features/coordination/tree/tree-loader.ts';
import { textOf, WireReader, WireWriter } from '../../../../src/features/coordination/tree/wire.ts';
import type { Request } from './requests.ts';

export interface Answer {
  readonly error: number;
  readonly zxid: number;
  /** Empty after an error. */
  readonly record: Buffer;
}

/** A tree with one server, whose clients are answered immediately. */
export class TestServer {
  tree: Tree;
  readonly batch: BatchWriter;
  readonly run: number;
  readonly detached: string[] = [];
  /** Entries so far, for other servers. */
  readonly entries: Buffer[] = [];
  clockMs = 1_000_000;
  #batches = 0;
  #answers: Answer[] = [];

  constructor(run: number = 1) {
    this.run = run;
    this.batch = new BatchWriter('alpha', run);
    this.tree = new Tree(this.#options());
  }

  #options(): ConstructorParameters<typeof Tree>[0] {
    return {
      server: 'alpha',
      run: this.run,
      outcomes: {
        applied: (_batch, position, error, record) => {
          const bytes = Buffer.from(record.bytes.subarray(0, record.length));
          this.#answers[position] = { error, zxid: this.tree.zxid, record: bytes };
        },
        detached: (attachment, reason) => this.detached.push(`${attachment} ${reason}`),
      },
    };
  }

  /** Applies what was added to `batch`, `passedMs` after the last time. */
  apply(passedMs: number = 1): readonly Answer[] {
    this.#answers = [];
    this.#batches += 1;
    this.clockMs += passedMs;
    const entry = entryOf(this.clockMs, passedMs, [this.batch.take(this.#batches)]);
    this.entries.push(entry);
    this.tree.apply(entry);
    return this.#answers;
  }

  open(identities: readonly Identity[] = [addressIdentity('192.0.2.7')]): TestClient {
    this.batch.addOpen(10_000, 'p'.repeat(16), identities);
    const record = this.apply()[0]?.record ?? Buffer.alloc(8);
    const session = this.tree.session(new WireReader().reset(record).long());
    if (session === undefined) throw new Error('no session');
    return new TestClient(this, session);
  }

  /** Replaces the tree by one of its snapshot, whose pieces are cut at every `size` bytes. */
  restart(size: number = 1000): void {
    const whole = Buffer.concat([...this.tree.snapshot()]);
    const loader = new TreeLoader(this.#options());
    for (let at = 0; at < whole.length; at += size) loader.add(whole.subarray(at, at + size));
    this.tree = loader.end();
  }
}

export class TestClient {
  readonly server: TestServer;
  readonly session: Session;
  readonly events: string[] = [];
  #client: TreeClient;

  constructor(server: TestServer, session: Session) {
    this.server = server;
    this.session = session;
    this.#client = this.#connect();
  }

  #connect(): TreeClient {
    return this.server.tree.connect(this.session, (frame) => {
      const input = new WireReader().reset(frame.bytes, 0, frame.length);
      input.skip(20);
      const kind = ['', 'created', 'deleted', 'data', 'children'][input.int()] ?? '?';
      input.int();
      this.events.push(`${kind} ${textOf(input.text())}`);
    });
  }

  /** Watches end with the connection. */
  reconnect(): void {
    this.server.tree.disconnect(this.#client);
    this.#client = this.#connect();
  }

  send({ operation, record }: Request): Answer {
    if (wayOf(operation) === 'read') {
      const out = new WireWriter();
      const input = new WireReader().reset(record);
      const error = this.server.tree.read(operation, input, this.#client, out);
      return { error, zxid: this.server.tree.zxid, record: out.take() };
    }
    const { id, attachment } = this.session;
    this.server.batch.addRequest(id, attachment, operation, record, 0, record.length);
    const [answer] = this.server.apply();
    if (answer === undefined) throw new Error('no answer');
    return answer;
  }

  /** The error codes of several requests. */
  errors(...requests: readonly Request[]): readonly number[] {
    return requests.map((request) => this.send(request).error);
  }

  takeEvents(): readonly string[] {
    return this.events.splice(0);
  }

  close(): void {
    this.server.batch.addClose(this.session.id, this.session.attachment);
    this.server.apply();
  }
}
