import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { LogKeys } from '../../src/daemon/log-keys.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { LOG_KEYS_LEVEL } from '../../src/model/levels.ts';
import { createAuthority } from '../../src/runtime/pki/authority.ts';
import { LogCipher } from '../../src/runtime/pki/log-cipher.ts';
import { type LogKey, LogKeyFile } from '../../src/runtime/pki/log-key-file.ts';
import { alpha, beta, gamma, StoreWorld } from '../core/store/store-world.ts';
import { removeScratch } from '../remove-scratch.ts';

const delta = nodeId('delta');
const witness = nodeId('witness');
const first = new LogCipher(Buffer.alloc(32, 1));
const nodes = [alpha, beta, gamma, delta];

/** A node with its own copy of the state. alpha leads. */
class TestNode {
  readonly world = new StoreWorld();
  readonly #self: NodeId;
  disk: readonly LogKey[] = [];
  isDiskFull = false;
  isOff = false;
  keys: LogKeys;

  constructor(self: NodeId) {
    this.#self = self;
    this.world.join(...nodes);
    const newcomer = { node: witness, addresses: [], tokenId: undefined };
    this.world.apply({ kind: 'add-node', ...newcomer, isSharedWitness: true });
    this.keys = this.started();
  }

  started(): LogKeys {
    const self = this.#self;
    const { state } = this.world;
    const number = nodes.indexOf(self) + 1;
    const raft = { leadingTerm: self === alpha ? 1 : undefined, entriesAfter: () => [] };
    return new LogKeys({
      self,
      number,
      node: () => ({ state, raft }),
      voters: () => [alpha, beta, witness],
      holders: () => nodes.filter((node) => node !== self),
      first: () => first,
      pairSecret: (other) =>
        state.members().some((member) => member.number === other)
          ? Buffer.alloc(32, 2 ** other + 2 ** number)
          : undefined,
      store: {
        load: () => this.disk,
        save: (keys) => {
          if (!this.isDiskFull) this.disk = keys;
          return !this.isDiskFull;
        },
      },
      send: (to, message) => this.isOff || on(to).isOff || on(to).keys.receive(self, message),
    });
  }

  raise(): void {
    const level = LOG_KEYS_LEVEL;
    for (const { node } of this.world.state.members()) {
      this.world.apply({ kind: 'program', node, version: '2', level });
    }
    this.world.apply({ kind: 'raise-level', level, by: 'ann' });
  }

  leave(node: NodeId): void {
    this.world.apply({ kind: 'leave', node, incarnation: this.world.incarnation(node) });
  }

  remove(node: NodeId): void {
    this.leave(node);
    this.world.apply({ kind: 'remove-node', node, newDatagramSecret: undefined, by: 'ann' });
  }
}

let all: ReadonlyMap<NodeId, TestNode>;
const on = (node: NodeId): TestNode => all.get(node) ?? expect.fail(`${node} is no node`);
const seal = (node: NodeId): string | undefined => on(node).keys.boxes?.seal('text', 'place');
const opens = (node: NodeId, box: unknown, index = 1000): boolean =>
  on(node).keys.boxes?.open(box, 'place', index) === 'text';

/** gamma does not learn of its removal. */
function removeGamma(...aware: readonly NodeId[]): void {
  for (const node of nodes) on(node).raise();
  for (const node of aware) on(node).remove(gamma);
}

beforeEach(() => {
  all = new Map(nodes.map((node) => [node, new TestNode(node)]));
});

