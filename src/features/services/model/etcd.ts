import { createHash } from 'node:crypto';

/** `discovery.etcd` for the process, which cannot read the files that the configuration names. */
export interface EtcdFile {
  readonly port: number;
  readonly listen: readonly string[];
  readonly advertise: readonly string[];
  readonly remoteWrites: boolean;
  /** The `tokenHash` of each user; undefined: clients need no password. */
  readonly users?: readonly string[] | undefined;
  readonly tls?: EtcdTls | undefined;
}

/** Texts in PEM. */
export interface EtcdTls {
  readonly certificate: string;
  readonly key: string;
  /** Undefined: clients need no certificate. */
  readonly authority?: string | undefined;
}

/** The same on all nodes and until the password changes, because clients take their token to another node. */
export function userToken(clusterId: string, name: string, password: string): string {
  return tokenHash(JSON.stringify([clusterId, name, password]));
}

export function tokenHash(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
