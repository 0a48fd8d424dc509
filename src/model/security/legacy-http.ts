import type { ClusterOptions } from '../config.ts';
import { SAFE_DEFAULTS_LEVEL } from '../levels.ts';

/** Number of different uses that a process, and the cluster, remembers. Any client can invent names. */
export const LEGACY_USES_MAX = 40;

export const legacyKinds = ['host', 'datacenter', 'get-change', 'health-text'] as const;
export type LegacyKind = (typeof legacyKinds)[number];

/** The feature level of the first release that no longer accepted each. Those below 11 call themselves 0.1.0. */
const refusedSince: Readonly<Record<LegacyKind, number>> = {
  host: 11,
  'get-change': 11,
  datacenter: 12,
  'health-text': 12,
};

/**
 * What a client has relied on that only `legacy-http` allows. `host`: a host name that the cluster does not know.
 * `datacenter`: `?dc=` with a name that is no site. `get-change`: a change by GET. `health-text`: the health of a service
 * as a word, without asking for that format.
 */
export interface LegacyUse {
  readonly kind: LegacyKind;
  /** The host name or the data center; empty for the other kinds. */
  readonly name: string;
}

/** A name of a use is safe in a terminal and in a proposed command. */
export const legacyNamePattern: RegExp = /^(?:\w[\w.-]{0,252})?$/;

export function legacyKey({ kind, name }: LegacyUse): string {
  return `${kind} ${name}`;
}

/** What the HTTP ports accept. `formerLevel`: the lowest feature level that the cluster is known to have had, which may be its present one, `level`. */
export function acceptedKinds(
  formerLevel: number,
  option?: ClusterOptions['legacyHttp'],
  level: number = formerLevel,
): readonly LegacyKind[] {
  // Under a name of its own a web page can read the keys, so only the option allows every name.
  const isKept = (kind: LegacyKind): boolean => kind !== 'host' || level < SAFE_DEFAULTS_LEVEL;
  return legacyKinds.filter((kind) => option ?? (formerLevel < refusedSince[kind] && isKept(kind)));
}
