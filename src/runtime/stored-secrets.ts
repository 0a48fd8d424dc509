import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nodeDirectories } from '../model/node-directories.ts';
import { secretOfEntry, secretsDirectory } from '../model/secret-names.ts';
import { CredentialError, readSecurely } from './pki/secure-files.ts';

const directory = (): string => secretsDirectory(nodeDirectories(process.env).etc);

/** The file that an entry of `secrets:` stands for: itself, or that of the secret with this name. */
export function secretFile(entry: string): string {
  return secretOfEntry(entry) === undefined ? entry : join(directory(), entry);
}

/** The value of a secret of `holdfast secret set`; undefined: this node does not have it. */
export function storedSecret(name: string): string | undefined {
  try {
    return readSecurely(join(directory(), name), 'secret');
  } catch (error) {
    if (error instanceof CredentialError) return undefined;
    throw error;
  }
}

export function missingSecretText(name: string): string {
  return `this node does not have the secret ${name}: holdfast secret set ${name}`;
}

/** The values of all secrets on this node. */
export function storedSecrets(): readonly string[] {
  try {
    return readdirSync(directory()).flatMap((name) => storedSecret(name) || []);
  } catch {
    return [];
  }
}
