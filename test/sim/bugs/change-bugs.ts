import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { SectionStates } from '../../../src/core/store/section-states.ts';
import { type Bug, replaceMethod } from './bug.ts';

const quiet = { seedsMax: 20, nodes: 3, kinds: [] } as const;

/** Mistakes that only the hosts show, or a cluster that should be at rest. */
export const changeBugs: readonly Bug[] = [
  {
    ...quiet,
    name: 'change-restarts-nothing',
    rule: 'change',
    what: 'a running resource keeps its former definition',
    features: ['resources'],
    firstSeed: 2,
    methods: () => [
      replaceMethod(ClusterState, 'changes', (changes) => ({ ...changes(), changed: [] })),
    ],
  },
  {
    ...quiet,
    name: 'section-keeps-removed',
    rule: 'rest',
    what: 'sections keep their records of removed resources',
    features: ['files'],
    methods: () => [replaceMethod(SectionStates, 'configured', () => {})],
  },
  {
    ...quiet,
    name: 'disarmed-with-automatic-ticket',
    rule: 'U5',
    what: 'a site is disarmed although another one takes its ticket after a time',
    features: ['tickets', 'disarm'],
    firstSeed: 5,
    methods: () => [replaceMethod(SectionStates, 'needLease', () => undefined)],
  },
];
