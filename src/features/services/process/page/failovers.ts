import type { NodeId, ResourceId } from '../../../../model/ids.ts';
import { downtimesIn } from '../../../../timeline/timeline.ts';
import type { Stretch } from '../../../../timeline/track.ts';

/** A group, a clone or a single resource, with the stretches of all its primitives. */
export interface ServicePast {
  readonly name: ResourceId;
  readonly stretches: readonly Stretch[];
}

/** Services that were away together: they moved, or were restarted where they were. */
export interface Failover {
  readonly resources: readonly ResourceId[];
  /** Wall clock, ms since 1970. */
  readonly atMs: number;
  readonly from: NodeId;
  /** Undefined: they do not run again yet. */
  readonly to: NodeId | undefined;
  /** The longest time that one of them was away; undefined: it lasts. */
  readonly awayMs: number | undefined;
  readonly why: string | undefined;
  /** The resources may have worked for long after `atMs`. */
  readonly isAtMost?: true;
}

/** The services of a node stop and start one after the other. */
const TOGETHER_MS = 10_000;

/** The failovers of services, newest first. Each lasts as long as `holdfast timeline` counts its downtime. */
export function failoversOf(services: readonly ServicePast[]): readonly Failover[] {
  const single = services.flatMap(({ name, stretches }) =>
    downtimesIn(stretches).flatMap(({ fromMs: atMs, untilMs, why, isAtMost }): Failover[] => {
      const placed = stretches.filter(({ node }) => node !== undefined);
      const from = placed.find((stretch) => stretch.untilMs === atMs)?.node;
      if (from === undefined) return [];
      const to = placed.find((stretch) => stretch.fromMs === untilMs)?.node;
      const awayMs = untilMs === undefined ? undefined : untilMs - atMs;
      return [{ resources: [name], atMs, from, to, awayMs, why, ...(isAtMost && { isAtMost }) }];
    }),
  );
  const together: Failover[] = [];
  for (const next of single.toSorted((a, b) => a.atMs - b.atMs)) {
    const at = together.findLastIndex((item) => isWith(item, next));
    const first = together[at];
    if (first === undefined) together.push(next);
    else together[at] = joined(first, next);
  }
  return together.toReversed();
}

function isWith(first: Failover, next: Failover): boolean {
  const isSameWay = first.from === next.from && first.to === next.to;
  const isAgain = next.resources.some((name) => first.resources.includes(name));
  return isSameWay && !isAgain && next.atMs - first.atMs <= TOGETHER_MS;
}

function joined(first: Failover, next: Failover): Failover {
  const isOver = first.awayMs !== undefined && next.awayMs !== undefined;
  return {
    ...first,
    resources: [...first.resources, ...next.resources],
    awayMs: isOver ? Math.max(first.awayMs, next.awayMs) : undefined,
  };
}
