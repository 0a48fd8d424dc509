import type { ClusterOptions } from './config.ts';

/** Versions below this feature level call themselves 0.1.0. Their HTTP ports accepted what `LegacyUse` lists. */
export const STRICT_HTTP_LEVEL = 11;

/** Number of different uses that a process, and the cluster, remembers. Any client can invent names. */
export const LEGACY_USES_MAX = 40;

export const legacyKinds = ['host', 'datacenter', 'get-change', 'health-text'] as const;

/**
 * What a client has relied on that only `legacy-http` allows. `host`: a host name that the cluster does not know.
 * `datacenter`: `?dc=` with a name that is no site. `get-change`: a change by GET. `health-text`: the health of a service
 * as a word, without asking for that format.
 */
export interface LegacyUse {
  readonly kind: (typeof legacyKinds)[number];
  /** The host name or the data center; empty for the other kinds. */
  readonly name: string;
}

/** A name of a use is safe in a terminal and in a proposed command. */
export const legacyNamePattern: RegExp = /^(?:\w[\w.-]{0,252})?$/;

export function legacyKey({ kind, name }: LegacyUse): string {
  return `${kind} ${name}`;
}

/** `formerLevel`: the lowest feature level that the cluster is known to have had, which may be its present one. */
export function isLegacyHttp(
  options: Pick<ClusterOptions, 'legacyHttp'> | undefined,
  formerLevel: number,
): boolean {
  return options?.legacyHttp ?? formerLevel < STRICT_HTTP_LEVEL;
}
