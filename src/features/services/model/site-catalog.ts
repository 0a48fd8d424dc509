import type { ClusterConfig } from '../../../model/config.ts';
import { otherSites } from '../../sites/model.ts';
import type { Catalog } from './catalog.ts';

/** What the agent knows of the line to another site. Times are of the monotonic clock of the host. */
export interface SiteContact {
  /** When the file of the catalog was written. */
  readonly changedAtMs: number;
  readonly confirmedAtMs: number;
  readonly roundTripMs: number;
}

/** The agent writes these files and the discovery service reads them. They outlast both, but no boot. */
export function siteFiles(run: string, site: string): Record<'catalog' | 'contact', string> {
  const start = `${run}/discovery/sites/${site}`;
  return { catalog: `${start}.catalog.json`, contact: `${start}.contact.json` };
}

/** The other clusters whose services clients of this one can ask for; undefined: it has no sites or no discovery. */
export function sitesWithNames(config: ClusterConfig | undefined): readonly string[] | undefined {
  if (config?.discovery === undefined || config.sites === undefined) return undefined;
  return otherSites(config).flatMap(({ id, arbiter }) => (arbiter ? [] : [id]));
}

/**
 * What one site learns of the catalog of another: the fields that clients need, and no output of a check. Undefined if the
 * value is no catalog.
 */
export function sharedCatalog(value: unknown, cluster: string): Catalog | undefined {
  try {
    return { ...(readCatalog(value) as Catalog), cluster };
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

type Reader = (value: unknown) => unknown;

function checked(isRight: (value: unknown) => boolean): Reader {
  return (value) => {
    if (isRight(value)) return value;
    throw new TypeError('unexpected value');
  };
}

const text = checked((value) => typeof value === 'string');
const flag = checked((value) => typeof value === 'boolean');
const upTo = (max: number): Reader =>
  checked((value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max);
const count = upTo(Number.MAX_SAFE_INTEGER);
const status = checked((value) => ['passing', 'warning', 'critical'].includes(value as string));
const object = checked((value) => typeof value === 'object' && value !== null);

function optional(read: Reader): Reader {
  return (value) => (value === undefined ? undefined : read(value));
}

function listOf(read: Reader): Reader {
  return (value) => (checked(Array.isArray)(value) as unknown[]).map(read);
}

function texts(value: unknown): unknown {
  const entries = Object.entries(object(value) as object);
  return Object.fromEntries(entries.map(([key, item]) => [key, text(item)]));
}

function fields(readers: Readonly<Record<string, Reader>>): Reader {
  const entries = Object.entries(readers);
  return (value) => {
    const given = object(value) as Readonly<Record<string, unknown>>;
    return Object.fromEntries(entries.map(([key, read]) => [key, read(given[key])]));
  };
}

const readCatalog = fields({
  clusterId: text,
  version: count,
  nodes: listOf(
    fields({ node: text, address: text, incarnation: count, isMember: flag, attributes: texts }),
  ),
  instances: listOf(
    fields({
      service: text,
      id: text,
      node: optional(text),
      address: text,
      port: upTo(65_535),
      tags: listOf(text),
      meta: texts,
      weights: fields({ passing: count, warning: count }),
      status,
      checks: listOf(fields({ id: text, name: text, status, output: () => '' })),
      source: text,
      createdAt: count,
    }),
  ),
});
