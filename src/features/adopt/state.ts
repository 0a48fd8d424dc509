import type { NodeId } from '../../model/ids.ts';
import { DISARM_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { Section } from '../../sections/section.ts';
import { joinedNotes, type Notes, noNotes } from './model/notes.ts';

/** One time of watching. `index` is that of the entry which began it. */
interface Period {
  readonly index: number;
  readonly manager: string;
  readonly sinceMs: number;
}

/** Notes of one node. Its batches have growing serial numbers, so that a repeated one counts once. */
export interface Batch extends Notes {
  readonly period: Period;
  readonly node: NodeId;
  readonly serial: number;
}

export interface Watched extends Notes {
  readonly period: Period;
  readonly serials: readonly (readonly [node: NodeId, serial: number])[];
}

interface State {
  newest: Watched | undefined;
}

export function serialOf({ newest }: State, node: NodeId): number {
  return newest?.serials.find(([other]) => other === node)?.[1] ?? 0;
}

/** The notes of the newest period in which the cluster has watched another manager. */
export const adopt: Section<State, Batch, Watched> = {
  name: 'adopt',
  level: DISARM_LEVEL,
  requests: {},
  empty: () => ({ newest: undefined }),
  apply(state, batch) {
    const { period, node, serial } = batch;
    const { newest } = state;
    if (serial <= serialOf(state, node)) return unchanged;
    const serials = [
      ...(newest?.serials.filter(([other]) => other !== node) ?? []),
      [node, serial] as const,
    ];
    const age = (newest?.period.index ?? 0) - period.index;
    if (newest === undefined || age < 0)
      state.newest = { ...joinedNotes(noNotes, batch), period, serials };
    else state.newest = { ...newest, ...(age === 0 && joinedNotes(newest, batch)), serials };
    return applied;
  },
  save: ({ newest }) => (newest === undefined ? [] : [newest]),
  load(state, [item]): void {
    state.newest = item ?? state.newest;
  },
  removed(state, node): void {
    const { newest } = state;
    state.newest = newest && {
      ...newest,
      serials: newest.serials.filter(([other]) => other !== node),
    };
  },
};
