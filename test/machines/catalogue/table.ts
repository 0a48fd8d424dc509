import type { DebianRelease, ImageOptions } from '../../lab/machine-image.ts';
import { containers } from './containers.ts';
import { inRelease, type Row } from './row.ts';
import { servers } from './servers.ts';
import { shapes } from './shapes.ts';

export const catalogue: readonly Row[] = [...servers, ...containers, ...shapes];

/** The rows that run before each merge. */
export const sample: readonly Row[] = named(catalogue, [
  ...['postgresql', 'redis', 'nginx', 'template', 'binds-to', 'stop-post', 'flock', 'fuse'],
  ...['foreground', 'timer', 'socket', 'mount'],
]);

export const sampleSystem: ImageOptions = systemFor(sample, 'bookworm');

/** The items with these names, in the order of the names. Throws for an unknown name. */
export function named<Item extends { readonly name: string }>(
  items: readonly Item[],
  names: readonly string[],
): readonly Item[] {
  return names.map((name) => {
    const item = items.find((it) => it.name === name);
    if (item !== undefined) return item;
    throw new Error(`no ${name} among ${items.map((it) => it.name).join(', ')}`);
  });
}

/** Each name is that of a row or of a part of the table. */
export function rowsNamed(names: readonly string[]): readonly Row[] {
  const parts = new Map(Object.entries({ servers, containers, shapes, sample }));
  return [...new Set(names.flatMap((name) => parts.get(name) ?? named(catalogue, [name])))];
}

export function systemFor(rows: readonly Row[], release: DebianRelease): ImageOptions {
  return { release, packages: rows.flatMap((row) => inRelease(row.packages ?? [], release)) };
}

/** The floating address of a row, if its client needs one. */
export function addressOf(row: Row): string | undefined {
  const isUsed = [row.client, row.clientSetUp].some((lines) => lines?.includes('$IP'));
  return isUsed
    ? `10.77.0.${100 + catalogue.findIndex(({ name }) => name === row.name)}`
    : undefined;
}

/** The configuration of a cluster with these rows. All settings have their defaults, except that data may be left behind if `isDisposable`. */
export function configOf(
  rows: readonly Row[],
  release: DebianRelease,
  isDisposable = true,
): string {
  const resources: string[] = [];
  const groups: string[] = [];
  for (const row of rows) {
    const { name } = row;
    const address = addressOf(row);
    const base = address ? `{ agent: address, with: { ip: ${address}/24 } }` : row.base;
    resources.push(`  ${name}: ${inRelease(row.resource, release)}`);
    if (base === undefined) continue;
    resources.push(`  ${name}-base: ${base}`);
    groups.push(`  ${name}-group: { members: [${name}-base, ${name}] }`);
  }
  return [
    'cluster: machines',
    'nodes: { gamma: { role: witness } }',
    ...(isDisposable ? ['defaults: { resources: { data: disposable } }'] : []),
    ...(resources.length > 0 ? ['resources:', ...resources] : []),
    ...(groups.length > 0 ? ['groups:', ...groups] : []),
    '',
  ].join('\n');
}
