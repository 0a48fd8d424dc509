import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type AuthorityMessage, AuthorityShare } from '../../src/daemon/authority-share.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import type { AuthorityMember } from '../../src/model/security/authority.ts';
import { type CertificateAndKey, createAuthority } from '../../src/runtime/pki/authority.ts';
import { loadAuthority, storeAuthority } from '../../src/runtime/pki/node-credentials.ts';
import { removeScratch } from '../remove-scratch.ts';

const clusterId = '0b0e7a52-6a0c-4f2e-9f0e-1f6f5c1b2a33';
const alpha = nodeId('alpha');
const beta = nodeId('beta');
const gamma = nodeId('gamma');

let authority: CertificateAndKey;
let foreign: CertificateAndKey;
let root: string;
let voters: readonly NodeId[];
/** What each node believes about the voters, where that is not what is so. */
let beliefs: Map<NodeId, readonly NodeId[]>;
let members: AuthorityMember[];
let off: Set<NodeId>;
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
  off = new Set();
  members = [alpha, beta, gamma].map((node, number) => ({
    node,
    number,
    presence: 'joined',
    level: 20,
  }));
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
    isRemoved: () => !members.some(({ node }) => node === self),
    changeTrouble: () => undefined,
    members: () => members,
    numberOf: (peer) => members.find(({ node }) => node === peer)?.number,
    send: (to, message) => !off.has(to) && said.push({ from: self, to, message }) > 0,
  });
}

/** All look for some seconds, and everything that is said arrives. */
function settle(seconds = 15): void {
  for (let second = 0; second < seconds; second += 1) {
    for (const { node } of members) if (!off.has(node)) shares.get(node)?.look();
    for (let next = said.shift(); next !== undefined; next = said.shift()) {
      shares.get(next.to)?.receive(next.from, next.message);
    }
  }
}

function change(node: NodeId, fields: Partial<AuthorityMember>): void {
  members = members.map((member) => (member.node === node ? { ...member, ...fields } : member));
}

function switchOff(node: NodeId): void {
  off.add(node);
  for (const item of shares.values()) item.disconnected(node);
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
    for (const item of shares.values()) item.look();
    expect(said).toEqual([]);
  });

  it('is removed by a node that votes no more, once two others have it', () => {
    settle();
    voters = [beta, gamma];
    settle();
    settle();
    expect(holders()).toEqual([beta, gamma]);
  });

  it('is on both nodes of a pair within a second, and stays when the vote moves', () => {
    members.pop();
    voters = [alpha];
    settle(1);
    expect(holders()).toEqual([alpha, beta]);
    voters = [beta];
    settle();
    expect(holders()).toEqual([alpha, beta]);
  });

  it.each<Partial<AuthorityMember>>([{ isSharedWitness: true }, { presence: 'down' }])(
    'has its second copy on another node than one with %o',
    (fields) => {
      change(beta, fields);
      voters = fields.isSharedWitness ? [alpha, beta] : [alpha];
      settle();
      expect(holders()).toEqual([alpha, gamma]);
    },
  );

  it.each([
    ['is off', () => switchOff(beta)],
    ['is about to remove its own', () => beliefs.set(beta, [alpha, gamma])],
  ])('is not removed while one of the two others %s', (_what, happen) => {
    settle();
    happen();
    voters = [beta, gamma];
    settle();
    expect(holders()).toEqual([alpha, beta, gamma]);
  });

  it('is fetched from a former voter with an older program, which gets no reports', () => {
    change(alpha, { level: 16 });
    voters = [beta, gamma];
    shares.get(beta)?.look();
    shares.get(beta)?.receive(alpha, { kind: 'authority-held' });
    const sent = said.filter(({ to }) => to === alpha);
    expect(sent.map(({ message }) => message.kind)).toEqual(['authority-wanted']);
  });

  it('is repaired where it is damaged', () => {
    settle();
    writeFileSync(keyFile(beta), 'nonsense');
    settle(1);
    expect(loadAuthority(directory(beta)).keyPem).toBe(authority.keyPem);
  });

  it('is not given to a node that need not have it', () => {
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

describe('the status of the key', () => {
  const status = () => shares.get(gamma)?.status;

  it('counts the copy of a node that is off, but not for a new machine with its name', () => {
    settle();
    switchOff(beta);
    settle();
    expect(status()).toMatchObject({ holders: [alpha, beta], unknown: [], lacksCopies: false });
    change(beta, { number: 9 });
    expect(status()).toMatchObject({ holders: [alpha], unknown: [beta] });
  });

  it('is complete again after a restart of the agent', () => {
    settle();
    shares.set(gamma, share(gamma));
    for (const item of shares.values()) item.connected(gamma);
    settle(1);
    expect(status()?.holders).toEqual([alpha, beta]);
  });

  it('reports a copy that cannot be written, once that lasts', () => {
    mkdirSync(join(directory(beta), '.authority.key.new'));
    settle(3);
    expect(status()).toMatchObject({ holders: [alpha], lacksCopies: false });
    settle();
    expect(status()).toMatchObject({ lacksCopies: true, troubles: [{ node: beta }] });
  });

  it('reports a copy that other users can read, which is not overwritten', () => {
    settle();
    chmodSync(keyFile(beta), 0o644);
    settle();
    expect(status()?.troubles).toEqual([
      { node: beta, text: expect.stringContaining('0644'), isExposed: true },
    ]);
  });

  it('reports that no node has it', () => {
    rmSync(keyFile(alpha));
    settle();
    expect(status()).toMatchObject({ holders: [], unknown: [], lacksCopies: true });
  });
});

describe('a node that leaves in order to be removed', () => {
  it('deletes its copy, and gets another only if it starts again', async () => {
    settle();
    await shares.get(beta)?.leave(async () => {});
    settle();
    expect(existsSync(keyFile(beta))).toBe(false);
    expect(shares.get(alpha)?.status.holders).toEqual([alpha]);
    shares.set(beta, share(beta));
    settle();
    expect(existsSync(keyFile(beta))).toBe(true);
  });

  it('keeps the only copy', async () => {
    off.add(beta);
    settle();
    await shares.get(alpha)?.leave(async () => {});
    expect(existsSync(keyFile(alpha))).toBe(true);
  });

  it('gets its copy back if it cannot stop', async () => {
    settle();
    await expect(shares.get(beta)?.leave(() => Promise.reject(new Error('no')))).rejects.toThrow();
    settle();
    expect(existsSync(keyFile(beta))).toBe(true);
  });
});
