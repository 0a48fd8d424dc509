import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nodeDirectories } from '../model/nodes/node-directories.ts';
import { passwordOf } from '../model/security/password-of.ts';
import { secretOfEntry, secretsDirectory } from '../model/security/secret-names.ts';
import { CredentialError, readBytesSecurely } from './pki/secure-files.ts';

const directory = (): string => secretsDirectory(nodeDirectories(process.env).etc);

/** The file that an entry of `secrets:` stands for: itself, or that of the secret with this name. */
export function secretFile(entry: string): string {
  return secretOfEntry(entry) === undefined ? entry : join(directory(), entry);
}

/** A secret of `holdfast secret set` as a password; undefined: `missingSecretText` says why there is none. */
export function storedSecret(name: string): string | undefined {
  const bytes = storedBytes(name);
  return bytes && passwordOf(bytes);
}

/** The same as the content of a file; undefined: this node does not have it. */
export function storedBytes(name: string): Buffer | undefined {
  try {
    return readBytesSecurely(join(directory(), name), 'secret');
  } catch (error) {
    if (error instanceof CredentialError) return undefined;
    throw error;
  }
}

export function missingSecretText(name: string): string {
  const cause =
    storedBytes(name) === undefined
      ? `this node does not have the secret ${name}`
      : `the secret ${name} is not text in UTF-8, so it can only be a file`;
  return `${cause}: holdfast secret set ${name}`;
}

/** All secrets on this node that are text. */
export function storedSecrets(): readonly string[] {
  try {
    return readdirSync(directory()).flatMap((name) => storedSecret(name) || []);
  } catch {
    return [];
  }
}
