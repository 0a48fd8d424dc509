import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellWord } from '../../src/model/text/shell-words.ts';
import { RemoteCluster } from '../../src/provision/remote/cluster-side.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { agentUnit, holdfast, linkFlags, TestCluster, webConfig } from './cluster.ts';

const config = `${webConfig('default')}
rules:
  - never: { resource: site, node: gamma }
`;

/** What `node replace OLD NEW=HOST` asks of the cluster, word for word as over SSH. */
describe('a machine that leaves and comes back under another name', { timeout: 300_000 }, () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: `name-${process.pid % 100_000}`, config });
  });
  afterAll(() => cluster?.down());

  /** The command line of a host, as somebody sees it who has come by SSH. */
  function through(host: Host): RemoteCluster {
    const path = `PATH=${shellWord(join(projectRoot, 'bin'))}:$PATH\n`;
    return new RemoteCluster({
      host: host.name,
      sh: async (script) => {
        const result = await host.exec(['sh', '-s'], { input: path + script });
        return { ...result, exitCode: result.exitCode ?? 1 };
      },
    });
  }

  it('keeps its rules, and is nobody under the old one', async () => {
    const alpha = cluster.host('alpha');
    const gamma = cluster.host('gamma');
    const side = through(alpha);
    await cluster.post('/v1/leave', {}, gamma);
    await cluster.until('it has left', ({ facts }) =>
      facts.members.some(({ node, presence }) => node === 'gamma' && presence === 'left'),
    );
    await gamma.stopUnit('holdfast');
    await gamma.execOrThrow(['sh', '-c', 'rm -rf /etc/holdfast/* /var/lib/holdfast/*']);
    await side.renameNode('gamma', 'delta');
    await side.removeNode('gamma');
    const words = ['cluster', 'join', '-', '--node=delta', ...linkFlags(gamma)];
    await holdfast(gamma, words, { input: await side.token() });
    await gamma.startUnit(await agentUnit());
    const status = await cluster.until(
      'it is a member',
      ({ facts, raft }) =>
        raft.voters.length === 3 &&
        facts.members.some(({ node, presence }) => node === 'delta' && presence === 'joined'),
    );
    expect(status.facts.members.map(({ node }) => node)).toEqual(['alpha', 'beta', 'delta']);
    const shown = await alpha.execOrThrow([join(projectRoot, 'bin/holdfast'), 'config', 'show']);
    expect(shown).toContain('never: { resource: site, node: delta }');
  });
});
