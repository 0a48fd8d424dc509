import { canonicalJson } from '../../base/canonical-json.ts';
import { cleanText } from '../../base/clean-text.ts';
import { oneOf, readMap, readText } from '../../model/arguments/readers.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import { readRequest, writeRequest } from '../../sections/section-request.ts';
import { type BackEnd, type BalancerStatus, backEndStates } from './model/farm-status.ts';
import type { FarmConfig } from './model.ts';
import { downEverywhere } from './state/down-everywhere.ts';

/** The balancers by farm and node. */
type Balancers = Map<string, BalancerStatus>;
type Report = { readonly kind: 'report' } & Omit<BalancerStatus, 'sinceMs'>;

const BACK_ENDS_MAX = 2000;
const TEXT_MAX_CHARS = 300;

/** What the balancers of the load balancer farms report. The farms themselves are in the configuration. */
export const farms: Section<Balancers, Report, BalancerStatus> = {
  name: 'farms',
  level: 7,
  requests: {
    balancers: readRequest({
      role: 'view',
      means:
        'each balancer of a farm with the back ends that it sees; without `backEnds` HAProxy does not answer there',
      read: (state) => [...state.values()],
    }),
    report: writeRequest({
      role: 'admin',
      args: {
        farm: { nameOf: 'farm' },
        node: { type: 'node' },
        backEnds: {
          listOf: readBackEnd,
          optional: true,
          means: 'each with `address`, `state` and `reason`',
        },
        trouble: { listOf: shortText, optional: true },
        certificate: { type: 'text', optional: true },
      },
      means: '`done`. Agents report their own balancers',
      text: ({ farm, node }) => `the balancer of the farm ${farm} on ${node}`,
      write: (_state, { farm, node, backEnds, trouble, certificate }) => ({
        kind: 'append',
        command: {
          kind: 'report',
          farm,
          node,
          ...(backEnds === undefined ? {} : { backEnds: backEnds.slice(0, BACK_ENDS_MAX) }),
          ...(trouble === undefined ? {} : { trouble }),
          ...(certificate === undefined ? {} : { certificate }),
        },
      }),
    }),
  },

  empty: () => new Map(),
  apply: reported,
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(keyOf(item), item);
  },
  configured(state, { config }): void {
    for (const [key, { farm, node }] of state) {
      if (!isPart(config?.farms, farm, node)) state.delete(key);
    }
  },
  doubt: (state, primitives, node, entry) =>
    downEverywhere([...state.values()], primitives, node, entry),
  removed(state, node): void {
    for (const [key, item] of state) if (item.node === node) state.delete(key);
  },
};

function keyOf({ farm, node }: Pick<BalancerStatus, 'farm' | 'node'>): string {
  return `${farm} ${node}`;
}

function isPart(known: readonly FarmConfig[] | undefined, farm: string, node: string): boolean {
  return known?.some(({ name, on }) => name === farm && on.includes(node)) ?? false;
}

function readBackEnd(value: unknown, key: string): BackEnd {
  const { address, state, reason } = readMap(value, key);
  return {
    address: shortText(address, `${key}.address`),
    state: oneOf(backEndStates)(state, `${key}.state`),
    ...(reason === undefined ? {} : { reason: shortText(reason, `${key}.reason`) }),
  };
}

function shortText(value: unknown, key: string): string {
  return cleanText(readText(value, key), TEXT_MAX_CHARS);
}

function reported(
  state: Balancers,
  { kind: _, ...report }: Report,
  { atMs: sinceMs, config, isMember }: SectionEntry,
): Outcome {
  const { farm, node } = report;
  if (!isMember(node) || !isPart(config?.farms, farm, node)) return unchanged;
  const before = state.get(keyOf(report));
  const fresh = { ...report, sinceMs: before?.sinceMs ?? sinceMs };
  if (canonicalJson(before) === canonicalJson(fresh)) return unchanged;
  state.set(keyOf(report), { ...report, sinceMs });
  return applied;
}
