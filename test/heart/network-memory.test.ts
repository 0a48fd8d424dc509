import { mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NetworkMemory } from '../../src/heart/network-memory.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { HeartNetwork } from '../../src/runtime/net/heart-network.ts';
import { removeScratch } from '../remove-scratch.ts';

const network: HeartNetwork = {
  peers: [{ node: nodeId('bravo'), number: 2, addresses: [], pairSecretBase64: 'cGFpcg==' }],
  secrets: { datagramKeys: [{ generation: 1, secretBase64: 'c2VjcmV0' }] },
};
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-network-'));
});
afterEach(() => removeScratch(directory));

test('the next heart finds the network that the last one was told of', () => {
  new NetworkMemory(directory, 'one').store(network);
  expect(new NetworkMemory(directory, 'one').load()).toEqual(network);
});

test('nobody else can read the keys', () => {
  new NetworkMemory(directory, 'one').store(network);
  expect(statSync(join(directory, 'network.json')).mode & 0o777).toBe(0o600);
});

test('the network of another cluster, or a torn file, is none', () => {
  new NetworkMemory(directory, 'one').store(network);
  expect(new NetworkMemory(directory, 'two').load()).toBeUndefined();
  writeFileSync(join(directory, 'network.json'), '{"clusterId":"one","netw');
  expect(new NetworkMemory(directory, 'one').load()).toBeUndefined();
});
