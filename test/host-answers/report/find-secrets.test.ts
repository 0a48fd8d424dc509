import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ApiResponse } from '../../../src/api/requests.ts';
import { findSecrets } from '../../../src/host-answers/report/find-secrets.ts';
import type { AgentParameter } from '../../../src/model/agents/agent-metadata.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { removeScratch } from '../../remove-scratch.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-secrets-'));
});
afterEach(() => removeScratch(directory));

function parameter(name: string, summary: string): AgentParameter {
  const plain = { required: false, reloadable: false, uniqueGroup: undefined, type: 'string' };
  return { ...plain, name, summary, values: [], default: undefined };
}

/** As an agent describes itself. */
const metadata: ApiResponse = {
  kind: 'agent',
  agent: 'ocf:heartbeat:db',
  metadata: {
    name: 'db',
    version: '1',
    summary: '',
    actions: [],
    parameters: [
      parameter('phrase', 'Passphrase of the volume'),
      parameter('where', 'File with the password'),
    ],
  },
};

test('secrets are found by names, by what agents say, in environments and in files', async () => {
  const file = join(directory, 'ipmi');
  writeFileSync(file, 'from-a-file\n', { mode: 0o600 });
  const config = configOf(`
cluster: demo
resources:
  db:
    agent: ocf:heartbeat:db
    with: { phrase: by-metadata, where: /etc/db.secret, admin_password: by-name, port: "5432" }
  app:
    agent: process
    with: { command: /bin/app, environment: "LANG=C DB_PASSWORD='in an environment'" }
fencing:
  devices:
    ipmi:
      agent: fence_ipmilan
      nodes: [alpha]
      with: { ip: 192.0.2.1 }
      secrets: { password: ${file} }
`);
  const found = await findSecrets(config, { ask: () => Promise.resolve(metadata) });
  expect([...found].toSorted()).toEqual([
    'by-metadata',
    'by-name',
    'from-a-file',
    'in an environment',
  ]);
});
