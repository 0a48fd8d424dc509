import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { PeerAddress } from '../../../src/core/node/node-io.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { HeartNetwork } from '../../../src/runtime/net/heart-network.ts';
import { PairSecrets } from '../../../src/runtime/net/pair-secrets.ts';
import {
  createAuthority,
  createRequest,
  fingerprint,
  signRequest,
} from '../../../src/runtime/pki/authority.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { until } from './until.ts';

const clusterId = 'c1b8b6a2-0000-4000-8000-000000000001';
const authority = await createAuthority(clusterId);
const shared = { datagramKeys: [{ generation: 1, secretBase64: 'c2VjcmV0' }] };
const none = { datagramKeys: [] };

interface Member {
  readonly peer: PeerAddress;
  readonly keyPem: string;
  readonly certificate: X509Certificate;
}

async function member(name: string, number: number): Promise<Member> {
  const node = nodeId(name);
  const { keyPem, requestPem } = await createRequest(node);
  const pem = await signRequest({ authority, clusterUuid: clusterId, node, requestPem });
  const peer = { node, number, addresses: [], fingerprint: fingerprint(pem) };
  return { peer, keyPem, certificate: new X509Certificate(pem) };
}

const [alpha, beta, witness] = await Promise.all([
  member('alpha', 1),
  member('beta', 2),
  member('witness', 3),
]);

let directory: string;
const started: PairSecrets[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-pairs-'));
  for (const { peer } of [alpha, beta, witness]) mkdirSync(join(directory, peer.node));
});
afterEach(async () => {
  await Promise.all(started.splice(0).map((pairs) => pairs.close()));
  removeScratch(directory);
});

/** The part of an agent that derives the secrets. */
class Agent {
  readonly pairs: PairSecrets;
  readonly trouble: string[] = [];
  network: HeartNetwork | undefined;

  constructor({ peer, keyPem }: Member, members: readonly Member[] = [alpha, beta, witness]) {
    this.pairs = new PairSecrets({
      node: { clusterId, number: peer.number },
      keyPem,
      stateDirectory: join(directory, peer.node),
      onNetwork: (network) => {
        this.network = network;
      },
      onTrouble: (text) => this.trouble.push(text),
    });
    started.push(this.pairs);
    this.pairs.configure(
      members.map((one) => one.peer),
      shared,
    );
  }

  secretWith({ peer }: Member): string | undefined {
    return this.network?.peers.find(({ node }) => node === peer.node)?.pairSecretBase64;
  }

  meet(other: Member): Promise<string> {
    this.pairs.meet(other.peer.node, other.certificate);
    return until(() => this.secretWith(other));
  }
}

const fileOfAlpha = (): string => join(directory, 'alpha', 'known-peers.json');

it('both members of a pair derive one secret, and each pair has another', async () => {
  const a = new Agent(alpha);
  const b = new Agent(beta);
  const w = new Agent(witness);
  const secret = await a.meet(beta);
  expect(await b.meet(alpha)).toBe(secret);
  expect(new Set([secret, await w.meet(alpha), await w.meet(beta)]).size).toBe(3);
});

it('a member that takes the number of another does not get its secret', async () => {
  const thief = new Agent({ ...witness, peer: { ...witness.peer, number: beta.peer.number } });
  expect(await thief.meet(alpha)).not.toBe(await new Agent(alpha).meet(beta));
});

it('an agent has the secrets after a boot without a stream, and its file has none', async () => {
  const first = new Agent(alpha);
  const secret = await first.meet(beta);
  await first.pairs.close();
  expect(new Agent(alpha).secretWith(beta)).toBe(secret);
  expect(readFileSync(fileOfAlpha(), 'utf8')).not.toContain(secret);
});

it('the shared key does not return when the next agent begins with an older state', async () => {
  const first = new Agent(alpha);
  expect(first.network?.secrets).toEqual(shared);
  first.pairs.configure([alpha.peer, beta.peer], none);
  await first.pairs.close();
  expect(new Agent(alpha).network?.secrets).toEqual(none);
});

it.each([
  ['a node that replaces another', 4],
  ['a member with a new certificate', beta.peer.number],
])('%s does not inherit the secret', async (_, number) => {
  const a = new Agent(alpha);
  const former = await a.meet(beta);
  const next = await member('beta', number);
  a.pairs.configure([alpha.peer, next.peer], none);
  expect(a.secretWith(next)).toBeUndefined();
  const secret = await a.meet(next);
  expect(secret).not.toBe(former);
  expect(await new Agent(next, [alpha, next]).meet(alpha)).toBe(secret);
});

it.each([
  ['cut off', (text: string) => text.slice(0, 80)],
  ['damaged in a key', (text: string) => text.replace('"publicKey":"', '"publicKey":"AAAA')],
  ['of another cluster', (text: string) => text.replace(clusterId, 'another')],
])('a file that is %s is replaced by the next stream', async (_, damage) => {
  const first = new Agent(alpha);
  const secret = await first.meet(beta);
  await first.pairs.close();
  writeFileSync(fileOfAlpha(), damage(readFileSync(fileOfAlpha(), 'utf8')));
  const next = new Agent(alpha);
  expect(next.secretWith(beta)).toBeUndefined();
  expect(await next.meet(beta)).toBe(secret);
});

it('a file that cannot be written is reported once, and the secrets work', async () => {
  rmSync(join(directory, 'alpha'), { recursive: true });
  const a = new Agent(alpha);
  await a.meet(beta);
  await a.meet(witness);
  await a.pairs.close();
  expect(a.trouble).toEqual([`cannot write ${fileOfAlpha()} (ENOENT); retrying`]);
});
