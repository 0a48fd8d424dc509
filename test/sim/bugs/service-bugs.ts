import type { ApiResponse } from '../../../src/api/requests.ts';
import { CurrentReads } from '../../../src/core/node/log/current-reads.ts';
import { CatalogKeeper } from '../../../src/features/services/node.ts';
import { LeaveFirst } from '../../../src/features/services/state/leave-first.ts';
import { type Bug, replaceMethod } from './bug.ts';

const CACHED_MS = 3000;

/** Mistakes in the list of services that clients use. */
export const serviceBugs: readonly Bug[] = [
  {
    name: 'stop-before-leaving',
    rule: 'services',
    what: 'an instance is stopped immediately, while clients of other nodes still get it',
    seedsMax: 8,
    services: true,
    nodes: 5,
    methods: () => [replaceMethod(LeaveFirst, 'msFor', () => 0)],
  },
  {
    name: 'old-list-at-start',
    rule: 'services',
    what: 'an agent that has just started answers with the list that it had on its disk',
    seedsMax: 60,
    firstSeed: 3,
    services: true,
    methods: () => [replaceMethod(CurrentReads, 'ask', (_ask, [respond]) => respond(true))],
  },
  {
    name: 'list-in-cache',
    rule: 'services',
    what: 'a node repeats its answer for three seconds',
    seedsMax: 8,
    services: true,
    nodes: 5,
    methods: () => {
      const cached = new WeakMap<CatalogKeeper, { answer: ApiResponse; untilMs: number }>();
      return [
        replaceMethod(CatalogKeeper, 'ask', (ask, [after, respond, context], keeper) =>
          ask(
            after,
            (fresh) => {
              const known = cached.get(keeper);
              const isOld = known === undefined || known.untilMs < context.now;
              const kept = isOld ? { answer: fresh, untilMs: context.now + CACHED_MS } : known;
              cached.set(keeper, kept);
              respond(kept.answer);
            },
            context,
          ),
        ),
      ];
    },
  },
];
