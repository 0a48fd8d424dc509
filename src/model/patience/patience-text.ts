import type { Patience } from './patience.ts';

/** The waits that protect one resource, for `why`. An absent one: the usual times apply. */
export type Waits = Readonly<Partial<Record<keyof typeof awaited, Patience | undefined>>>;

const awaited = {
  node: 'for its node if that is silent',
  health: 'for an answer to its health check',
  connection: 'for a lost carrier',
} as const;

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** A clause that follows "because". */
export function patienceCause({ resource, why, restartMs = 0 }: Patience): string {
  return {
    written: `patience is set for ${resource}`,
    promoted: `${resource} is promoted`,
    database: `${resource} is a database`,
    machine: `${resource} is a virtual machine`,
    memory: `${resource} holds much memory`,
    busy: `${resource} is busy`,
    measured: `a restart of ${resource} takes ${secondsText(restartMs)}`,
    unknown: `the cluster has not yet seen how long ${resource} takes to start`,
  }[why];
}

/** One sentence for each cause. */
export function waitsTexts(waits: Waits): readonly string[] {
  const all = Object.entries(awaited).flatMap(([name, what]) => {
    const wait = waits[name as keyof Waits];
    return wait ? [{ text: `${secondsText(wait.ms)} ${what}`, cause: patienceCause(wait) }] : [];
  });
  return [...Map.groupBy(all, ({ cause }) => cause)].map(
    ([cause, same]) => `patience: ${same.map(({ text }) => text).join(', ')}, because ${cause}`,
  );
}
