import {
  importKeepalived,
  type KeepalivedFile,
} from '../../../src/import/keepalived/import-keepalived.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { World } from '../../core/scheduler/world.ts';
import { configOf, sampleFiles } from './samples.ts';

/** A cluster with the imported configuration of a sample, whose checks report what a test says. */
export class Imported {
  readonly #world: World;
  readonly #checks: readonly string[];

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

  /** Where a resource runs after everything is done. */
  placeOf(resource: string): string | undefined {
    this.#world.settle();
    const places = [...this.#world.running].filter((place) => place.startsWith(`${resource}@`));
    return places.map((place) => place.replace(/^.*@/, '')).join() || undefined;
  }
}
