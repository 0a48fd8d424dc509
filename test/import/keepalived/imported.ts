import {
  importKeepalived,
  type KeepalivedFile,
} from '../../../src/import/keepalived/import-keepalived.ts';
import { type InstanceId, type NodeId, nodeId, primitiveOf } from '../../../src/model/ids.ts';
import { World } from '../../core/scheduler/world.ts';
import { configOf, sampleFiles } from './samples.ts';

/** A cluster with the imported configuration of a sample, whose checks report what a test says. */
export class Imported {
  readonly #world: World;
  readonly #checks: readonly string[];
  /** Further starts would succeed. */
  #hasCrashed = false;

  constructor(sample: string | readonly KeepalivedFile[]) {
    const files = typeof sample === 'string' ? sampleFiles(sample) : sample;
    const config = configOf(importKeepalived(files));
    this.#world = new World(config);
    this.#checks = config.resources.flatMap((item) =>
      item.kind === 'clone' && item.of.kind === 'primitive' ? [item.of.id] : [],
    );
    for (const { node: name = '' } of files) {
      this.#world.add(nodeId(name));
      this.join(name);
    }
    this.#world.settle();
  }

  join(name: string, hasResults: boolean = true): this {
    this.#world.join(nodeId(name));
    for (const check of hasResults ? this.#checks : []) this.report(name, check, 'ok');
    return this;
  }

  report(name: string, check: string, value: string): this {
    const node: NodeId = nodeId(name);
    const incarnation = this.#world.incarnation(node);
    this.#world.apply({ kind: 'attribute', node, incarnation, name: check, value, by: 'test' });
    return this;
  }

  fail(name: string): this {
    const node = nodeId(name);
    this.#world.apply({ kind: 'lost', node, incarnation: this.#world.incarnation(node) });
    this.#world.down(node);
    return this;
  }

  /** The copy of a server on a node ends, and cannot start again. */
  crash(server: string, name: string): this {
    const node = nodeId(name);
    const isIt = (it: { readonly instance: InstanceId; readonly node: NodeId }): boolean =>
      it.node === node && primitiveOf(it.instance) === server;
    this.#hasCrashed = true;
    const failure = { exitCode: 1, reason: 'ended' };
    for (const copy of this.#world.state.facts().instances.filter(isIt)) {
      this.#world.fail(copy.instance, node, failure);
    }
    for (let round = 0; round < 10; round += 1) {
      this.#world.wallMs += 1000;
      for (const order of this.#world.giveOrders()) {
        this.#world.answer(order, isIt(order) && order.action === 'start' ? failure : undefined);
      }
    }
    return this;
  }

  /** Where a resource runs after everything is done. */
  placeOf(resource: string): string | undefined {
    if (!this.#hasCrashed) this.#world.settle();
    const places = [...this.#world.running].filter((place) => place.startsWith(`${resource}@`));
    return places.map((place) => place.replace(/^.*@/, '')).join() || undefined;
  }
}
