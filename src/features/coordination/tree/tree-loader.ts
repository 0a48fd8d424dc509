import { assert } from '../../../base/assert.ts';
import type { Acl } from './acl.ts';
import type { TreeOptions } from './contract.ts';
import { readIdentities, readSettings } from './entry.ts';
import { statBytes } from './node-table.ts';
import { visitSubtree } from './quotas.ts';
import { SessionState } from './session-state.ts';
import { block, snapshotFormat } from './snapshot-writer.ts';
import { Tree } from './tree.ts';
import { TreeState } from './tree-state.ts';
import { bufferOf, WireReader } from './wire.ts';

/** Makes a tree of a snapshot, piece by piece, so that a server can do other work between two pieces. */
export class TreeLoader {
  readonly #options: TreeOptions;
  readonly #state = new TreeState();
  readonly #input = new WireReader();
  readonly #acls: Acl[] = [];
  readonly #rests: (() => void)[] = [];
  /** The beginning of a block whose rest is in the next piece. */
  #left: Buffer = Buffer.alloc(0);
  #expected = -1;

  constructor(options: TreeOptions) {
    this.#options = options;
  }

  /** The next bytes of the snapshot, cut anywhere. */
  add(piece: Uint8Array): void {
    const bytes =
      this.#left.length === 0 ? bufferOf(piece) : Buffer.concat([this.#left, bufferOf(piece)]);
    let at = 0;
    while (bytes.length - at >= 4) {
      const length = bytes.readInt32BE(at);
      assert(length > 0, 'a block of a snapshot has no length');
      const end = at + 4 + length;
      if (end > bytes.length) break;
      this.#read(this.#input.reset(bytes, at + 4, end));
      assert(!this.#input.isBroken, 'a block of a snapshot is cut off');
      at = end;
    }
    this.#left = Buffer.from(bytes.subarray(at));
  }

  end(): Tree {
    const { nodes, quotas } = this.#state;
    nodes.adopt();
    assert(nodes.count === this.#expected && this.#left.length === 0, 'a snapshot is cut off');
    for (const add of this.#rests) add();
    visitSubtree(nodes, nodes.find('/zookeeper/quota'), (node) =>
      quotas.read(nodes.path(node), nodes.data(node), true),
    );
    return new Tree(this.#options, this.#state);
  }

  #read(input: WireReader): void {
    const kind = input.byte();
    switch (kind) {
      case block.node:
        this.#readNode(input);
        break;
      case block.state:
        this.#readState(input);
        break;
      case block.batch:
        this.#state.batches.set(input.text(), { run: input.long(), batch: input.long() });
        break;
      case block.session:
        this.#readSession(input);
        break;
      case block.acl:
        this.#acls.push(this.#state.acls.decode(input.text()));
        break;
      case block.rest:
        this.#readRest(input);
        break;
      default:
        assert(kind === block.end, `a snapshot has a block of an unknown kind, ${kind}`);
        this.#expected = input.int();
    }
  }

  #readState(input: WireReader): void {
    const state = this.#state;
    const format = input.int();
    assert(format === snapshotFormat, `the format ${format} of a snapshot is unknown`);
    state.zxid = input.long();
    state.clockMs = input.long();
    state.passedMs = input.long();
    state.settings = readSettings(input);
  }

  #readSession(input: WireReader): void {
    const id = input.long();
    const run = input.long();
    const attachment = input.long();
    const timeoutMs = input.int();
    const session = new SessionState(id, input.text());
    session.run = run;
    session.attachment = attachment;
    session.timeoutMs = timeoutMs;
    session.server = input.text();
    session.identities = readIdentities(input);
    this.#state.sessions.set(id, session);
  }

  #readRest(input: WireReader): void {
    const node = input.int();
    const restMs = input.long();
    const since = input.long();
    this.#rests.push(() => this.#state.due.add(node, restMs, since < 0 ? undefined : since));
  }

  #readNode(input: WireReader): void {
    const node = input.int();
    const parent = input.int();
    const acl = this.#acls[input.int()];
    assert(acl !== undefined, 'a node of a snapshot has an unknown ACL');
    const creates = input.int();
    const kind = input.byte();
    const statAt = input.at;
    input.skip(statBytes);
    const stat = input.bytes.subarray(statAt, statAt + statBytes);
    const path = input.text();
    const data = input.data();
    this.#state.nodes.load(node, { path, parent, data, acl, kind, creates, stat });
    this.#state.count(node);
  }
}
