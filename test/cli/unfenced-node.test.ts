import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { primitive } from '../sim/sample-cluster.ts';
import { harmlessResource } from '../sim/simulation.ts';
import { ServedCluster } from './support/served-cluster.ts';

const process = 'agent: process, with: { command: sleep 1 }';
const config = `cluster: simulated
options: { takeover: fencing }
resources:
  ${harmlessResource}: { ${process}, needs: quorum }
  db: { ${process} }
  web: { ${process}, overlap: allowed }
rules:
  - prefer: { resource: db, node: charlie }
  - prefer: { resource: web, node: charlie }
fencing:
  devices:
    power-charlie: { agent: fence_sim, nodes: { charlie: charlie } }
`;

let served: ServedCluster;

beforeEach(async () => {
  const resources = [
    primitive(harmlessResource, { kind: 'process' }),
    primitive('web', { kind: 'process' }, { overlap: 'allowed' }),
  ];
  served = await ServedCluster.start({ protection: 'fencing', resources });
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, config);
  expect((await served.run('apply', '-f', file, '--yes', '--exact')).exitCode).toBe(0);
  const { cluster } = served;
  cluster.run(15_000);
  expect(['db', 'web'].map((id) => cluster.ownerOf(id).id)).toEqual(['charlie', 'charlie']);
  cluster.simulation.devices.setMode('power-charlie', 'refuses');
  cluster.host(2).powerOff();
});
afterEach(() => served.stop());

describe('a lost node whose fencing fails', () => {
  test('cannot be removed, and a dry run says the same', async () => {
    served.cluster.run(20_000);
    const real = await served.run('node', 'remove', 'charlie', '--yes');
    expect(real.error).toContain('charlie is not confirmed to be off, and may still run db\n');
    const { exitCode, error } = await served.run('node', 'remove', 'charlie', '--dry-run');
    expect({ exitCode, error }).toEqual({ exitCode: real.exitCode, error: real.error });
  });

  test('is not said to hold back a resource that may run twice', async () => {
    const named = new Set<string>();
    for (let step = 0; step < 40; step += 1) {
      served.cluster.run(100);
      const text = (await served.run('status')).out.replaceAll(/\s+/g, ' ');
      const [, names] = /not started elsewhere until then: (.*?) holdfast/.exec(text) ?? [];
      for (const name of names?.split(', ') ?? []) named.add(name);
    }
    expect([named.has('db'), named.has('web')]).toEqual([true, false]);
  });
});
