import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { agentUnit, holdfast, linkFlags, TestCluster } from './cluster.ts';

/** Bounds what hangs; a busy machine takes its time. */
const patienceMs = 60_000;

describe("a cluster's life", { timeout: 300_000 }, () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: `life-${process.pid % 100_000}`, hosts: 4 });
  });
  afterAll(() => cluster?.down());

  /** What nobody may see when all goes in good order. */
  async function mishaps(after: number): Promise<readonly string[]> {
    const kinds = (await cluster.events(undefined, after)).map(({ what }) => what.kind as string);
    return kinds.filter((kind) => /lost|down|failed|forced|fence|refused/.test(kind));
  }

  async function waitFor(what: string, holds: () => Promise<boolean>): Promise<void> {
    await expect.poll(holds, { timeout: patienceMs, message: what }).toBe(true);
  }

  async function nginxRuns(): Promise<boolean> {
    const found = await Promise.all(cluster.running.map((host) => host.exec(['pgrep', 'nginx'])));
    return found.some(({ exitCode }) => exitCode === 0);
  }

  /** Leaves as a shutdown does, and stops the unit when the node's program may end. */
  async function leave(host: Host): Promise<void> {
    await cluster.post('/v1/leave', {}, host);
    await waitFor(`${host.name} may stop`, async () => {
      const status = await cluster.status(host);
      const own = status?.facts.members.find(({ node }) => node === host.name);
      const isNeedless = status?.facts.members.every(({ presence }) => presence !== 'joined');
      return own?.presence === 'left' && (status?.mayStop === true || isNeedless === true);
    });
    await host.stopUnit('holdfast');
  }

  it('stops as a whole and starts again as it was', async () => {
    const before = await cluster.lastEvent();
    const [first] = cluster.running;
    await cluster.post('/v1/halt', { on: true }, first);
    await cluster.until('all have left', ({ facts }) =>
      facts.members.every(({ presence }) => presence === 'left'),
    );
    expect(await nginxRuns()).toBe(false);
    // An agent that is restarted, as in an upgrade, is no reason to start.
    await first?.execOrThrow(['touch', '/run/holdfast/restart']);
    await first?.signalUnit('holdfast', 'SIGTERM');
    await waitFor('it ends', async () => (await cluster.status(first)) === undefined);
    await waitFor('it answers again', async () => (await cluster.status(first)) !== undefined);
    expect((await cluster.status(first))?.facts.halt).toBeDefined();
    await cluster.post('/v1/halt', { on: false }, first);
    await cluster.untilCalm(patienceMs);
    expect(await nginxRuns()).toBe(true);
    expect(await mishaps(before)).toEqual([]);
  });

  it('is shut down on all nodes simultaneously without a mishap, and comes back', async () => {
    const before = await cluster.lastEvent();
    await Promise.all(cluster.running.map((host) => leave(host)));
    expect(await nginxRuns()).toBe(false);
    for (const host of cluster.running) await host.startUnit(await agentUnit());
    await cluster.untilCalm(patienceMs);
    expect(await mishaps(before)).toEqual([]);
  });

  it('admits a newcomer by any voter while the node that made the cluster is away', async () => {
    const status = await cluster.untilCalm(patienceMs);
    for (const voter of status.raft.voters) {
      await waitFor(`${voter} has the key`, async () => {
        const found = await cluster
          .host(voter)
          .exec(['stat', '-c', '%a', '/etc/holdfast/authority.key']);
        return found.stdout.trim() === '600';
      });
    }
    const learner = cluster.host(status.raft.learners[0] ?? '');
    await waitFor('the learner has no key', async () => {
      return (await learner.exec(['test', '-e', '/etc/holdfast/authority.key'])).exitCode === 1;
    });
    await leave(learner);
    const maker = cluster.host(status.raft.voters[0] ?? '');
    const signer = cluster.host(status.raft.voters[1] ?? '');
    const argv = ['-s', '-X', 'DELETE', '--unix-socket', '/run/holdfast/agent.sock'];
    await signer.execOrThrow(['curl', ...argv, `http://agent/v1/nodes/${learner.name}`]);
    await learner.execOrThrow([
      'sh',
      '-c',
      'rm -rf /etc/holdfast/node.* /etc/holdfast/authority.* /var/lib/holdfast/*',
    ]);
    await maker.powerOff();
    const token = await holdfast(signer, ['cluster', 'token']);
    const words = ['cluster', 'join', '-', ...linkFlags(learner)];
    await holdfast(learner, words, { input: token });
    const others = ['ETC', 'STATE', 'RUN'].map((name) => [`HOLDFAST_${name}`, `/var/late/${name}`]);
    const late = { input: token, env: Object.fromEntries(others) };
    await expect(holdfast(learner, [...words, '--node=late'], late)).rejects.toThrow('works once');
    const audit = await signer.execOrThrow([join(projectRoot, 'bin/holdfast'), 'audit']);
    const joined = `${learner.name} at \\S+ \\(newcomer\\): join with token \\w+$`;
    expect(audit).toMatch(new RegExp(joined, 'm'));
    expect(audit).toMatch(/late at .+ refused: the join token was used by .+: it works once/);
    await learner.startUnit(await agentUnit());
    await cluster.until(
      'the newcomer is a member',
      ({ facts }) =>
        facts.members.some(({ node, presence }) => node === learner.name && presence === 'joined'),
      { host: signer, timeoutMs: patienceMs },
    );
    await maker.powerOn();
  });

  it('goes on by `quorum recover` when two of three voters are gone for good, and refuses them later', async () => {
    const status = await cluster.untilCalm(patienceMs);
    const lost = status.raft.voters.slice(0, 2).map((node) => cluster.host(node));
    const survivors = cluster.lab.hosts.filter((host) => !lost.includes(host));
    const [first] = survivors;
    if (first === undefined) throw new Error('no survivor');
    await Promise.all(lost.map((host) => host.powerOff()));
    await cluster.until('no quorum', ({ raft }) => !raft.quorate, {
      timeoutMs: patienceMs,
    });
    for (const host of survivors) await host.stopUnit('holdfast');
    const voter = cluster.host(status.raft.voters[2] ?? '');
    const names = lost.map(({ name }) => name).join(',');
    const command = [join(projectRoot, 'bin/holdfast'), 'quorum', 'recover', '--lost', names];
    expect((await voter.exec(command)).exitCode).toBe(107);
    const { changed } = JSON.parse(await voter.execOrThrow([...command, '--yes', '--json']));
    expect(changed).toBe(true);
    for (const host of survivors) await host.startUnit(await agentUnit());
    await cluster.untilCalm(patienceMs);
    await waitFor('nginx runs', nginxRuns);
    const [former] = lost;
    await former?.powerOn();
    await cluster.until(
      'it is refused',
      ({ trouble }) => /not, or no longer, a member/.test(trouble.join()),
      {
        timeoutMs: patienceMs,
        ...(former === undefined ? {} : { host: former }),
      },
    );
    const again = await cluster.status(voter);
    expect(again?.facts.members.map(({ node }) => node)).not.toContain(former?.name);
    expect((await former?.exec(['pgrep', 'nginx']))?.exitCode).toBe(1);
  });
});
