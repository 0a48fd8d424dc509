import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { INFINITY_SCORE, type Rule } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { type Bug, replaceMethod } from './bug.ts';

const search = {
  rule: 'last copy',
  seedsMax: 40,
  nodes: 2,
  kinds: [],
  features: ['mistakes'],
} as const;

/** Bugs with which a mistake of a user ends a service. */
export const mistakeBugs: readonly Bug[] = [
  {
    ...search,
    name: 'lack-not-reported',
    firstSeed: 8,
    what: 'a resource is stopped for a start that its node knows to fail',
    node: () => (input, step) =>
      step(input.kind === 'update-prepared' ? { ...input, lack: undefined } : input),
  },
  {
    ...search,
    name: 'secret-restarts-last-copy',
    what: 'a wrong secret also restarts the copies that still work',
    methods: () => [
      replaceMethod(ClusterState, 'changes', (changes) => {
        const all = changes();
        const asked =
          all.revisions?.filter(
            ({ due, lacks }) => due?.rule === 'restart-asked' && due.secret && !lacks,
          ) ?? [];
        return { ...all, changed: [...all.changed, ...asked.map((it) => it.instance)] };
      }),
    ],
  },
  {
    ...search,
    name: 'infinite-score-binds',
    firstSeed: 5,
    what: 'an infinite preference keeps the address from the server that works',
    methods: () => [
      replaceMethod(ClusterState, 'schedulerInput', (schedulerInput, [wallMs]) => {
        const input = schedulerInput(wallMs);
        return (
          input && { ...input, config: { ...input.config, rules: input.config.rules.map(binding) } }
        );
      }),
    ],
  },
];

function binding(rule: Rule): Rule {
  if (rule.kind !== 'location' || rule.resource !== 'front' || rule.score !== INFINITY_SCORE)
    return rule;
  return { ...rule, kind: 'only', resource: resourceId('vip'), nodes: [rule.node] };
}
