import { itemsIn } from '../readiness/lacks.ts';

/** A node reports the weaknesses of its host in this attribute, as JSON. It is absent while there are none. */
export const weaknessAttribute = 'weaker';

/** A protection that a host does not allow, as in an unprivileged container. holdfast runs without it. */
export interface Weakness {
  /** For programs: `no-real-time`. */
  readonly kind: string;
  /** What is missing and what follows from that. It follows `on alpha, `. */
  readonly text: string;
  /** What to do on that host. */
  readonly fix: string;
}

/** An attribute that a user has set under this name to something else is ignored. */
export function weaknessesIn(
  attributes: Readonly<Record<string, string>> = {},
): readonly Weakness[] {
  return itemsIn<Weakness>(attributes[weaknessAttribute]).filter((item): item is Weakness =>
    [item.kind, item.text, item.fix].every((value) => typeof value === 'string'),
  );
}
