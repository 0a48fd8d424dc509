import type { UserFiles } from '../../../runtime/user-paths/user-files.ts';
import type { DiscoveryConfig } from '../model/discovery.ts';
import { type EtcdFile, tokenHash, userToken } from '../model/etcd.ts';
import { tlsOf } from './tls-files.ts';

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
