import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { createWitnessedPair, startWitness } from './witnessed-pair.ts';

const config = (seconds: number): string => `cluster: shop
nodes: { alpha: { role: voter }, beta: { role: voter } }
resources:
  job: { agent: process, with: { command: sleep ${seconds} } }
`;

let lab: Lab;
let hosts: TestCluster;

beforeAll(async () => {
  lab = await Lab.up({
    name: 'secrets-key',
    hosts: ['alpha', 'beta', 'gamma', 'witness'],
    owned: true,
  });
  hosts = TestCluster.on(lab);
  await startWitness(lab.host('witness'));
  await createWitnessedPair(hosts, ['alpha', 'beta'], lab.host('witness'), config(1e6));
}, 300_000);

afterAll(() => lab?.down());

async function keysOn(host: Host): Promise<readonly string[]> {
  const { stdout } = await host.exec(['cat', '/etc/holdfast/log-keys.json']);
  return stdout.match(/(?<="keyBase64":")[^"]+/g) ?? [];
}

it('a node that was off during a removal gets the new log key through the witness alone', {
  timeout: 300_000,
}, async () => {
  const alpha = lab.host('alpha');
  const beta = lab.host('beta');
  const gamma = lab.host('gamma');
  const onAlpha = { host: alpha, timeoutMs: 60_000 };
  await hosts.join(gamma, alpha);
  await hosts.until('gamma has joined', ({ lease }) => lease.standing, { host: gamma });
  await holdfast(gamma, ['leave', '--wait']);
  await beta.powerOff();
  await hosts.until('beta is down', ({ facts }) => facts.members[1]?.presence === 'down', onAlpha);
  await holdfast(alpha, ['node', 'remove', 'gamma', '--yes']);
  await hosts.configure(config(2e6), alpha);
  const keys = await keysOn(alpha);
  expect(keys).toHaveLength(1);
  const version = (await hosts.status(alpha))?.configVersion;

  await alpha.powerOff();
  await beta.powerOn();
  await hosts.until(
    'beta runs the resource with the newest configuration',
    ({ configVersion, facts }) =>
      configVersion === version &&
      facts.instances.some(({ node, role }) => node === 'beta' && role === 'started'),
    { host: beta, timeoutMs: 90_000 },
  );
  expect([await keysOn(beta), await keysOn(gamma)]).toEqual([keys, []]);
  const found = ['grep', '-rlaF', ...keys, '/var/lib/holdfast-witness'];
  expect((await lab.host('witness').exec(found)).exitCode).toBe(1);
});
