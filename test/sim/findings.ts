import type { Failure } from './observer.ts';

/** The classes of findings, the worst first. */
export const findingClasses = [
  'two owners',
  'lost change',
  'crash',
  'not at rest',
  'no recovery',
  'needless stop',
  'wrong screen',
] as const;

export type FindingClass = (typeof findingClasses)[number];

export interface Finding extends Failure {
  readonly class: FindingClass;
}

const rules: Partial<Record<FindingClass, readonly string[]>> = {
  'lost change': [
    ...['stray', 'old-definition', 'old-secret', 'unprotected'],
    ...['acknowledged-lost', 'made-once', 'logs-agree', 'states-agree', 'stale-read', 'section'],
    ...['due-forgotten', 'part-forgotten', 'wall-clock'],
    ...['commit-lost', 'commit-discarded', 'false-label'],
    ...['write-lost', 'plain-start'],
  ],
  crash: ['assert', 'replay'],
  'not at rest': ['unrest', 'leftover'],
  'needless stop': [
    'needless-outage',
    'hands-off',
    'listed-at-stop',
    'update-limit',
    'service-ended',
    'none-in-use',
    'blind-observer-decides',
    'service-chased',
  ],
  'wrong screen': ['truth', 'old-services', 'no-services', 'listed-when-dead', 'silent-and-green'],
};

/** The remaining rules of safety are those that prevent two owners. */
export function classified(failure: Failure): Finding {
  const listed = findingClasses.find((name) => rules[name]?.includes(failure.rule));
  const usual = failure.kind === 'liveness' ? 'no recovery' : 'two owners';
  return { ...failure, class: listed ?? usual };
}
