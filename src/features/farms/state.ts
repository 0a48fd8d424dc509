import { canonicalJson } from '../../base/canonical-json.ts';
import { cleanText } from '../../base/clean-text.ts';
import { nodeId } from '../../model/ids.ts';
import { nameFault } from '../../model/name-fault.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import type { Body, Section, SectionEntry } from '../../sections/section.ts';
import {
  type BackEnd,
  type BackEndState,
  type BalancerStatus,
  backEndStates,
} from './model/farm-status.ts';
import type { FarmConfig } from './model.ts';

/** By farm and node. */
type Balancers = Map<string, BalancerStatus>;
type Report = { readonly kind: 'report' } & Omit<BalancerStatus, 'sinceMs'>;

const BACK_ENDS_MAX = 2000;
const TEXT_MAX_CHARS = 300;

/** What the balancers of the load balancer farms report. The farms themselves are in the configuration. */
export const farms: Section<Balancers, Report, BalancerStatus> = {
  name: 'farms',
  level: 7,
  requests: {
    balancers: {
      kind: 'read',
      role: 'view',
      keys: [],
      means:
        'each balancer of a farm with the back ends that it sees; without `backEnds` HAProxy does not answer there',
      read: (state) => [...state.values()],
    },
    report: {
      kind: 'write',
      role: 'admin',
      keys: ['farm', 'node', 'backEnds', 'trouble'],
      means: '`done`. Agents report their own balancers',
      check: ({ farm, node, backEnds, trouble }) =>
        nameFault(farm, 'farm') ??
        nameFault(node, 'node') ??
        (backEnds === undefined || (Array.isArray(backEnds) && backEnds.every(isBackEnd))
          ? undefined
          : 'backEnds must be a list of { address, state, reason }') ??
        (trouble === undefined || isTexts(trouble) ? undefined : 'trouble must be a list of texts'),
      text: ({ farm, node }) => `the balancer of the farm ${farm} on ${node}`,
      write: (_state, body) => ({ kind: 'append', command: reportOf(body) }),
    },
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

function isBackEnd(value: unknown): value is BackEnd {
  const { address, state, reason } = Object(value);
  return (
    typeof address === 'string' &&
    backEndStates.some((item) => item === state) &&
    (reason === undefined || typeof reason === 'string')
  );
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function reportOf({ farm, node, backEnds, trouble }: Body): Report {
  const seen = Array.isArray(backEnds) ? backEnds.filter(isBackEnd).slice(0, BACK_ENDS_MAX) : [];
  return {
    kind: 'report',
    farm: String(farm),
    node: nodeId(String(node)),
    ...(backEnds === undefined
      ? {}
      : {
          backEnds: seen.map(({ address, state, reason }) => ({
            address: cleanText(address, TEXT_MAX_CHARS),
            state: state as BackEndState,
            ...(reason === undefined ? {} : { reason: cleanText(reason, TEXT_MAX_CHARS) }),
          })),
        }),
    ...(isTexts(trouble)
      ? { trouble: trouble.map((text) => cleanText(text, TEXT_MAX_CHARS)) }
      : {}),
  };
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
