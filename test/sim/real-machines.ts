import type { Instant } from '../../src/base/instant.ts';
import { Heart } from '../../src/core/membership/heart.ts';
import type { NodeEffect, NodeInput } from '../../src/core/node/node-io.ts';
import { NodeMachine } from '../../src/core/node/node-machine.ts';
import type { Machines } from './machines.ts';

/** Steps of an agent between two checks of all its invariants, which read the whole log. */
const CHECK_EVERY = 50;

/** The agent of the product, which checks itself. */
class CheckedNode extends NodeMachine {
  #steps = 0;

  override step(input: NodeInput, now: Instant): readonly NodeEffect[] {
    const effects = super.step(input, now);
    this.#steps += 1;
    if (this.#steps % CHECK_EVERY === 0) this.assertInvariants();
    return effects;
  }
}

export const realMachines: Machines = {
  heart: (start) => new Heart(start),
  node: (start) => new CheckedNode(start),
};
