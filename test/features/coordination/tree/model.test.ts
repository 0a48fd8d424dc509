import { expect, test } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { readStat } from '../../../../src/features/coordination/client/tree-client.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { TreeLoader } from '../../../../src/features/coordination/tree/tree-loader.ts';
import { WireReader } from '../../../../src/features/coordination/tree/wire.ts';
import { fc, runs } from '../../../properties.ts';
import { create, multi, type Request, read, remove, setData } from './requests.ts';
import { SimpleTree } from './simple-tree.ts';
import { type Answer, type TestClient, TestServer } from './test-server.ts';

const paths = ['/a', '/b', '/a/x', '/a/y', '/a/x/1', '/b/z', '/b/z/1'];

/** A request, and the same for the model: the error code, or the path of the new node. */
interface Step {
  readonly request: Request;
  readonly apply: (model: SimpleTree) => number | string;
}

function randomStep(prng: Prng, session: number): Step {
  const path = prng.pick(paths);
  const data = 'x'.repeat(prng.integer(0, 9));
  const version = prng.pick([-1, -1, 0, 1]);
  const choice = prng.integer(0, 9);
  if (choice < 5) {
    const flags = prng.pick([0, 0, 1, 2, 3]);
    const request = create(path, { data, flags, operation: op.create });
    return { request, apply: (model) => model.create(path, data, flags, session) };
  }
  return choice < 8
    ? { request: remove(path, version), apply: (model) => model.remove(path, version) }
    : {
        request: setData(path, data, version),
        apply: (model) => model.setData(path, data, version),
      };
}

/** The error code of an answer, or the path that it names. */
function outcomeOf({ operation }: Request, { error, record }: Answer): number | string {
  return operation === op.create && error === 0 ? new WireReader().reset(record).text() : error;
}

function expectEqual(client: TestClient, model: SimpleTree): void {
  for (const [path, node] of model.nodes) {
    const input = new WireReader().reset(client.send(read(op.getData, path)).record);
    expect(input.text()).toBe(node.data);
    const isRoot = path === '/';
    // The root has a child from the beginning, which it never counted as created.
    const cversion = node.changes - (isRoot ? 1 : 0);
    const numChildren = model.childrenOf(path).length + (isRoot ? 1 : 0);
    const expected = { version: node.version, cversion, numChildren, ephemeralOwner: node.owner };
    expect(readStat(input)).toMatchObject(expected);
  }
  expect(client.server.tree.counts().nodes).toBe(model.nodes.size + 3);
}

function compare(seed: number): void {
  const prng = new Prng(seed);
  const server = new TestServer();
  const model = new SimpleTree();
  let client = server.open();
  for (let at = 0; at < 150; at += 1) {
    const { id } = client.session;
    if (prng.chance(0.02)) {
      client.close();
      model.endSession(id);
      client = server.open();
    } else if (prng.chance(0.2)) {
      const steps = Array.from({ length: 4 }, () => randomStep(prng, id));
      const answer = client.send(multi(steps.map(({ request }) => request)));
      const before = model.copy();
      const isDone = steps.every(({ apply }) => {
        const outcome = apply(model);
        return typeof outcome === 'string' || outcome === code.ok;
      });
      if (!isDone) model.nodes = before;
      expect(answer.record.readInt32BE() !== -1).toBe(isDone);
    } else {
      const { request, apply } = randomStep(prng, id);
      expect(outcomeOf(request, client.send(request))).toBe(apply(model));
    }
  }
  expectEqual(client, model);
  const hash = server.tree.hash();
  server.restart(prng.integer(1, 500));
  expect(server.tree.hash()).toBe(hash);
}

test('the tree does what its rules say', () => {
  fc.assert(fc.property(fc.nat(), compare), runs(40));
});

test('a snapshot has the state of its beginning, whatever changes while it is written', () => {
  const server = new TestServer();
  const client = server.open();
  const prng = new Prng(7);
  for (let at = 0; at < 7000; at += 1) client.send(create(`/n${at}`, { data: String(at) }));
  const hash = server.tree.hash();
  const loader = new TreeLoader({
    server: 'beta',
    run: 1,
    outcomes: { applied: () => {}, detached: () => {} },
  });
  let pieces = 0;
  for (const piece of server.tree.snapshot()) {
    loader.add(piece);
    pieces += 1;
    for (let at = 0; at < 500; at += 1) {
      const path = `/n${prng.integer(0, 6999)}`;
      const requests = [
        remove(path),
        setData(path, 'changed'),
        create(path),
        create(`${path}/new`),
      ];
      client.send(prng.pick([...requests, multi([remove(path), create(path), remove('/none')])]));
    }
  }
  expect(pieces).toBeGreaterThan(3);
  expect(server.tree.hash()).not.toBe(hash);
  expect(loader.end().hash()).toBe(hash);
});
