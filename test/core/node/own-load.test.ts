import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { NodeContext } from '../../../src/core/node/context.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../../src/core/node/work/attributes.ts';
import { OwnLoad } from '../../../src/core/node/work/own-load.ts';
import type { NodeLoad } from '../../../src/model/nodes/load.ts';
import { alpha } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const idle: NodeLoad = { cpu: 3, memory: 20, disk: 40, io: 0 };

/** A member that is measured once a minute, and counts the entries that it adds to the log. */
class Node {
  readonly #fake = new FakeContext();
  readonly #proposals = new PendingProposals();
  readonly #load = new OwnLoad(new Attributes(this.#proposals));
  #minute = 0;
  entries = 0;

  constructor() {
    this.join();
  }

  join(): void {
    this.#fake.world.join(alpha);
  }

  measure(load: Partial<NodeLoad>): Readonly<Record<string, string>> | undefined {
    const { world } = this.#fake;
    this.#minute += 1;
    this.#fake.now = instant(this.#minute * 60_000);
    const incarnation = world.incarnation(alpha);
    const context = Object.assign(this.#fake.context, { incarnation }) as NodeContext;
    this.#load.take({ ...idle, ...load });
    this.#load.advance(context);
    for (const command of this.#proposals.due(this.#fake.now)) {
      world.apply(command);
      this.entries += 1;
    }
    this.#proposals.settle(world.state);
    return world.state.member(alpha)?.attributes;
  }
}

describe('the load of a node', () => {
  it('is reported as attributes, also by the next incarnation', () => {
    const node = new Node();
    const all = { 'load-cpu': '3', 'load-memory': '20', 'load-disk': '40', 'load-io': '0' };
    expect(node.measure({})).toEqual(all);
    node.join();
    expect(node.measure({})).toEqual(all);
  });

  it('rises with the next measurement, and falls after ten quiet ones', () => {
    const node = new Node();
    node.measure({});
    expect(node.measure({ cpu: 96.4 })).toMatchObject({ 'load-cpu': '96' });
    for (let minute = 0; minute < 9; minute += 1) {
      expect(node.measure({ cpu: 10 })).toMatchObject({ 'load-cpu': '96' });
    }
    expect(node.measure({ cpu: 10 })).toMatchObject({ 'load-cpu': '10' });
  });

  it('costs no entries of the log while it changes only a little', () => {
    const node = new Node();
    for (let minute = 0; minute < 600; minute += 1) {
      node.measure({ cpu: 3 + (minute % 7), memory: 20 + (minute % 5), io: minute % 4 });
    }
    expect(node.entries).toBe(4);
  });

  it('is exact while little is left', () => {
    const node = new Node();
    node.measure({ disk: 94 });
    expect(node.measure({ disk: 95 })).toMatchObject({ 'load-disk': '95' });
  });
});
