import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { coordinationFileText } from '../../src/features/coordination/model.ts';
import { nodeId } from '../../src/model/ids.ts';
import { createAuthority, createRequest, signRequest } from '../../src/runtime/pki/authority.ts';

/** The largest group that a suite starts. */
const SIZE_MAX = 3;
const clusterId = 'c1b8b6a2-0000-4000-8000-00000000c11e';

/** Writes `SIZE-NUMBER.json` for each server of each size of a group, with gaps that `server.sh` fills. */
export async function writeServerFiles(directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const authority = await createAuthority(clusterId);
  const all = Array.from({ length: SIZE_MAX }, (_, i) => ({
    node: nodeId(`server${i + 1}`),
    number: i + 1,
    hosts: [`127.0.4.${i + 1}`],
    votes: true,
  }));
  for (const { node, number } of all) {
    const { requestPem, keyPem } = await createRequest(node);
    const certificatePem = await signRequest({
      authority,
      clusterUuid: clusterId,
      node,
      requestPem,
    });
    for (let size = number; size <= SIZE_MAX; size += 1) {
      const members = all.slice(0, size);
      const text = coordinationFileText({
        clusterId,
        cluster: 'suites',
        node,
        members,
        peerPort: 0,
        readOnly: false,
        group: { id: 1, founders: members.map((member) => member.node) },
        clients: { listen: [], port: 0 },
        limits: {
          connections: 0,
          sessions: 10_000,
          memoryBytes: 1 << 28,
          requestBytes: 1 << 20,
          sessionMinMs: 4000,
          sessionMaxMs: 40_000,
        },
        credentials: { authorityPem: authority.certificatePem, certificatePem, keyPem },
        credentialsDirectory: '@DATA@',
        dataDirectory: '@DATA@',
        adminSocket: '@DATA@/admin.sock',
      });
      const withGaps = JSON.stringify(JSON.parse(text), (key, value) => gaps[key] ?? value, 1);
      writeFileSync(join(directory, `${size}-${number}.json`), withGaps);
    }
  }
}

const gaps: Readonly<Record<string, string>> = {
  port: '@PORT@',
  peerPort: '@PEER_PORT@',
  connections: '@CONNECTIONS@',
  readOnly: '@READ_ONLY@',
};
