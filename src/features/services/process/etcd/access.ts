import { timingSafeEqual } from 'node:crypto';
import { type EtcdFile, tokenHash, userToken } from '../../model/etcd.ts';
import { localWriterAdvice } from '../local-writers.ts';
import { EtcdError } from './etcd-error.ts';

/** Whether clients on other machines can change keys, if necessary with a password or a certificate. */
export function allowsRemoteWrites({ users, tls, remoteWrites }: EtcdFile): boolean {
  return remoteWrites || users !== undefined || tls?.authority !== undefined;
}

/** `local-reader`: a program on this host whose user may not write. */
export type EtcdClient = 'local-writer' | 'local-reader' | 'remote';

/** Throws an `EtcdError` if the client may only read. */
export function checkWrite(settings: EtcdFile, client: EtcdClient): void {
  if (client === 'local-writer' || allowsRemoteWrites(settings)) return;
  const text =
    client === 'local-reader'
      ? `this user may only read. ${localWriterAdvice}`
      : 'other machines may only read: set `users`, `tls.authority` or `remote-writes: true` in `discovery.etcd` of the cluster';
  // Not `denied`: Patroni would hide the text, and try a password.
  throw new EtcdError('invalid', text);
}

/** Throws an `EtcdError` if other machines would have to send a password or its token without TLS. */
export function checkEncrypted({ users, tls }: EtcdFile): void {
  if (users === undefined || tls !== undefined) return;
  const text =
    'other machines may not send passwords without TLS: set `tls` in `discovery.etcd` of the cluster, or `clear-text-passwords: true` in `discovery`';
  throw new EtcdError('invalid', text);
}

/** Throws an `EtcdError` if there are users, and the token is that of none. */
export function checkToken({ users }: EtcdFile, token: string | undefined): void {
  if (users === undefined) return;
  if (token === undefined) throw new EtcdError('invalid', 'etcdserver: user name is empty');
  if (!isKnown(token, users)) {
    throw new EtcdError('unauthenticated', 'etcdserver: invalid auth token');
  }
}

/** The token of a user. Clients continue without one if they hear that there are no users. */
export function logIn(
  { users }: EtcdFile,
  clusterId: string,
  name: string,
  password: string,
): string {
  if (users === undefined) {
    throw new EtcdError('precondition', 'etcdserver: authentication is not enabled');
  }
  const token = userToken(clusterId, name, password);
  if (isKnown(token, users)) return token;
  throw new EtcdError('invalid', 'etcdserver: authentication failed, invalid user ID or password');
}

function isKnown(token: string, users: readonly string[]): boolean {
  const given = Buffer.from(tokenHash(token));
  return users.filter((hash) => timingSafeEqual(given, Buffer.from(hash))).length > 0;
}
