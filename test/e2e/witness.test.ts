import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { follow } from '../remedies/follow.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';
import { addWitness, createWitnessedPair, startWitness } from './witnessed-pair.ts';

let lab: Lab;
let hosts: TestCluster;

const config = (name: string): string => `cluster: ${name}
resources:
  job: { agent: process, with: { command: sleep infinity } }
`;

beforeAll(async () => {
  const names = ['alpha', 'beta', 'gamma', 'delta', 'witness'];
  lab = await Lab.up({ name: 'witness', hosts: names, owned: true });
  hosts = TestCluster.on(lab);
  const witness = lab.host('witness');
  await startWitness(witness);
  await Promise.all([
    createWitnessedPair(hosts, ['alpha', 'beta'], witness, config('shop')),
    createWitnessedPair(hosts, ['gamma', 'delta'], witness, config('bank')),
  ]);
}, 300_000);

afterAll(() => lab?.down());

async function ownerOf(host: Host): Promise<string | undefined> {
  const status = await hosts.status(host);
  return status?.facts.instances.find(({ assignment }) => assignment !== undefined)?.node;
}

async function lastEvents(): Promise<readonly number[]> {
  return Promise.all(['alpha', 'gamma'].map((name) => hosts.lastEvent(lab.host(name))));
}

async function listed(): Promise<readonly { cluster: string; isVoting: boolean }[]> {
  const text = await holdfast(lab.host('witness'), ['witness', 'list', '--json']);
  return (JSON.parse(text) as { clusters: { cluster: string; isVoting: boolean }[] }).clusters;
}

/** Whether the witness answers a question of this node. */
async function answersLinks(name: string): Promise<boolean> {
  const links = [nodePath, join(await builtPrograms(), 'cli.js'), 'link', 'status', '--json'];
  const { stdout } = await lab.host(name).exec(links);
  return stdout.includes('"witness"') && !stdout.includes('"silent"');
}

describe('a witness of two clusters', { timeout: 240_000 }, () => {
  it('has the role witness in both', async () => {
    for (const name of ['alpha', 'gamma']) {
      const status = await hosts.status(lab.host(name));
      expect(status?.nodes.witness?.role).toBe('witness');
    }
  });

  it('stores the members, and neither a command line nor a key of the nodes', async () => {
    const witness = lab.host('witness');
    const directory = '/var/lib/holdfast-witness';
    const has = async (text: string): Promise<boolean> =>
      (await witness.exec(['grep', '-rqF', text, directory])).exitCode === 0;
    // Only a snapshot has this field, so the witness has fetched one.
    await expect.poll(() => has('nextNumber'), { timeout: 60_000 }).toBe(true);
    expect(await has('sleep infinity')).toBe(false);
    const names = await witness.execOrThrow([
      'find',
      directory,
      '-name',
      '*.key',
      '-printf',
      '%f ',
    ]);
    expect(names).toBe('node.key node.key ');
  });

  it('changes nothing in either when it restarts', async () => {
    const before = await lastEvents();
    await lab.host('witness').stopUnit('holdfast-witness');
    await startWitness(lab.host('witness'));
    // Heartbeats to a witness are slow, so for a moment the nodes report what they knew before.
    for (const name of ['alpha', 'gamma']) {
      await expect.poll(() => answersLinks(name), { timeout: 60_000, interval: 200 }).toBe(true);
    }
    await hosts.until('both nodes hear it again', hearsWitness, { host: lab.host('alpha') });
    await hosts.until('both nodes hear it again', hearsWitness, { host: lab.host('gamma') });
    expect(await lastEvents()).toEqual(before);
  });

  it('is not examined or upgraded by a cluster, and doctor says where that is done', async () => {
    const doctor = [nodePath, join(await builtPrograms(), 'cli.js'), 'doctor', '--json'];
    const { stdout } = await lab.host('gamma').exec(doctor);
    const { findings } = JSON.parse(stdout) as {
      readonly findings: readonly { readonly node?: string; readonly severity: string }[];
    };
    const about = findings.filter(({ node }) => node === 'witness');
    expect(about).toMatchObject([{ severity: 'note' }]);
    await follow(lab.host('gamma'), {
      doctor: /shared witness/,
      proposes: 'there: holdfast witness list',
      on: [lab.host('witness')],
      shows: /bank/,
    });
  });

  it('keeps its role when the file from which the cluster was made is applied again', async () => {
    const alpha = lab.host('alpha');
    const input = config('shop');
    const before = await hosts.lastEvent(alpha);
    for (const flags of [[], ['--exact']]) {
      const out = await holdfast(alpha, ['apply', '--yes', '-f', '-', '--wait', ...flags], {
        input,
      });
      expect(out).toContain('unchanged: witness is a shared witness');
    }
    expect(await hosts.lastEvent(alpha)).toBe(before);
    const { revisions } = JSON.parse(await holdfast(alpha, ['config', 'history', '--json']));
    await holdfast(alpha, ['config', 'rollback', '--yes', String(revisions[0].version), '--wait']);
    const status = await hosts.status(alpha);
    expect(status?.nodes.witness?.role).toBe('witness');
    expect(status?.facts.instances.filter(({ node }) => node === 'witness')).toEqual([]);
  });

  it('lets the other node take over in one cluster, and the other cluster notices nothing', async () => {
    const before = await hosts.lastEvent(lab.host('gamma'));
    const owner = (await ownerOf(lab.host('alpha'))) ?? 'alpha';
    const other = owner === 'alpha' ? 'beta' : 'alpha';
    await lab.host(owner).powerOff();
    await hosts.until(
      'the other node runs the resource',
      ({ facts }) => facts.instances.some(({ node, role }) => node === other && role === 'started'),
      { host: lab.host(other) },
    );
    expect(await hosts.lastEvent(lab.host('gamma'))).toBe(before);
  });

  it('deletes its files of a cluster that removes it, and can be added again', async () => {
    const gamma = lab.host('gamma');
    await holdfast(gamma, ['node', 'remove', 'witness', '--leave', '--yes']);
    const endsAt = performance.now() + 90_000;
    while ((await listed()).some(({ cluster }) => cluster === 'bank')) {
      if (performance.now() > endsAt) expect.fail(JSON.stringify(await listed()));
    }
    await addWitness(gamma, lab.host('witness'));
    await hosts.until('it votes again', ({ raft }) => raft.voters.length === 3, { host: gamma });
  });
});

/** With its agent, and on all paths: until then there is something to warn about. */
function hearsWitness({ peers, links }: StatusReport): boolean {
  const isThere = peers.some(({ node, heard, agent }) => node === 'witness' && heard && agent);
  return isThere && links.every(({ peer, up }) => peer !== 'witness' || up);
}
