import * as z from 'zod';
import { featureKindsText } from '../kinds/kinds.ts';
import { bundleSettings, cloneSettings, groupSettings } from '../settings/copies.ts';
import { guestSettings, monitorSettings, operationSettings } from '../settings/operations.ts';
import { resourceSettings } from '../settings/resources.ts';
import { mapOf, shapeOf } from './declared-settings.ts';
import { amounts, name, type Shape, since, text } from './shape-parts.ts';

const { timeoutMs, onFail } = operationSettings;
const operation = mapOf(operationSettings);

/** Keys that primitives, groups, clones and bundles share. */
export const metaShape: Shape = {
  ...shapeOf(resourceSettings),
  migrate: z
    .union([z.boolean(), operation], { error: 'must be true, false or { timeout, on-fail }' })
    .meta({ description: resourceSettings.migrate.means }),
};

/** The keys of `monitor:`. */
export const monitorShape: Shape = shapeOf(monitorSettings);

type Named<Key extends string> = { readonly [Name in Key]: z.ZodString };

/** The keys of a template, beside `metaShape` and `monitor`. */
export const templateShape: Shape & { readonly agent: z.ZodString; readonly uses: typeof amounts } =
  {
    agent: z.string().meta({
      description: `ocf:PROVIDER:TYPE, systemd:UNIT, lsb:SCRIPT, process, ${featureKindsText} or address`,
    }),
    with: z.record(z.string(), text).meta({ description: 'parameters of the agent' }),
    uses: amounts.meta({ description: 'what it takes of the `capacity` of its node: { cpu: 2 }' }),
    start: operation,
    stop: operation,
    promote: operation,
    demote: operation,
    probe: mapOf({ onFail }),
    notify: mapOf(
      { timeoutMs },
      'must be { timeout }; whether copies are notified is a setting of the clone',
    ).meta(since(5)),
  };

const variants = z
  .array(z.unknown())
  .meta({ description: 'what is different where `when` holds: a list of maps' });

/** The keys of a primitive resource, beside `metaShape` and `monitor`. */
export const primitiveShape: typeof templateShape & Named<'template' | 'inside'> = {
  template: name.meta({ description: 'the template from which it has what it does not say' }),
  ...templateShape,
  variants,
  guest: mapOf(guestSettings).meta({
    description: 'it is a machine that becomes a node of the cluster',
  }),
  inside: name.meta({ description: 'the resource (container, machine) inside which it lives' }),
};

/** The keys of a variant, beside `metaShape`. */
export const variantShape: Shape & Named<'when'> = {
  when: z.string().meta({ description: 'the condition, such as `site = north`' }),
  with: z.record(z.string(), text),
};

/** The keys of a group, beside `metaShape`. */
export const groupShape: Shape & Named<'inside'> & { readonly members: z.ZodArray<z.ZodString> } = {
  inside: name.meta({ description: 'the resource (container, machine) inside which it lives' }),
  members: z.array(name).min(1).meta({
    description: 'run together on one node; start in this order, stop in the reverse one',
  }),
  ...shapeOf(groupSettings),
  variants,
};

/** The keys of a clone, beside `metaShape`. */
export const cloneShape: Shape & Named<'of'> = {
  of: name.meta({ description: 'the primitive or group of which copies run' }),
  ...shapeOf(cloneSettings),
  variants,
};

/** The keys of a bundle, beside `metaShape`. */
export const bundleShape: Shape & Named<'of'> = {
  of: name.meta({ description: 'the primitive that runs inside each container' }),
  ...shapeOf(bundleSettings),
  variants,
};

/** The keys that a primitive, group, clone or bundle can have. */
export const resourceKeys: readonly string[] = [
  'monitor',
  ...[primitiveShape, metaShape, groupShape, cloneShape, bundleShape].flatMap((shape) =>
    Object.keys(shape),
  ),
];

/** The condition of an entry of `defaults`. */
export const whenShape: Named<'when'> = {
  when: z.string().meta({ description: 'the condition, such as `agent = ocf:heartbeat:pgsql`' }),
};

/** The keys of `defaults:`. */
export const defaultsKeys: readonly string[] = ['resources', 'operations'];

/** The keys of `defaults: { operations: … }`. */
export const operationDefaultsShape: Shape & Named<'when'> = {
  when: z.string().meta({ description: 'the condition, such as `operation = monitor`' }),
  ...shapeOf(operationSettings),
};
