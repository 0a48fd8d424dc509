import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { projectRoot } from '../../lab/project.ts';

/** The nodes of the examples. */
export const exampleHosts: readonly string[] = ['alpha', 'bravo', 'charlie'];

/** Networks of documentation (RFC 5737), and the paths of the lab that stand for them. */
const networks: readonly (readonly [string, string])[] = [
  ['192.0.2.', '10.77.0.'],
  ['198.51.100.', '10.77.1.'],
];

/** A file of an example, with the addresses of the lab. */
export function exampleFile(example: string, file: string): string {
  return withLabAddresses(readFileSync(join(projectRoot, 'examples', example, file), 'utf8'));
}

export function withLabAddresses(text: string): string {
  return networks.reduce((found, [from, to]) => found.replaceAll(from, to), text);
}

/** The configuration of an example, with the addresses and the power controller of the lab. */
export function exampleConfig(example: string): string {
  const text = exampleFile(example, 'cluster.yaml');
  const devices = PowerController.devices(exampleHosts);
  return text.replace(
    /^fencing:\n(?: .*\n)+/m,
    `fencing:\n  retry-after: 10s\n  devices:\n${devices}`,
  );
}

/** What a configuration file has beside its nodes, options and devices. */
export interface ConfigPart {
  readonly resources: Readonly<Record<string, unknown>>;
  readonly groups: Readonly<Record<string, unknown>>;
  readonly clones: Readonly<Record<string, unknown>>;
  readonly rules: readonly unknown[];
}

/** What an example configures, to stand beside other things: all of it under its own name, some under another one. */
export function examplePart(
  example: string,
  edit: (text: string) => string = (text) => text,
  names: Readonly<Record<string, string>> = {},
): ConfigPart {
  const found: Partial<ConfigPart> = parse(edit(exampleFile(example, 'cluster.yaml')));
  const { resources = {}, groups = {}, clones = {}, rules = [] } = found;
  return renamed({ resources, groups, clones, rules }, names);
}

function renamed(part: ConfigPart, names: Readonly<Record<string, string>>): ConfigPart {
  const own = (name: string): string => names[name] ?? name;
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return own(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, visit(item)]));
  };
  const all = (record: Readonly<Record<string, unknown>>): Record<string, unknown> =>
    Object.fromEntries(Object.entries(record).map(([name, value]) => [own(name), visit(value)]));
  const { resources, groups, clones, rules } = part;
  return {
    resources: all(resources),
    groups: all(groups),
    clones: all(clones),
    rules: rules.map(visit),
  };
}

/** Puts a file of an example on a host, as its operator would. */
export async function installFile(
  host: Host,
  example: string,
  file: string,
  path: string,
): Promise<void> {
  await host.writeFile(path, exampleFile(example, file));
}
