import { expect, it } from 'vitest';
import { DiskError } from '../../src/runtime/disk/disk-error.ts';
import { exitCodeOf } from '../../src/runtime/exit-code.ts';
import { CredentialError } from '../../src/runtime/pki/secure-files.ts';

it('an agent is started again for what may pass by itself, such as a full disk', () => {
  expect(exitCodeOf(new CredentialError('missing', 'no key'))).toBe(78);
  expect(exitCodeOf(new DiskError('full', 'no space is left'))).toBe(74);
  expect(exitCodeOf(new TypeError('a bug'))).toBe(70);
});
