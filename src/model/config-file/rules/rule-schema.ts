import * as z from 'zod';
import type { RoleWord, RuleAction } from '../../config.ts';
import { flag, name, role, SCORE_MAX, type ShapeOf, since, when } from '../shape-parts.ts';

export interface AttributeScore {
  readonly attribute: string;
}

const score: z.ZodType<number | 'infinity'> = z
  .union([z.int().min(0).max(SCORE_MAX), z.literal('infinity')], {
    error: `must be a whole number from 0 to ${SCORE_MAX}, or infinity`,
  })
  .meta({ description: 'how much it matters; the larger wins' });
const wish: z.ZodType<number | 'infinity' | AttributeScore> = z.union(
  [score, z.strictObject({ attribute: z.string() })],
  {
    error:
      `must be a whole number from 0 to ${SCORE_MAX}, infinity, ` +
      'or { attribute: NAME } of nodes',
  },
);
const ruleId: z.ZodString = name.meta({ description: 'name of the rule; made up if not given' });
const until: z.ZodString = z.string().meta({
  description: 'the rule ends by itself then: 2026-11-20T14:00:00Z',
});
/** Perhaps with a role before the name: `promoted db`. */
const part: z.ZodString = z.string().meta({
  description: 'a resource or tag; with a role before it where that matters: `promoted db`',
});
/** Perhaps with an action before the name: `promote db`. */
const step: z.ZodString = z.string().meta({
  description: 'a resource or tag; with an action before it if it is not start: `promote db`',
});

export interface LocationFields {
  readonly resource: string;
  readonly node: string;
  readonly when: string;
  readonly id: string;
  readonly until: string;
  readonly probe: 'never' | 'exclusive';
}

export interface OnlyFields extends Omit<LocationFields, 'node'> {
  readonly nodes: readonly string[];
}

export interface ColocationFields {
  readonly dependent: string;
  readonly with: string;
  readonly sets: readonly unknown[];
  readonly score: number | 'infinity';
  readonly by: string;
  readonly influence: boolean;
  readonly id: string;
}

export interface OrderFields {
  readonly first: string;
  readonly then: string;
  readonly sets: readonly unknown[];
  readonly optional: boolean;
  readonly serialize: boolean;
  readonly symmetrical: boolean;
  readonly restart: boolean;
  readonly require: 'all' | 'any';
  readonly id: string;
}

export interface TicketFields {
  readonly name: string;
  readonly resource: string | readonly string[];
  readonly 'on-loss': 'stop' | 'demote' | 'fence' | 'freeze';
  readonly id: string;
}

type WishFields = LocationFields & { readonly score: number | 'infinity' | AttributeScore };

export interface RuleShapes {
  readonly prefer: ShapeOf<WishFields>;
  readonly avoid: ShapeOf<LocationFields & { readonly score: number | 'infinity' }>;
  readonly never: ShapeOf<LocationFields>;
  readonly only: ShapeOf<OnlyFields>;
  readonly together: ShapeOf<ColocationFields>;
  readonly apart: ShapeOf<ColocationFields>;
  readonly order: ShapeOf<OrderFields>;
  readonly ticket: ShapeOf<TicketFields>;
}

export type RuleVerb = keyof RuleShapes;

const place: ShapeOf<Omit<LocationFields, 'node'>> = {
  resource: part,
  when,
  id: ruleId,
  until,
  probe: z.enum(['never', 'exclusive']).meta({
    description: 'never: the resource is not probed there; exclusive: it may run nowhere else',
  }),
};
const location: ShapeOf<LocationFields> = { ...place, node: name };
const sets: z.ZodType<readonly unknown[]> = z.array(z.unknown()).min(1).meta({
  description: 'several resources: a list of lists, or of { resources: […], … }',
});
const colocation: ShapeOf<ColocationFields> = {
  dependent: part,
  with: part,
  sets,
  score,
  by: z.string().meta({ description: 'by the value of this attribute of nodes: `rack`' }),
  influence: flag('false: the dependent has no say in where the other runs'),
  id: ruleId,
};
const requireShape = z.enum(['all', 'any']).meta({ description: 'any: one of them is enough' });

export const ruleShapes: RuleShapes = {
  prefer: { ...location, score: wish },
  avoid: { ...location, score },
  never: location,
  only: { ...place, nodes: z.array(name).min(1) },
  together: colocation,
  apart: colocation,
  order: {
    first: step,
    then: step,
    sets,
    optional: flag('only when both start or stop anyway'),
    serialize: flag('in any order, and never at the same time'),
    symmetrical: flag('false: stopping has no order'),
    restart: z.boolean().meta({
      description: 'false: the second keeps running while the first restarts or is stopped',
      ...since(15),
    }),
    require: requireShape,
    id: ruleId,
  },
  ticket: {
    name: name.meta({ description: 'the ticket, which a site holds or not' }),
    resource: z.union([part, z.array(part).min(1)], { error: 'must be a resource, or a list' }),
    'on-loss': z.enum(['stop', 'demote', 'fence', 'freeze']).meta({
      description: 'what a revoked ticket does to what runs',
    }),
    id: ruleId,
  },
};

export interface SetFields {
  readonly resources: readonly string[];
  readonly sequential: boolean;
  readonly require: 'all' | 'any';
  readonly role: RoleWord;
  readonly action: RuleAction;
  readonly score: number | 'infinity';
}

export const ruleActions = ['start', 'stop', 'promote', 'demote'] as const;

export const setShape: ShapeOf<SetFields> = {
  resources: z.array(name).min(1),
  sequential: flag('false: they do not wait for (or follow) each other'),
  require: requireShape,
  role,
  action: z.enum(ruleActions),
  score,
};
