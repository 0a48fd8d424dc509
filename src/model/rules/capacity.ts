import type { ClusterConfig } from '../config.ts';

/** Amounts by name: `{ cpu: 2, memory: 4000 }`. A name that is missing counts as 0. */
export type Amounts = Readonly<Record<string, number>>;

/** With `placement: default`, no node is ever full. */
export function countsCapacity({ options }: Pick<ClusterConfig, 'options'>): boolean {
  return options.placement !== 'default';
}

/** Whether a node that runs nothing has room for this. */
export function hasCapacity(
  config: Pick<ClusterConfig, 'options' | 'nodes'>,
  uses: Amounts | undefined,
  node: string,
): boolean {
  return (
    !countsCapacity(config) || timesFitting(uses ?? {}, config.nodes[node]?.capacity ?? {}) > 0
  );
}

/** How many times this fits into what is free; infinite if it needs nothing. */
export function timesFitting(needed: Amounts, free: Amounts): number {
  const times = Object.entries(needed).map(([name, amount]) =>
    amount <= 0 ? Number.POSITIVE_INFINITY : Math.max(0, Math.floor((free[name] ?? 0) / amount)),
  );
  return Math.min(Number.POSITIVE_INFINITY, ...times);
}

/** What is left after something has taken this that many times. It may be less than nothing. */
export function withoutUse(free: Amounts, used: Amounts = {}, times: number = 1): Amounts {
  const rest = { ...free };
  for (const [name, amount] of Object.entries(used))
    rest[name] = (free[name] ?? 0) - amount * times;
  return rest;
}
