import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LogKeyShare } from '../../src/daemon/log-key-share.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import {
  type CertificateAndKey,
  createAuthority,
  createLaterAuthority,
} from '../../src/runtime/pki/authority.ts';
import {
  adoptAuthority,
  removeAuthorityKey,
  storeAuthority,
} from '../../src/runtime/pki/node-credentials.ts';
import { removeScratch } from '../remove-scratch.ts';

let root: string;
let authority: CertificateAndKey;
const shares = new Map<NodeId, LogKeyShare>();

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'log-key-'));
  authority = await createAuthority('c1b8b6a2-0000-4000-8000-000000000001');
  shares.clear();
});
afterEach(() => removeScratch(root));

function start(name: string, role: 'voter' | 'learner'): LogKeyShare {
  const self = nodeId(name);
  const directory = join(root, name);
  storeAuthority(directory, authority);
  if (role === 'learner') removeAuthorityKey(directory);
  const share = new LogKeyShare({
    directory,
    holders: () => [nodeId('alpha')].filter((node) => node !== self),
    send: (to, message) => {
      shares.get(to)?.receive(self, message);
      return shares.has(to);
    },
  });
  shares.set(self, share);
  return share;
}

const mark = (share: LogKeyShare): string | undefined => share.cipher?.digest('text');

describe('the log key', () => {
  it('is the same on voters that have never met', () => {
    const first = mark(start('beta', 'voter'));
    expect(first).toBeDefined();
    expect(mark(start('gamma', 'voter'))).toBe(first);
  });

  it('reaches a learner when a node is there, and stays after a restart', () => {
    const learner = start('beta', 'learner');
    for (let look = 0; look < 11; look += 1) learner.look();
    expect([mark(learner), learner.isMissing]).toEqual([undefined, true]);
    const key = mark(start('alpha', 'voter'));
    learner.look();
    expect([mark(learner), learner.isMissing]).toEqual([key, false]);
    shares.clear();
    expect(mark(start('beta', 'learner'))).toBe(key);
  });

  it('outlives its CA, and a new node waits for it', async () => {
    const key = mark(start('alpha', 'voter'));
    authority = await createLaterAuthority('c1b8b6a2-0000-4000-8000-000000000001', 1);
    adoptAuthority(join(root, 'alpha'), authority.certificatePem);
    shares.clear();
    const newcomer = start('beta', 'voter');
    for (let look = 0; look < 20; look += 1) newcomer.look();
    expect(mark(newcomer)).toBeUndefined();
    start('alpha', 'voter');
    newcomer.look();
    expect(mark(newcomer)).toBe(key);
  });

  it('comes from a later CA if no node has one', async () => {
    authority = await createLaterAuthority('c1b8b6a2-0000-4000-8000-000000000001', 1);
    start('alpha', 'learner');
    const voter = start('beta', 'voter');
    for (let look = 0; look < 11; look += 1) voter.look();
    expect(mark(voter)).toBeDefined();
  });

  it('of a former cluster is not used', async () => {
    expect(mark(start('beta', 'voter'))).toBeDefined();
    authority = await createAuthority('c1b8b6a2-0000-4000-8000-000000000002');
    expect(mark(start('beta', 'learner'))).toBeUndefined();
  });
});
