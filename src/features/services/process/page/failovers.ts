import type { InstanceId, NodeId } from '../../../../model/ids.ts';
import type { TimelineSpan } from '../../../../model/timeline.ts';

/** Instances that were away together: they moved, or were restarted where they were. */
export interface Failover {
  readonly instances: readonly InstanceId[];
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

/** The parts of a group stop and start one after the other. */
const TOGETHER_MS = 10_000;

/** The failovers in a timeline, newest first. `spans`: by instance, each oldest first. */
export function failoversOf(spans: readonly TimelineSpan[]): readonly Failover[] {
  const single = spans.flatMap((span, i): readonly Failover[] => {
    const [before, after] = [spans[i - 1], spans[i + 1]];
    const { instance, fromMs: atMs, untilMs, why, isAtMost } = span;
    if (span.isUnknown === true) return [];
    if (span.node !== undefined || before?.instance !== instance) return [];
    const to = after?.instance === instance ? after.node : undefined;
    const awayMs = untilMs === undefined ? undefined : untilMs - atMs;
    return before.node === undefined
      ? []
      : [
          {
            instances: [instance],
            atMs,
            from: before.node,
            to,
            awayMs,
            why,
            ...(isAtMost && { isAtMost }),
          },
        ];
  });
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
  const isAgain = next.instances.some((instance) => first.instances.includes(instance));
  return isSameWay && !isAgain && next.atMs - first.atMs <= TOGETHER_MS;
}

function joined(first: Failover, next: Failover): Failover {
  const isOver = first.awayMs !== undefined && next.awayMs !== undefined;
  return {
    ...first,
    instances: [...first.instances, ...next.instances],
    awayMs: isOver ? Math.max(first.awayMs, next.awayMs) : undefined,
  };
}
