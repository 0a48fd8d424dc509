import { randomBytes, randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type ClusterOptions, defaultNode, defaultOptions } from '../../../src/model/config.ts';
import { linkId, type NodeId, nodeId } from '../../../src/model/ids.ts';
import type { NodeDirectories } from '../../../src/model/nodes/node-directories.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { witnessLog } from '../../../src/runtime/disk/log-kinds.ts';
import { LogStore } from '../../../src/runtime/disk/log-store.ts';
import { logDirectory, storeNodeFile } from '../../../src/runtime/identity/node-file.ts';
import {
  createAuthority,
  createRequest,
  fingerprint,
  signRequest,
} from '../../../src/runtime/pki/authority.ts';
import { storeCredentials } from '../../../src/runtime/pki/node-credentials.ts';

const names: readonly NodeId[] = ['a', 'b', 'w'].map(nodeId);

/** What two nodes and their witness have on disk after they were set up, all on 127.0.0.1. */
export interface LoopbackCluster {
  readonly clusterId: string;
  /** Of the two nodes. */
  readonly nodes: readonly NodeDirectories[];
  readonly witness: NodeDirectories;
}

/** Creates a cluster whose members listen on `port` and the two ports after it. */
export async function createLoopbackCluster(
  directory: string,
  witness: NodeDirectories,
  name: string,
  port: number,
  options: Partial<ClusterOptions> = {},
  level: number = FEATURE_LEVEL,
): Promise<LoopbackCluster> {
  const clusterId = randomUUID();
  const authority = await createAuthority(clusterId);
  const nodes = ['a', 'b'].map((node) => directoriesIn(join(directory, name, node)));
  const places = [...nodes, witness];
  const secretBase64 = randomBytes(32).toString('base64');
  const secrets = { datagramKeys: [{ generation: 1, secretBase64 }] };
  const links = names.map((_, at): readonly MemberAddress[] => [
    { link: linkId('net0'), host: '127.0.0.1', port: port + at },
  ]);
  const certificates = await Promise.all(
    names.map(async (node) => {
      const { keyPem, requestPem } = await createRequest(node);
      const about = { authority, clusterUuid: clusterId, node, requestPem };
      return { keyPem, certificatePem: await signRequest(about) };
    }),
  );
  const seeds = names.map((node, at) => ({
    node,
    number: at + 1,
    addresses: links[at] ?? [],
    fingerprint: fingerprint(certificates[at]?.certificatePem ?? ''),
  }));
  const data = initialState(
    { ...defaultOptions, ...options },
    name,
    clusterId,
    secrets,
    seeds,
    level,
  );
  for (const [at, place] of places.entries()) {
    const node = names[at];
    const own = certificates[at];
    if (node === undefined || own === undefined) throw new Error('three places');
    for (const part of Object.values(place)) mkdirSync(part, { recursive: true, mode: 0o700 });
    await createLog(place, clusterId, node, data);
    storeCredentials(place.etc, { authorityPem: authority.certificatePem, ...own });
    const known = { number: at + 1, links: links[at] ?? [], seeds, secrets };
    storeNodeFile(place, { format: 1, cluster: name, clusterId, node, ...known });
  }
  return { clusterId, nodes, witness };
}

export function directoriesIn(directory: string): NodeDirectories {
  return {
    etc: join(directory, 'etc'),
    state: join(directory, 'state'),
    run: join(directory, 'run'),
  };
}

function initialState(
  options: ClusterOptions,
  name: string,
  clusterId: string,
  secrets: { readonly datagramKeys: { readonly generation: number; secretBase64: string }[] },
  members: readonly {
    readonly node: NodeId;
    readonly addresses: readonly MemberAddress[];
    readonly fingerprint: string;
  }[],
  level: number,
): string {
  const state = new ClusterState();
  const atMs = Date.now();
  const config = {
    name,
    options,
    nodes: { w: { ...defaultNode, role: 'witness' as const } },
    resources: [],
    rules: [],
  };
  const first = { clusterId, config, source: undefined, secrets, node: nodeId('a') };
  state.apply({ kind: 'bootstrap', ...first, level, atMs }, 1);
  members.forEach((member, at) => {
    state.apply({ kind: 'add-node', ...member, tokenId: undefined, atMs }, at + 2);
  });
  return state.snapshot();
}

async function createLog(
  place: NodeDirectories,
  clusterUuid: string,
  node: NodeId,
  data: string,
): Promise<void> {
  const configuration = { voters: names, learners: [] };
  const snapshot = { index: 4, term: 1, configuration, configurationIndex: 1, data };
  const first = { raft: { term: 1, commit: 4, snapshot } };
  await LogStore.create(logDirectory(place), { clusterUuid, node }, first, witnessLog);
}
