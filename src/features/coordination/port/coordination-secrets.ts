import { createHash } from 'node:crypto';
import type { UserFiles } from '../../../runtime/user-paths/user-files.ts';
import { type CoordinationConfig, type CoordinationFile, SASL_REALM } from '../model.ts';

/** What files on this node add to the settings of the coordination service. */
export interface CoordinationSecrets extends Pick<CoordinationFile, 'superDigest' | 'saslUsers'> {
  readonly tls: CoordinationFile['clients']['tls'];
  /** Files that cannot be used, each with the reason. The service runs without them. */
  readonly trouble: readonly string[];
}

/** Reads the passwords of the super user and of the users of SASL, and the certificates for clients. The process has no access to these files. */
export function readCoordinationSecrets(
  {
    superUser,
    saslUsers: saslFile,
    tls,
  }: Pick<CoordinationConfig, 'superUser' | 'saslUsers' | 'tls'>,
  files: UserFiles,
): CoordinationSecrets {
  const trouble: string[] = [];
  const tried: Tried = (read, effect) => {
    try {
      return read();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      trouble.push(`coordination service ${effect}: ${reason}`);
      return undefined;
    }
  };
  const superDigest =
    superUser && tried(() => digestIn(superUser, files), 'without its super user on this node');
  const saslUsers =
    saslFile === undefined
      ? undefined
      : tried(() => saslUsersIn(saslFile, files), 'without SASL on this node');
  return { superDigest, saslUsers, tls: tls && tlsOf(tls, files, tried), trouble };
}

type Tried = <T>(read: () => T, effect: string) => T | undefined;

/** Without one of its files there is no TLS port: a certificate that clients do not expect would only confuse them. */
function tlsOf(
  tls: NonNullable<CoordinationConfig['tls']>,
  files: UserFiles,
  tried: Tried,
): CoordinationSecrets['tls'] {
  const texts: Record<string, string> = {};
  for (const part of ['certificate', 'key', 'authority'] as const) {
    const file = tls[part];
    if (file === undefined) continue;
    const text = tried(() => files.text(file), 'without TLS for clients on this node');
    if (text === undefined) return undefined;
    texts[part] = text;
  }
  return { port: tls.port, ...texts };
}

/** The identity that clients prove by the scheme `digest`: `NAME:BASE64`. */
function digestIn(file: string, files: UserFiles): string {
  const text = files.secret(file).trimEnd();
  const [name = ''] = text.split(':', 1);
  if (name === '' || name === text || /\s/.test(text)) {
    throw new Error(`${file} must contain one line NAME:PASSWORD`);
  }
  return `${name}:${createHash('sha1').update(text).digest('base64')}`;
}

/**
 * Users by their names, with the hashes that DIGEST-MD5 needs. Only ASCII: clients do not agree on how other characters are
 * hashed.
 */
function saslUsersIn(file: string, files: UserFiles): Readonly<Record<string, string>> {
  const users = new Map<string, string>();
  for (const [at, line] of files.secret(file).split(/\r?\n/).entries()) {
    if (line === '' || line.startsWith('#')) continue;
    const place = `line ${at + 1} of ${file}`;
    const [, name, password] = /^([!-9;-~]+):([!-~]+)$/.exec(line) ?? [];
    if (name === undefined) {
      throw new Error(`${place} must be NAME:PASSWORD, in ASCII and without spaces`);
    }
    if (users.has(name)) throw new Error(`${place} has the user ${name} again`);
    const secret = `${name}:${SASL_REALM}:${password}`;
    users.set(name, createHash('md5').update(secret).digest('hex'));
  }
  return Object.fromEntries(users);
}
