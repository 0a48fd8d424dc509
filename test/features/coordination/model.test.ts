import { expect, test } from 'vitest';
import {
  coordinationFileText,
  readCoordinationFile,
} from '../../../src/features/coordination/model.ts';
import { nodeId } from '../../../src/model/ids.ts';

const file = {
  clusterId: '3f1c',
  cluster: 'shop',
  node: nodeId('alpha'),
  group: { id: 17, founders: [nodeId('alpha')] },
  members: [{ node: nodeId('alpha'), number: 1, hosts: ['192.0.2.1'], votes: true }],
  peerPort: 2888,
  clients: { listen: ['eth0'], port: 2181 },
  limits: {
    connections: 20_000,
    sessions: 100_000,
    memoryBytes: 1 << 30,
    requestBytes: 1 << 20,
    sessionMinMs: 4000,
    sessionMaxMs: 40_000,
  },
  dataDirectory: '/var/lib/holdfast-coordination',
  credentialsDirectory: '/etc/holdfast',
  adminSocket: '/run/holdfast-coordination/admin.sock',
};

test('the file of the coordination service is read as it was written', () => {
  expect(readCoordinationFile(coordinationFileText(file))).toEqual({ format: 1, ...file });
});

test('a file that this version cannot read is refused with the reason', () => {
  expect(readCoordinationFile('{"format":')).toBe('it is not JSON');
  expect(readCoordinationFile('null')).toContain('format undefined');
  expect(readCoordinationFile('{"format":2}')).toContain('format 2');
  const { group: _, members: __, ...rest } = file;
  expect(readCoordinationFile(JSON.stringify({ format: 1, ...rest }))).toBe(
    'it lacks group, members',
  );
});
