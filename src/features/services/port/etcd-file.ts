import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { UserFiles } from '../../../runtime/user-paths/user-files.ts';
import type { DiscoveryConfig } from '../model/discovery.ts';
import { type EtcdFile, type EtcdTls, tokenHash, userToken } from '../model/etcd.ts';

type EtcdConfig = NonNullable<DiscoveryConfig['etcd']>;

/** Reads the passwords and certificates. A text says why they cannot be used: the port must stay closed then. */
export function readEtcdFile(
  config: EtcdConfig,
  clusterId: string,
  files: UserFiles,
): EtcdFile | string {
  const { users, tls, ...others } = config;
  try {
    return {
      ...others,
      users: users === undefined ? undefined : usersIn(users, clusterId, files),
      tls: tls && tlsOf(tls, files),
    };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return `the port for clients of etcd is closed on this node: ${reason}`;
  }
}

function usersIn(path: string, clusterId: string, files: UserFiles): readonly string[] {
  const lines = files
    .secret(path)
    .split(/\r\n?|\n/)
    .map((line) => line.trim());
  const users = lines.flatMap((line, at) => {
    if (line === '' || line.startsWith('#')) return [];
    const [, name, password] = /^([^:\s]+):(.+)$/.exec(line) ?? [];
    if (name === undefined || password === undefined) {
      throw new Error(`line ${at + 1} of ${path} must be NAME:PASSWORD`);
    }
    return [tokenHash(userToken(clusterId, name, password))];
  });
  if (users.length === 0) throw new Error(`${path} has no line NAME:PASSWORD`);
  return users;
}

function tlsOf(paths: NonNullable<EtcdConfig['tls']>, files: UserFiles): EtcdTls {
  const read = (path = ''): string => files.text(path);
  const [certificate, key] = [read(paths.certificate), read(paths.key)];
  const authority = paths.authority === undefined ? undefined : read(paths.authority);
  try {
    createSecureContext({ cert: certificate, key });
    for (const text of [certificate, authority ?? certificate]) new X509Certificate(text);
    if (key === '') throw new Error('the key is empty');
  } catch (error) {
    const names = Object.values(paths).join(', ');
    throw new Error(`${names} must be PEM files, and the key that of the certificate (${error})`);
  }
  return { certificate, key, authority };
}
