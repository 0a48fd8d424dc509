import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { datagramKey, pairGeneration } from '../../../src/runtime/net/datagram-seal.ts';
import { formerKeyMs, type PeerKey, PeerKeys } from '../../../src/runtime/net/peer-keys.ts';

const shared = datagramKey('cluster', 1, randomBytes(32));
const pair = datagramKey('cluster', pairGeneration, randomBytes(32));

function names(keys: readonly PeerKey[]): readonly string[] {
  return keys.map(({ key }) => (key === pair ? 'pair' : 'shared'));
}

/** The peer sends under the oldest key that this node sends under. */
function hear(keys: PeerKeys, nowMs: number): void {
  for (const key of keys.sealing(nowMs).slice(-1)) keys.heard(key, nowMs);
}

function heardUnderSharedKey(): PeerKeys {
  const keys = new PeerKeys();
  keys.configure(shared, undefined, 0);
  hear(keys, 0);
  return keys;
}

it('a pair sends under the shared key while the cluster has one, so that a downgrade works', () => {
  const keys = heardUnderSharedKey();
  keys.configure(shared, pair, 1);
  expect(names(keys.sealing(1))).toEqual(['shared']);
});

it('a replaced key ends after a minute, although it is used and the members change', () => {
  const keys = heardUnderSharedKey();
  keys.configure(undefined, pair, 0);
  hear(keys, formerKeyMs - 1);
  keys.configure(undefined, pair, formerKeyMs - 1);
  expect(names(keys.opening(formerKeyMs - 1))).toEqual(['pair', 'shared']);
  expect(names(keys.opening(formerKeyMs))).toEqual(['pair']);
});

it('a pair without a key continues under the replaced one until it has its own', () => {
  const keys = heardUnderSharedKey();
  keys.configure(undefined, undefined, 0);
  const laterMs = 10 * formerKeyMs;
  hear(keys, laterMs);
  expect(keys.opening(laterMs).map((key) => keys.isReplaced(key))).toEqual([true]);
  keys.configure(undefined, pair, laterMs);
  expect(names(keys.sealing(laterMs))).toEqual(['pair', 'shared']);
  expect(names(keys.sealing(laterMs + formerKeyMs))).toEqual(['pair']);
});

it('a replaced key ends immediately for a peer that has been silent', () => {
  const keys = heardUnderSharedKey();
  keys.configure(undefined, undefined, formerKeyMs);
  expect(keys.opening(formerKeyMs)).toEqual([]);
});

it('a pair that has used its key does not return to the shared one', () => {
  const keys = heardUnderSharedKey();
  keys.configure(shared, pair, 1);
  for (const key of keys.opening(1).slice(-1)) keys.heard(key, 1);
  keys.configure(shared, pair, 2);
  expect(names(keys.opening(2))).toEqual(['pair']);
});
