import * as z from 'zod';
import type { RoleWord } from '../config.ts';

/** Largest score that people may write; beyond it is `infinity`. */
export const SCORE_MAX = 1_000_000;

/** `true` or `false`. */
export function flag(description: string): z.ZodBoolean {
  return z.boolean().meta({ description });
}

/** A value that is handed on as text, exactly as it is written: `0080` stays `0080`. */
export const text: z.ZodType = z
  .union([z.string(), z.number(), z.boolean()], { error: 'must be a text, number, true or false' })
  .meta({ description: 'handed on as text, exactly as written' });

/** Checked by own code, which gives better messages than zod. */
export const anything: z.ZodUnknown = z.unknown();

/** Checked by hand, too. */
export const name: z.ZodString = z.string().meta({
  description: 'letters, digits, `-`, `_` and `.`, at most 64',
});

/** The checks of the keys of a map; the required keys are listed separately. */
export type ShapeOf<Fields> = { readonly [K in keyof Fields]-?: z.ZodType<Fields[K]> };

/** Amounts by name: of a node, or of what a resource takes. */
export const amounts: z.ZodRecord<z.ZodString, z.ZodInt> = z.record(
  z.string(),
  z.int().min(-SCORE_MAX).max(1_000_000_000_000),
);

/** The checks of any map. */
export type Shape = Readonly<Record<string, z.ZodType>>;

export const roleWords = ['started', 'stopped', 'promoted', 'unpromoted'] as const;

/** One of them. */
export const role: z.ZodType<RoleWord> = z.enum(roleWords);

/** Condition of a rule or variant. */
export const when: z.ZodString = z.string().meta({
  description: 'on each node for which this holds: `rack = r1 and memory >= 64`',
});

/** The keyword of the JSON schema for the feature level from which every node can read a key or a word. */
export const LEVEL_KEYWORD = 'x-feature-level';

/** Metadata for a key or a word that the first release did not have. */
export function since(level: number | undefined): Readonly<Record<string, number>> {
  return level === undefined ? {} : { [LEVEL_KEYWORD]: level };
}
