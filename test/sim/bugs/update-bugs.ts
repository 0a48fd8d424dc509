import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** Mistakes about changes that reach copies one after the other. */
export const updateBugs: readonly Bug[] = [
  {
    name: 'restart-out-of-turn',
    rule: 'update',
    what: 'copies that need a restart do not wait for their turn',
    seedsMax: 20,
    firstSeed: 3,
    nodes: 3,
    features: ['updates'],
    methods: () => [
      replaceMethod(ClusterState, 'changes', (changes) => {
        const { changed, revisions = [], ...rest } = changes();
        const asked = revisions.filter(({ due }) => due?.rule === 'restart-asked');
        return { ...rest, revisions, changed: [...changed, ...asked.map((it) => it.instance)] };
      }),
    ],
  },
];
