import { createHash } from 'node:crypto';
import type { ClusterConfig } from '../../../model/config.ts';
import type { RaiseEffect } from '../../../model/raise-effects.ts';
import { type AccessRole, includesRole } from '../../../model/security/access.ts';
import { isAtOrBelow } from './tree-part.ts';

/** The parts of the tree in which holdfast keeps data of its own. */
export const ownRoots = { consul: '/consul', etcd: '/etcd', locks: '/holdfast-locks' } as const;

/** The nodes below it stand for the sessions of Consul's clients, and go by themselves. */
export const CONSUL_ALIVE_PATH: string = `${ownRoots.consul}/alive`;

/** The user of the discovery service; packages create it. */
export const DISCOVERY_USER = 'holdfast-discovery';

/**
 * What a client may do, as far as ACLs let it. Each includes those before it. `reads` and `writes` are for the tree of the
 * applications; `locks` adds those of `holdfast lock`, and `keys` those of Consul and etcd.
 */
const clearances = ['reads', 'writes', 'locks', 'keys'] as const;
export type Clearance = (typeof clearances)[number];

/** The clearances that a program on a node can prove to the server of another node. */
export const provable = ['locks', 'keys'] as const;

/** Who may do what at the servers. The servers of a cluster below `SAFE_DEFAULTS_LEVEL` have no such rules. */
export interface AccessRules {
  readonly remoteWrites: boolean;
  readonly localWrites: boolean;
  readonly clearTextPasswords: boolean;
  /** The value of `ACCESS_SECRET`; undefined: it has not reached this node yet. */
  readonly secret?: string | undefined;
}

/** The name of the cluster's secret from which all access keys are derived. */
export const ACCESS_SECRET = 'coordination-access';

export function includesClearance(own: Clearance, needed: Clearance): boolean {
  return clearances.indexOf(own) >= clearances.indexOf(needed);
}

export function highestClearance(all: readonly Clearance[]): Clearance {
  return clearances.findLast((clearance) => all.includes(clearance)) ?? 'reads';
}

/** `configure` can run anything as root, so nothing is hidden from it. */
export function clearanceOfRole(role: AccessRole): Clearance {
  if (includesRole(role, 'configure')) return 'keys';
  return includesRole(role, 'register') ? 'locks' : 'reads';
}

/** A quota can stop the writes below its path, so it belongs to that part. */
const guardedRoots = Object.values(ownRoots).flatMap((root) => {
  const needed: Clearance = root === ownRoots.locks ? 'locks' : 'keys';
  return [root, `/zookeeper/quota${root}`].map((path) => ({ path, needed }));
});

/** What a client needs for any use of a path, also to read or watch it. */
export function clearanceFor(path: string): Clearance {
  return guardedRoots.find((root) => isAtOrBelow(path, root.path))?.needed ?? 'reads';
}

/** `NAME:KEY`, for the programs that have this clearance. */
export function accessKey(secret: string, clearance: Clearance): string {
  return `${nameOf(clearance)}:${hashOf(secret, clearance)}`;
}

/**
 * What a program sends in place of its key, as a password of the scheme `digest`. `challenge` is the random password that
 * the server has made for this connection, so the proof is worthless on any other one.
 */
export function accessProof(key: string, challenge: string): string {
  return `${key.split(':', 1)[0]}:${hashOf(key, challenge)}`;
}

/** Whether `NAME:PASSWORD` is an `accessKey` or an `accessProof`. */
export function hasAccessName(credential: string): boolean {
  return provable.some((clearance) => credential.startsWith(`${nameOf(clearance)}:`));
}

function nameOf(clearance: Clearance): string {
  return `holdfast-${clearance}`;
}

function hashOf(...texts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex');
}

/** The clients of the coordination service that work below `SAFE_DEFAULTS_LEVEL`, and that this configuration refuses from then on. */
export function coordinationAccessChanges({
  coordination,
}: Pick<ClusterConfig, 'coordination'>): readonly RaiseEffect[] {
  if (coordination === undefined) return [];
  const { port, listen, localWrites, remoteWrites, clearTextPasswords } = coordination;
  const changes: RaiseEffect[] = [];
  const add = (text: string, fix: string): void =>
    void changes.push({ subject: `port ${port}`, text, fix });
  add(
    `clients of ZooKeeper cannot read or change ${ownRoots.consul} and ${ownRoots.etcd}, except root on a node and the super user`,
    'let them use the ports for Consul and etcd, or the password in the file of "super-user"',
  );
  if (localWrites !== true) {
    add(
      `only root and users with the role register can ${remoteWrites ? '' : 'change the tree without credentials, or '}use holdfast lock`,
      'give a user that role with usermod -aG holdfast-register USER on each node; or, for all users: holdfast set coordination.local-writes=true',
    );
  }
  if (listen.length === 0) return changes;
  if (remoteWrites !== true) {
    add(
      'clients that connect to an address in "listen" can only read, unless they have a certificate or a user of "sasl-users"',
      'holdfast set coordination.remote-writes=true',
    );
  }
  if (clearTextPasswords !== true) {
    add(
      'clients that send a password (digest) to an address in "listen" without TLS are refused',
      'holdfast set coordination.clear-text-passwords=true',
    );
  }
  add(
    'a command under holdfast lock needs a key to use the server of another machine. It has none, and loses its lock, if the previous version has started it or it runs outside the cluster',
    'start such commands again with the new version. Outside the cluster, give them a copy of /run/holdfast/coordination/register.key as --auth-file',
  );
  return changes;
}
