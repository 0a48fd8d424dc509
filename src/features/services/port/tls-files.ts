import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { UserFiles } from '../../../runtime/user-paths/user-files.ts';
import type { DiscoveryConfig, DiscoveryFile, TlsPaths } from '../model/discovery.ts';
import type { EtcdTls } from '../model/etcd.ts';

/** Reads the certificate for HTTPS. A text says why it cannot be used. */
export function readHttpsFile(
  { port, ...paths }: NonNullable<DiscoveryConfig['tls']>,
  files: UserFiles,
): DiscoveryFile['tls'] | string {
  try {
    return { port, ...tlsOf(paths, files) };
  } catch (error) {
    return `the port for HTTPS of the discovery service is closed on this node: ${(error as Error).message}`;
  }
}

/** Throws if the files cannot be read, or do not belong together. */
export function tlsOf(paths: TlsPaths, files: UserFiles): EtcdTls {
  const read = (path = ''): string => files.text(path);
  const certificate = read(paths.certificate);
  const key = read(paths.key);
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
