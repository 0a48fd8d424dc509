import { rmSync } from 'node:fs';

/**
 * Removes the temporary directory of a test. A program that the test started may write its last file meanwhile, which
 * makes a single attempt fail with ENOTEMPTY.
 */
export function removeScratch(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: 20, retryDelay: 50 });
}
