import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type AuthorityMessage, AuthorityShare } from '../../src/daemon/authority-share.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { type CertificateAndKey, createAuthority } from '../../src/runtime/pki/authority.ts';
import { loadAuthority, storeAuthority } from '../../src/runtime/pki/node-credentials.ts';
import { removeScratch } from '../remove-scratch.ts';

const clusterId = '0b0e7a52-6a0c-4f2e-9f0e-1f6f5c1b2a33';
const [alpha, beta, gamma] = [nodeId('alpha'), nodeId('beta'), nodeId('gamma')];

let authority: CertificateAndKey;
let foreign: CertificateAndKey;
let root: string;
let voters: readonly NodeId[];
/** What each node believes about the voters, where that is not what is so. */
let beliefs: Map<NodeId, readonly NodeId[]>;
let shares: Map<NodeId, AuthorityShare>;
let said: { readonly from: NodeId; readonly to: NodeId; readonly message: AuthorityMessage }[];

beforeAll(async () => {
  authority = await createAuthority(clusterId);
  foreign = await createAuthority(clusterId);
});
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'authority-'));
  voters = [alpha, beta];
  beliefs = new Map();
  said = [];
  for (const node of [alpha, beta, gamma]) {
    storeAuthority(directory(node), authority);
    if (node !== alpha) rmSync(keyFile(node));
  }
  shares = new Map([alpha, beta, gamma].map((node) => [node, share(node)]));
});
afterEach(() => removeScratch(root));

function directory(node: NodeId): string {
  return join(root, node);
}

function keyFile(node: NodeId): string {
  return join(directory(node), 'authority.key');
}

function share(self: NodeId): AuthorityShare {
  return new AuthorityShare({
    self,
    directory: directory(self),
    voters: () => beliefs.get(self) ?? voters,
    send: (to, message) => said.push({ from: self, to, message }),
  });
}

/** All look once, and everything that is said arrives. */
function settle(): void {
  for (const item of shares.values()) item.look();
  for (let next = said.shift(); next !== undefined; next = said.shift()) {
    shares.get(next.to)?.receive(next.from, next.message);
  }
}

function holders(): readonly NodeId[] {
  return [alpha, beta, gamma].filter((node) => existsSync(keyFile(node)));
}

describe('the key that signs newcomers', () => {
  it('comes to each voter, readable by root alone, and to nobody else', () => {
    settle();
    expect(holders()).toEqual([alpha, beta]);
    expect(loadAuthority(directory(beta)).keyPem).toBe(authority.keyPem);
    expect(statSync(keyFile(beta)).mode & 0o777).toBe(0o600);
    settle();
    expect(said).toEqual([]);
  });

  it('is removed by a node that votes no more, once a voter has it', () => {
    settle();
    voters = [beta, gamma];
    settle();
    settle();
    expect(holders()).toEqual([beta, gamma]);
  });

  it('is never removed by the last node that has it, which hands it to a voter first', () => {
    voters = [beta];
    settle();
    expect(holders()).toEqual([alpha, beta]);
    settle();
    expect(holders()).toEqual([beta]);
  });

  it('is given to nobody who does not vote, whatever it says', () => {
    shares.get(alpha)?.receive(gamma, { kind: 'authority-wanted' });
    expect(said).toEqual([]);
  });

  it('is taken by voters only, and never in the place of one that is there', () => {
    const message = { kind: 'authority-key', keyPem: foreign.keyPem } as const;
    shares.get(beta)?.receive(gamma, message);
    shares.get(gamma)?.receive(alpha, message);
    shares.get(alpha)?.receive(beta, message);
    expect(holders()).toEqual([alpha]);
    expect(loadAuthority(directory(alpha)).keyPem).toBe(authority.keyPem);
  });

  it('is not taken where it is not the key of this cluster', () => {
    shares.get(beta)?.receive(alpha, { kind: 'authority-key', keyPem: foreign.keyPem });
    shares.get(beta)?.receive(alpha, { kind: 'authority-key', keyPem: 'nonsense' });
    expect(holders()).toEqual([alpha]);
  });

  it('that others could have read is not handed on', () => {
    rmSync(keyFile(alpha));
    writeFileSync(keyFile(alpha), authority.keyPem, { mode: 0o644 });
    settle();
    expect(holders()).toEqual([alpha]);
  });
});
