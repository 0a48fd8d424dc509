import { DiskError } from './disk/disk-error.ts';
import { PortError } from './net/port-error.ts';
import { CredentialError } from './pki/secure-files.ts';

/**
 * The exit code of an agent that cannot begin. EX_SOFTWARE and EX_IOERR: the heart tries again, with growing waits.
 * EX_CONFIG: it need not try.
 */
export function exitCodeOf(error: unknown): 70 | 74 | 78 {
  if (error instanceof DiskError) {
    const mayPass = error.kind === 'full' || error.kind === 'in-use' || error.kind === 'device';
    return mayPass ? 74 : 78;
  }
  return error instanceof CredentialError || error instanceof PortError ? 78 : 70;
}
