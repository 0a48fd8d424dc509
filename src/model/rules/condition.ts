/** A condition on a node, a resource or the time, as rules, variants and defaults have it. */
export type Condition =
  | { readonly kind: 'all' | 'any'; readonly of: readonly Condition[] }
  | { readonly kind: 'not'; readonly of: Condition }
  | { readonly kind: 'defined'; readonly name: string }
  | Comparison
  | DateRange
  | DatePattern;

export type ComparisonSign = '=' | '!=' | '<' | '<=' | '>' | '>=';

/** How two texts are compared; undefined: as numbers if both are and the sign asks for an order. */
export type ComparedAs = 'text' | 'integer' | 'number' | 'version';

/** An attribute of the node (or, in defaults, a property of the resource) against a value. */
export interface Comparison {
  readonly kind: 'compare';
  readonly name: string;
  readonly sign: ComparisonSign;
  readonly value: string;
  /** Whether the value is a text, or the name of a parameter or setting of the resource. */
  readonly from: 'text' | 'with' | 'meta';
  readonly as?: ComparedAs;
}

/** A range of times, from and until inclusively, ms since 1970. */
export interface DateRange {
  readonly kind: 'range';
  readonly fromMs?: number;
  readonly untilMs?: number;
}

export const dateUnits = [
  'years',
  'months',
  'monthdays',
  'weekyears',
  'weeks',
  'weekdays',
  'yeardays',
  'hours',
  'minutes',
  'seconds',
] as const;
export type DateUnit = (typeof dateUnits)[number];

/** Whenever each of the named parts of the time (UTC) is in its range; Monday is weekday 1. */
export interface DatePattern {
  readonly kind: 'pattern';
  readonly parts: Readonly<Partial<Record<DateUnit, NumberRange>>>;
}

/** Both inclusive; without an end where it is undefined. */
export interface NumberRange {
  readonly low: number;
  readonly high: number | undefined;
}

export function speaksOfTime(condition: Condition): boolean {
  switch (condition.kind) {
    case 'all':
    case 'any':
      return condition.of.some(speaksOfTime);
    case 'not':
      return speaksOfTime(condition.of);
    case 'range':
    case 'pattern':
      return true;
    default:
      return false;
  }
}

/** The attributes that a condition reads. */
export function conditionNames(condition: Condition): readonly string[] {
  if ('name' in condition) return [condition.name];
  return 'of' in condition ? [condition.of].flat().flatMap(conditionNames) : [];
}
