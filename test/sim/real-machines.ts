import type { Instant } from '../../src/base/instant.ts';
import { Heart } from '../../src/core/membership/heart.ts';
import type { NodeEffect, NodeInput, NodeStart } from '../../src/core/node/node-io.ts';
import { NodeMachine } from '../../src/core/node/node-machine.ts';
import type { Machines } from './machines.ts';
import { UnchangedRows } from './unchanged-rows.ts';

/** Steps of an agent between two checks of all its invariants, which read the whole log. */
const CHECK_EVERY = 50;

/** The agent of the product, which checks itself. */
class CheckedNode extends NodeMachine {
  readonly #rows = new UnchangedRows();
  readonly #self: NodeStart['self'];
  #steps = 0;

  constructor(start: NodeStart) {
    super(start);
    this.#self = start.self;
  }

  override step(input: NodeInput, now: Instant): readonly NodeEffect[] {
    const effects = super.step(input, now);
    this.#steps += 1;
    if (this.#steps % CHECK_EVERY !== 0) return effects;
    this.assertInvariants();
    this.#rows.check(this.state, this.#self);
    return effects;
  }
}

export const realMachines: Machines = {
  heart: (start) => new Heart(start),
  node: (start) => new CheckedNode(start),
};
