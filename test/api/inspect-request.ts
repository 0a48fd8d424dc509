import type { Declaration } from '../../src/api/declared/declaration.ts';
import { declared } from '../../src/api/declared/declared.ts';
import type { Values } from '../../src/model/arguments/argument.ts';

/** A request that the product does not have. Nothing else is written for it. */
export const inspect: Declaration = {
  route: 'POST /v1/nodes/{node}/inspect',
  role: 'operate',
  args: {
    node: { type: 'node' },
    depth: { whole: [1, 9], default: 3, means: 'how closely' },
    part: { choice: ['disk', 'memory'] },
  },
  text: ({ part, node }: Values) => `inspect the ${part} of ${node}`,
  means: '`done`: it has begun',
};

// A test imports this file before everything else that reads the declarations.
Object.assign(declared, { inspect });
