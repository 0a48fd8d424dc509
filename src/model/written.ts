import {
  type ClusterConfig,
  defaultOptions,
  type ResourceConfig,
  type TemplateConfig,
  type WrittenDefaults,
} from './config.ts';
import { unitOf } from './kinds/kinds.ts';
import { operationTimeoutMs } from './resources/resource-settings.ts';
import { primitiveById } from './resources/resources.ts';

/*
 * The reader completes a configuration with defaults. A few settings mean something else when they are left out, so the
 * reader lists those of them that the file has with their default value (docs/dev/adr/0137).
 */

/** The options that mean something else when they are left out, with the values that the reader gives them then. */
export const unwrittenOptions: Pick<ClusterConfig['options'], 'onLeaseLost' | 'detectMinMs'> = {
  onLeaseLost: defaultOptions.onLeaseLost,
  detectMinMs: defaultOptions.detectMinMs,
};

/** The same for the operations of a systemd unit. */
export const unwrittenTimeouts = { startTimeoutMs: 60_000, stopTimeoutMs: 60_000 } as const;

/** A value that a profile or the two-node mode has changed counts as written. */
export function isOptionWritten(
  { options }: Pick<ClusterConfig, 'options'>,
  name: keyof typeof unwrittenOptions,
): boolean {
  return options[name] !== unwrittenOptions[name] || isListed(options, name);
}

/** The actions of a systemd unit for which neither the resource nor the defaults have a timeout. */
export function unitLimitedActions(
  { defaults }: Pick<ClusterConfig, 'defaults'>,
  primitive: TemplateConfig,
): readonly ('start' | 'stop')[] {
  const { agent, operations } = primitive;
  if (unitOf(agent) === undefined) return [];
  return (['start', 'stop'] as const).filter((action) => {
    const name = `${action}TimeoutMs` as const;
    const isWritten = operations[name] !== unwrittenTimeouts[name] || isListed(operations, name);
    return !isWritten && operationTimeoutMs(defaults, primitive, action, 0) === undefined;
  });
}

function isListed({ writtenDefaults = [] }: WrittenDefaults, name: string): boolean {
  return writtenDefaults.includes(name);
}

/** Lists the settings of `unwritten` that have the same value in `written`, or that a template lists. */
export function writtenDefaultsOf(
  unwritten: Readonly<Record<string, unknown>>,
  written: Readonly<Record<string, unknown>>,
  template: WrittenDefaults = {},
): WrittenDefaults {
  const writtenDefaults = Object.keys(unwritten).filter((name) =>
    written[name] === undefined ? isListed(template, name) : written[name] === unwritten[name],
  );
  return writtenDefaults.length === 0 ? {} : { writtenDefaults };
}

/** The values of `usual` that a writer may leave out of the text of `settings`. */
export function omissible<T extends object>(usual: T, settings: WrittenDefaults): Partial<T> {
  const entries = Object.entries(usual).filter(([name]) => !isListed(settings, name));
  return Object.fromEntries(entries) as Partial<T>;
}

/** `config` with the lists of `other` in place of its own. */
export function withWrittenDefaults(
  config: ClusterConfig,
  other: ClusterConfig | undefined,
): ClusterConfig {
  const templates = Object.entries(config.templates ?? {}).map(([name, template]) => [
    name,
    withOperations(template, other?.templates?.[name]),
  ]);
  return {
    ...config,
    options: withList(config.options, other?.options),
    resources: config.resources.map((resource) => resourceWith(resource, other)),
    ...(config.templates && { templates: Object.fromEntries(templates) }),
  };
}

function resourceWith<T extends ResourceConfig>(resource: T, other: ClusterConfig | undefined): T {
  if (resource.kind === 'primitive')
    return { ...resource, ...withOperations(resource, primitiveById(other, resource.id)) };
  if (resource.kind === 'group')
    return { ...resource, members: resource.members.map((member) => resourceWith(member, other)) };
  return { ...resource, of: resource.of && resourceWith(resource.of, other) };
}

function withOperations(own: TemplateConfig, other: TemplateConfig | undefined): TemplateConfig {
  return { ...own, operations: withList(own.operations, other?.operations) };
}

function withList<T extends WrittenDefaults>(own: T, { writtenDefaults }: WrittenDefaults = {}): T {
  const { writtenDefaults: _, ...settings } = own;
  return { ...settings, ...(writtenDefaults && { writtenDefaults }) } as T;
}
