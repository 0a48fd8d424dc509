import fc from 'fast-check';
import {
  type ClusterConfig,
  defaultNode,
  INFINITY_SCORE,
  type PlacementStrategy,
  type PrimitiveConfig,
  type ResourceConfig,
  type Rule,
} from '../../../src/model/config.ts';
import { nodeId, type ResourceId } from '../../../src/model/ids.ts';
import type { Condition } from '../../../src/model/rules/condition.ts';
import { configs, nodeNames } from './random-cluster.ts';

/** What a configuration can say beside plain rules, drawn for a cluster that has its plain rules already. */
interface Features {
  readonly racks: readonly number[];
  readonly capacities: readonly number[];
  readonly uses: readonly number[];
  readonly placement: PlacementStrategy;
  readonly isPromotable: boolean;
  readonly draws: readonly {
    readonly kind: 'when' | 'only' | 'ticket' | 'together' | 'in-order' | 'rack';
    readonly a: number;
    readonly b: number;
    readonly score: number;
    readonly flag: boolean;
  }[];
}

const features: fc.Arbitrary<Features> = fc.record({
  racks: fc.array(fc.nat(1), { minLength: 4, maxLength: 4 }),
  capacities: fc.array(fc.integer({ min: 2, max: 9 }), { minLength: 4, maxLength: 4 }),
  uses: fc.array(fc.nat(4), { minLength: 8, maxLength: 8 }),
  placement: fc.constantFrom('default', 'minimal', 'utilization', 'balanced'),
  isPromotable: fc.boolean(),
  draws: fc.array(
    fc.record({
      kind: fc.constantFrom('when', 'only', 'ticket', 'together', 'in-order', 'rack'),
      a: fc.nat(30),
      b: fc.nat(30),
      score: fc.constantFrom(INFINITY_SCORE, -INFINITY_SCORE, 100, -100, 3),
      flag: fc.boolean(),
    }),
    { maxLength: 4 },
  ),
});

/** A small cluster's configuration with racks, capacity, conditions, tickets, sets and promotable clones. */
export const featureConfigs: fc.Arbitrary<ClusterConfig> = fc
  .tuple(configs, features)
  .map(([config, drawn]) => withFeatures(config, drawn));

function withFeatures(config: ClusterConfig, drawn: Features): ClusterConfig {
  const nodes = Object.fromEntries(
    nodeNames.map((name, index) => [
      name,
      {
        ...defaultNode,
        attributes: { rack: `r${drawn.racks[index] ?? 0}` },
        capacity: { memory: drawn.capacities[index] ?? 9 },
      },
    ]),
  );
  const resources = config.resources.map((resource, index) =>
    withUses(resource, drawn.uses[index % drawn.uses.length] ?? 0, drawn.isPromotable),
  );
  const options = { ...config.options, placement: drawn.placement };
  const rules = [...config.rules, ...drawn.draws.flatMap((draw, at) => ruleOf(config, draw, at))];
  return { ...config, nodes, resources, options, rules };
}

function withUses(resource: ResourceConfig, memory: number, isPromotable: boolean): ResourceConfig {
  const using = (primitive: PrimitiveConfig): PrimitiveConfig => ({
    ...primitive,
    uses: { memory },
  });
  switch (resource.kind) {
    case 'primitive':
      return using(resource);
    case 'group':
      return { ...resource, members: resource.members.map(using) };
    case 'clone':
      return isPromotable ? { ...resource, promotable: { max: 1, maxPerNode: 1 } } : resource;
    default:
      return resource;
  }
}

/** Sets name top-level resources in the order in which they are written, so that none run in circles. */
function ruleOf(
  { resources }: ClusterConfig,
  { kind, a, b, score, flag }: Features['draws'][number],
  at: number,
): readonly Rule[] {
  const low = resources[Math.min(a % resources.length, b % resources.length)];
  const high = resources[Math.max(a % resources.length, b % resources.length)];
  if (low === undefined || high === undefined) return [];
  const id = `f${at}`;
  const resource: ResourceId = high.id;
  const rack: Condition = { kind: 'compare', name: 'rack', sign: '=', value: 'r0', from: 'text' };
  switch (kind) {
    case 'when':
      return [{ kind: 'condition', id, resource, when: rack, score }];
    case 'only': {
      const nodes = flag ? [nodeId('alpha'), nodeId('bravo')] : [nodeId('charlie')];
      return [{ kind: 'only', id, resource, nodes, ...(flag ? { when: rack } : {}) }];
    }
    case 'ticket':
      return [{ kind: 'ticket', id, ticket: 'berlin', resources: [{ resource }] }];
    case 'rack':
      if (low === high) return [];
      return [{ kind: 'colocation', id, dependent: high.id, primary: low.id, score, by: 'rack' }];
    case 'together':
      if (low === high) return [];
      return [
        {
          kind: 'colocation-sets',
          id,
          score,
          sets: [{ resources: [low.id, high.id], sequential: flag }],
        },
      ];
    case 'in-order':
      if (low === high) return [];
      return [
        {
          kind: 'order-sets',
          id,
          strength: flag ? 'mandatory' : 'optional',
          symmetrical: true,
          sets: [{ resources: [low.id] }, { resources: [high.id] }],
        },
      ];
  }
}
