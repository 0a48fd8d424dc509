import { readFileSync, writeFileSync } from 'node:fs';
import type { KeptDecision, SavedState } from '../../model/saved-state.ts';
import { UserError } from '../user-error.ts';
import { notWritten, unreadable } from './unreadable.ts';

/** Reads a saved state or a decision, packed with gzip or not; `-` is standard input. */
export async function readSavedFile(file: string): Promise<SavedState | KeptDecision> {
  const name = file === '-' ? 'standard input' : file;
  const { readSaved } = await import('../../forecast/read-saved.ts');
  const saved = readSaved((await readBytes(file, name)).toString('utf8'));
  if (typeof saved !== 'string') return saved;
  throw new UserError('invalid-config', `${name} cannot be used: ${saved}`, howToSave);
}

const howToSave = 'holdfast simulate --save FILE, or holdfast decision export N > FILE';

/** Carries out what works on a file's content; whatever goes wrong in the middle is the content's fault. */
export function trusting<T>(file: string | undefined, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const isCoded = typeof error === 'object' && error !== null && 'code' in error;
    if (file === undefined || isCoded) throw error;
    const words = error instanceof Error ? error.message : String(error);
    const message = `${file} cannot be used: it is damaged or of another version (${words})`;
    throw new UserError('invalid-config', message, howToSave, error);
  }
}

/** The text of a saved state or decision that may leave the cluster: secret parameters are masked. */
export async function exportText(saved: SavedState | KeptDecision): Promise<string> {
  const { maskSecrets } = await import('../../model/security/mask-secrets.ts');
  const { createHmac, randomBytes } = await import('node:crypto');
  // This key is not stored, so that short passwords cannot be found by trying.
  const key = randomBytes(32);
  const mask = (value: string): string =>
    `masked-${createHmac('sha256', key).update(value).digest('hex').slice(0, 12)}`;
  return `${JSON.stringify(maskSecrets(saved, mask))}\n`;
}

/** Writes a file that only its owner may read. */
export function writePrivate(file: string, text: string): void {
  writeText(file, text, 0o600);
}

export function writeText(file: string, text: string, mode: number = 0o666): void {
  try {
    writeFileSync(file, text, { mode });
  } catch (cause) {
    throw new UserError('bad-request', notWritten(file, cause), undefined, cause);
  }
}

async function readBytes(file: string, name: string): Promise<Buffer> {
  try {
    const bytes = readFileSync(file === '-' ? 0 : file);
    if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
    const { gunzipSync } = await import('node:zlib');
    return gunzipSync(bytes);
  } catch (cause) {
    throw unreadable(name, cause);
  }
}
