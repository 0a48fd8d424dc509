import type { Target } from '../measurement.ts';

export const units = {
  'services on the node': '',
  'first answer': 'ms',
  'last answer': 'ms',
  'last answer after the quorum': 'ms',
  'without an answer': '',
  'moved twice': '',
  'other processes replaced': '',
  elections: '',
  failures: '',
  'events not read': '',
  'processor time': 'ms',
  'lines printed': '',
  'processor of the busiest node': '% of a core',
  'memory of the largest node': 'MiB',
} as const;

export type Figure = keyof typeof units;
export type Figures = { readonly [Name in Figure]?: number | undefined };

/** `plain` and `health` are holdfast without and with that key. */
export const setUps = ['floor', 'plain', 'health'] as const;
export type SetUp = (typeof setUps)[number];

const LEADER_LOST_MAX_MS = 1300;
/** The processor time for 300 services, against that for 100. */
export const growthTarget: Target = { medianMost: 3.6 };

const harms: readonly Figure[] = [
  'without an answer',
  'moved twice',
  'other processes replaced',
  'failures',
];

export function targetOf(
  setUp: SetUp,
  count: number,
  event: string,
  figure: Figure,
): Target | undefined {
  if (setUp === 'floor') return undefined;
  if (harms.includes(figure)) return { maxMost: 0 };
  const what = `${event}: ${figure}`;
  if (count === 1 && what === 'power-off: last answer') return { maxMost: LEADER_LOST_MAX_MS };
  const medians: Readonly<Record<string, number>> = {
    'apply: last answer': 8000,
    'power-off: first answer': 1500,
    'power-off: last answer': 3000,
    'standby: last answer': 5000,
    'boot: last answer after the quorum': 10_000,
    'idle: processor of the busiest node': setUp === 'health' ? 10 : 5,
    'idle: memory of the largest node': 180,
  };
  const medianMost = medians[what];
  return count === 100 && medianMost !== undefined ? { medianMost } : undefined;
}