describe('the log key after the removal of a node', () => {
  it('is replaced only from its feature level on, also for an earlier removal', () => {
    on(alpha).remove(gamma);
    on(alpha).keys.look();
    expect(first.open(seal(alpha), 'place')).toBe('text');
    on(alpha).raise();
    expect(opens(gamma, seal(alpha))).toBe(false);
  });

  it('is also replaced with the CA, whose key gives the first one', () => {
    const command = { generation: 1, certificatePem: '' };
    for (const node of nodes) {
      on(node).raise();
      on(node).world.apply({ kind: 'section', section: 'authority', command });
    }
    for (const _look of [1, 2]) on(alpha).keys.look();
    expect(first.open(seal(alpha), 'place')).toBeUndefined();
    expect([opens(beta, seal(alpha)), opens(beta, first.seal('text', 'place'))]).toEqual([
      true,
      false,
    ]);
  });

  it('reaches all nodes but the removed one, which a node that is behind still counts', () => {
    removeGamma(alpha, beta);
    on(alpha).keys.look();
    for (const node of [alpha, beta, delta]) {
      const box = seal(node);
      on(node).keys.look();
      expect(nodes.filter((reader) => opens(reader, box))).toEqual([alpha, beta, delta]);
    }
    on(gamma).keys.look();
    expect(on(gamma).disk).toEqual([]);
  });

  it('reaches a node that was off in the boxes themselves, and stays after its restart', () => {
    on(beta).isOff = true;
    removeGamma(alpha, delta);
    on(alpha).keys.look();
    expect(opens(beta, seal(alpha))).toBe(true);
    on(beta).isOff = false;
    on(alpha).keys.look();
    const box = seal(alpha);
    expect(box).toMatch(/^\w+\.\./);
    on(beta).isOff = true;
    on(beta).keys = on(beta).started();
    expect(opens(beta, box)).toBe(true);
  });

  it('is asked for by a node that has lost it, which says so while no node answers', () => {
    removeGamma(alpha, beta, delta);
    on(alpha).keys.look();
    const box = seal(alpha);
    Object.assign(on(beta), { disk: [], isOff: true });
    on(beta).keys = on(beta).started();
    for (let look = 0; look < 12; look += 1) if (!opens(beta, box)) on(beta).keys.look();
    expect(on(beta).keys.isMissing).toBe(true);
    on(beta).isOff = false;
    on(beta).keys.look();
    expect([on(beta).keys.isMissing, opens(beta, box)]).toEqual([false, true]);
  });

  it('leaves old entries readable, and ends the former keys for new ones', () => {
    const oldest = seal(alpha);
    removeGamma(alpha, beta, delta);
    on(alpha).keys.look();
    const older = seal(alpha);
    const digest = on(alpha).keys.boxes?.digest('text');
    for (const node of [alpha, beta]) on(node).remove(delta);
    for (const _look of [1, 2]) on(alpha).keys.look();
    const end = on(alpha).world.state.index;
    expect([oldest, older].map((box) => opens(beta, box, end))).toEqual([true, true]);
    expect([oldest, older].map((box) => opens(beta, box, end + 1))).toEqual([false, false]);
    expect([opens(beta, seal(alpha)), opens(delta, seal(alpha))]).toEqual([true, false]);
    expect(on(alpha).keys.boxes?.digest('text')).toBe(digest);
  });

  it('ends the former key only when each working node has the new one on its disk', () => {
    const old = seal(alpha);
    removeGamma(alpha, beta, delta);
    on(delta).isDiskFull = true;
    for (const _look of [1, 2]) on(alpha).keys.look();
    expect(opens(alpha, old)).toBe(true);
    on(alpha).leave(delta);
    on(alpha).keys.look();
    expect([opens(alpha, old), opens(beta, old)]).toEqual([false, false]);
  });

  it('is not taken from the envelope of a removed node', () => {
    removeGamma(alpha);
    on(gamma).isOff = true;
    on(gamma).remove(delta);
    expect(seal(gamma)).toContain('.3:1:');
    expect(opens(alpha, seal(gamma))).toBe(false);
  });
});

it('the file of the later keys is not used by a host that has joined again, nor if it is damaged', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'log-keys-'));
  onTestFinished(() => removeScratch(directory));
  const fileOf = async (): Promise<LogKeyFile> => {
    const { certificatePem } = await createAuthority('c1b8b6a2-0000-4000-8000-000000000001');
    return new LogKeyFile(directory, certificatePem);
  };
  removeGamma(alpha);
  seal(alpha);
  const file = await fileOf();
  expect([file.load(), file.save(on(alpha).disk), file.load()]).toEqual([[], true, on(alpha).disk]);
  expect((await fileOf()).load()).toEqual([]);
  writeFileSync(join(directory, 'log-keys.json'), '{"format":');
  expect(file.load()).toEqual([]);
});
