import type { PeerAddress } from '../../core/node/node-io.ts';
import type { ClusterSecrets } from '../../model/command.ts';
import { type DatagramKey, datagramKey, pairGeneration } from './datagram-seal.ts';
import type { DatagramConfiguration } from './datagrams.ts';

/** The peers of a heart and the secrets of its datagrams, as the agent reports them. */
export interface HeartNetwork {
  readonly peers: readonly (PeerAddress & {
    /** The secret that only this node and the peer know; absent until they were connected once. */
    readonly pairSecretBase64?: string;
  })[];
  /** Without a key in a cluster that has only keys of pairs. */
  readonly secrets: ClusterSecrets;
}

/**
 * Derives the keys. Of the shared ones only the newest counts: the others are known to removed nodes. `derived` keeps the
 * keys for the next call, because a thousand of them would delay the heart by a tenth of a second.
 */
export function datagramConfiguration(
  clusterId: string,
  { peers, secrets }: HeartNetwork,
  derived: Map<string, DatagramKey> = new Map(),
): DatagramConfiguration {
  const [newest] = secrets.datagramKeys;
  const before = new Map(derived);
  derived.clear();
  const keyOf = (generation: number, secretBase64: string): DatagramKey => {
    const name = `${generation} ${secretBase64}`;
    const key =
      before.get(name) ?? datagramKey(clusterId, generation, Buffer.from(secretBase64, 'base64'));
    derived.set(name, key);
    return key;
  };
  return {
    peers: peers.map(({ node, number, addresses, pairSecretBase64 }) => ({
      node,
      number,
      addresses,
      key: pairSecretBase64 === undefined ? undefined : keyOf(pairGeneration, pairSecretBase64),
    })),
    sharedKey: newest === undefined ? undefined : keyOf(newest.generation, newest.secretBase64),
  };
}
