import * as z from 'zod';
import { PARTS_LEVEL } from '../levels.ts';
import { clusterSettings } from '../settings/cluster.ts';
import { nodeSettings } from '../settings/nodes.ts';
import { shapeOf } from './declared-settings.ts';
import { compounds, type FeatureKey, featureKeys } from './feature-config.ts';
import { fenceDeviceShape, fencingShape } from './fencing-schema.ts';
import { requiredKeys } from './known-keys.ts';
import { partShape } from './named-parts/read-parts.ts';
import {
  bundleShape,
  cloneShape,
  groupShape,
  metaShape,
  monitorShape,
  operationDefaultsShape,
  primitiveShape,
  templateShape,
  variantShape,
  whenShape,
} from './resource-schema.ts';
import { ruleShapes, setShape } from './rules/rule-schema.ts';
import { type Shape, since, text } from './shape-parts.ts';

/** A strict object in which only the named keys must be there. */
function strict(shape: Shape, required: readonly string[] = []): z.ZodType {
  const fields = Object.entries(shape).map(([key, type]): [string, z.ZodType] => [
    key,
    required.includes(key) ? type : type.optional(),
  ]);
  return z.strictObject(Object.fromEntries(fields));
}

function monitorSchema(): z.ZodType {
  const one = strict(monitorShape);
  return z
    .union([one, z.array(one), z.literal('off'), z.literal(false)])
    .meta({ description: 'recurring checks: every 10s by default; `off` for none' });
}

function parametersSchema(): z.ZodType {
  const special: Shape = Object.assign({}, ...compounds.map(({ parameters }) => parameters));
  return z
    .object(special)
    .partial()
    .catchall(text)
    .meta({ description: 'parameters of the agent' });
}

function ruleSchema(): z.ZodType {
  const required: Readonly<Record<string, readonly string[]>> = requiredKeys;
  const verbs = Object.entries(ruleShapes).map(([verb, shape]) => {
    const whole = { ...shape, ...('sets' in shape ? { sets: setsSchema() } : {}) };
    return z.strictObject({ [verb]: strict(whole, required[verb] ?? []) });
  });
  return z.union(verbs);
}

function setsSchema(): z.ZodType {
  return z.array(z.union([setShape.resources, strict(setShape, ['resources'])]));
}

function variantsSchema(): z.ZodType {
  return z.array(strict({ ...variantShape, ...metaShape }, ['when']));
}

/** One map, or a list of maps. */
function oneOrMore(one: z.ZodType): z.ZodType {
  return z.union([one, z.array(one)]);
}

function mapOf(shape: Shape, required: readonly string[]): z.ZodType {
  return z.record(z.string(), strict(shape, required)).optional();
}

function featureSchema(key: FeatureKey): z.ZodType {
  const schema =
    key.kind === 'named'
      ? mapOf(key.shape, key.required ?? [])
      : strict(shapeOf(key.settings)).optional();
  return schema.meta(since(key.level));
}

/** JSON Schema (draft 2020-12) of the configuration file, for editors. */
export function configJsonSchema(): unknown {
  const operations = { monitor: monitorSchema(), ...metaShape };
  const variants = variantsSchema();
  const defaults = z.strictObject({
    resources: oneOrMore(strict({ ...whenShape, ...metaShape })).optional(),
    operations: oneOrMore(strict(operationDefaultsShape)).optional(),
  });
  const whole = z
    .strictObject({
      cluster: z.string().meta({ description: 'name of the cluster' }).optional(),
      part: z
        .string()
        .meta({ description: 'name of the part that this file has', ...since(PARTS_LEVEL) })
        .optional(),
      options: strict(shapeOf(clusterSettings)).optional(),
      nodes: z.record(z.string(), strict(shapeOf(nodeSettings))).optional(),
      resources: mapOf(
        { ...primitiveShape, ...operations, variants, with: parametersSchema() },
        [],
      ),
      groups: mapOf({ ...groupShape, ...metaShape, variants }, requiredKeys.group),
      clones: mapOf({ ...cloneShape, ...metaShape, variants }, requiredKeys.clone),
      bundles: mapOf({ ...bundleShape, ...metaShape, variants }, requiredKeys.bundle),
      templates: mapOf({ ...templateShape, ...operations }, requiredKeys.template),
      tags: z.record(z.string(), z.array(z.string())).optional(),
      defaults: defaults.optional(),
      rules: z.array(ruleSchema()).optional(),
      fencing: strict({
        ...fencingShape,
        devices: z.record(z.string(), strict(fenceDeviceShape, ['nodes'])),
      }).optional(),
      ...Object.fromEntries(featureKeys.map((key) => [key.key, featureSchema(key)])),
      parts: mapOf(partShape, []).meta(since(PARTS_LEVEL)),
    })
    .meta({
      title: 'holdfast configuration',
      if: { required: ['part'] },
      else: { required: ['cluster'] },
    });
  return z.toJSONSchema(whole, { io: 'input', reused: 'inline' });
}
