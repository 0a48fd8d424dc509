import type { ResourceId } from '../ids.ts';
import { parseUtc, utcText } from '../text/utc-time.ts';

/**
 * Which nodes have the data of a clone with `replace-after`, as permanent attributes of the nodes:
 *
 *     copy-of-database  fit                           it was fit there when it last ran
 *     copy-of-database  since 2026-11-20T14:00:00Z    it has not been fit there since then
 */
const prefix = 'copy-of-';

/** `sinceMs`: wall clock; undefined while the copy runs and is fit. */
export interface HeldCopy {
  readonly sinceMs: number | undefined;
}

export function copyAttribute(clone: ResourceId): string {
  return `${prefix}${clone}`;
}

export function heldCopyText({ sinceMs }: HeldCopy): string {
  return sinceMs === undefined ? 'fit' : `since ${utcText(sinceMs)}`;
}

/** Undefined: the node has none. */
export function readHeldCopy(text: string | undefined): HeldCopy | undefined {
  if (text === 'fit') return { sinceMs: undefined };
  const sinceMs = text?.startsWith('since ') ? parseUtc(text.slice('since '.length)) : undefined;
  return sinceMs === undefined ? undefined : { sinceMs };
}

export function isCopyAttribute(name: string): boolean {
  return name.startsWith(prefix);
}

/** The names of attributes by which a node says that it has copies. */
export function copyAttributesIn(values: Readonly<Record<string, string>>): readonly string[] {
  return Object.keys(values).filter(
    (name) => isCopyAttribute(name) && readHeldCopy(values[name]) !== undefined,
  );
}
