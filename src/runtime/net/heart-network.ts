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

/** Derives the keys. Of the shared ones only the newest counts: the others are known to removed nodes. */
export function datagramConfiguration(
  clusterId: string,
  { peers, secrets }: HeartNetwork,
): DatagramConfiguration {
  const [newest] = secrets.datagramKeys;
  const keyOf = (generation: number, secretBase64: string): DatagramKey =>
    datagramKey(clusterId, generation, Buffer.from(secretBase64, 'base64'));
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
