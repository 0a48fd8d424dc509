import { describe, expect, it } from 'vitest';
import { instanceId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { utcText } from '../../../src/model/text/utc-time.ts';
import { withAllFeatures } from '../all-features.ts';
import { HealthHost, withHealth } from '../features/health.ts';
import { grayFaults } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { SiteClusters } from '../tickets/site-clusters.ts';
import { Operator } from './operator.ts';

function said(cluster: Cluster, host: Host, resource: string): string {
  const answer = cluster.ask(host.index, { kind: 'why', resource: resourceId(resource) });
  return (answer?.kind === 'why' && answer.explanation?.statement) || expect.fail('no answer');
}

/** The statement without its time. */
function why(cluster: Cluster, host: Host, resource: string): string {
  return said(cluster, host, resource).replace(/ since [\d :-]+ UTC/, ' since T');
}

async function typed(cluster: Cluster, line: string): Promise<void> {
  const operator = new Operator(cluster, cluster.leader().index);
  await operator.sitDown();
  await operator.type(line).finally(() => operator.leave());
  cluster.run(3000);
}

const group = (): Cluster =>
  new Cluster({ seed: 3, nodes: 3, hasNtp: true, resources: [frontGroup()] }).start();

describe('why a resource runs where it does', () => {
  it('names the node that was lost and the time, also after that node is back', () => {
    const cluster = group();
    const former = cluster.ownerOf('vip');
    const asked = cluster.otherThan(former);
    former.powerOff();
    cluster.simulation.waitFor(5000, () => cluster.ownersOf('web').length > 0, 1);
    const startMs = statusOf(cluster, asked).wallMs;
    const times = [-200, 200].map((ms) => utcText(startMs + ms).slice(11, 19));
    cluster.run(3000);
    former.powerOn();
    cluster.untilWhole(20_000);
    const owner = cluster.ownerOf('vip').id;
    expect(
      times.map(
        (time) => `front runs on ${owner} since ${time} UTC, because ${former.id} lost contact`,
      ),
    ).toContain(said(cluster, former, 'front'));
    expect(why(cluster, asked, 'web')).toContain(`because ${former.id} lost contact`);
  });

  it('names the standby, the move and the restart that a person has asked for', async () => {
    const cluster = group();
    const first = cluster.ownerOf('vip');
    await typed(cluster, `holdfast node standby ${first.id}`);
    await typed(cluster, `holdfast node online ${first.id}`);
    expect(why(cluster, first, 'front')).toContain(
      `since T, because ${first.id} was put on standby`,
    );
    await typed(cluster, `holdfast resource move front ${first.id}`);
    expect(why(cluster, first, 'front')).toBe(
      `front runs on ${first.id} since T, because a move of front to ${first.id} was requested`,
    );
    await typed(cluster, 'holdfast resource stop front');
    await typed(cluster, 'holdfast resource start front');
    expect(why(cluster, first, 'front')).toContain('was stopped and started again');
  });

  it('names the failure of a member that took its group to another node', () => {
    const cluster = new Cluster({ seed: 3, nodes: 3, resources: [frontGroup({ restarts: 0 })] });
    const former = cluster.start().ownerOf('web');
    cluster.simulation.world.kill(former.index, instanceId('web'), true);
    cluster.run(4000);
    expect(cluster.ownerOf('vip')).not.toBe(former);
    expect(why(cluster, former, 'front')).toMatch(
      new RegExp(`because web failed .*on ${former.id}`),
    );
  });

  it('names the failure after which it was restarted in place', () => {
    const resources = [primitive('db', { kind: 'process' })];
    const cluster = new Cluster({ seed: 3, nodes: 3, resources }).start();
    const owner = cluster.ownerOf('db');
    expect(why(cluster, owner, 'db')).toBe(
      `db runs on ${owner.id} since T; no other node is preferred`,
    );
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(3000);
    expect(why(cluster, owner, 'db')).toContain(`since T, because db failed on ${owner.id}`);
  });

  it.each([true, false])('names the lost node of a pair (it was the voter: %s)', (isVoter) => {
    const resources = [frontGroup({ overlap: 'allowed' }, true)];
    const cluster = new Cluster({ seed: 1, nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    if (!isVoter) {
      voter.quality = { ...goodAgents, slowness: 30 };
      const web = cluster.simulation.world
        .running(voter.index)
        .find((it) => primitiveOf(it) === 'web');
      cluster.simulation.world.kill(voter.index, web ?? expect.fail('no server'), true);
      cluster.run(4000);
      voter.quality = goodAgents;
      cluster.untilWhole(20_000);
      expect(why(cluster, voter, 'front')).toContain(
        `front runs on ${other.id} since T, because web failed on ${voter.id}`,
      );
    }
    const former = cluster.ownerOf('vip');
    former.powerOff();
    cluster.run(4000);
    former.powerOn();
    cluster.untilWhole(20_000);
    cluster.run(2000);
    expect(why(cluster, former, 'front')).toBe(
      `front runs on ${cluster.otherThan(former).id} since T, because ${former.id} lost contact. Its warm standby is ready on ${former.id}`,
    );
  });

  it('names the disk of a node that lost its lease although it lived', () => {
    const cluster = group();
    const former = cluster.ownerOf('web');
    grayFaults['disk hangs'](cluster.simulation, former);
    // A monitor finds it, so the node does not restart it by itself.
    cluster.simulation.world.kill(former.index, instanceId('web'), false);
    cluster.run(22_000);
    expect(why(cluster, cluster.otherThan(former), 'front')).toContain(
      `because ${former.id} could not work (its disk does not complete writes)`,
    );
  });

  it.each([true, false])('names the check that got no answer (warm standby: %s)', (isWarm) => {
    const resources = [withHealth(frontGroup({ overlap: 'allowed' }, isWarm))];
    const cluster = new Cluster({ nodes: 3, resources }).start();
    const former = cluster.ownerOf('vip');
    former.ports.of(HealthHost).hang();
    cluster.run(6000);
    expect(why(cluster, former, 'front')).toMatch(
      new RegExp(`(did not answer|failed) on ${former.id} .*no-answer`),
    );
  });

  it('names the former primary', () => {
    const cluster = new Cluster({ nodes: 3, change: withAllFeatures }).start();
    const { instances } = statusOf(cluster, cluster.host(0)).facts;
    const primary = instances.find(({ role }) => role === 'promoted') ?? expect.fail('no primary');
    const former = cluster.ownerOf(primary.instance);
    former.powerOff();
    cluster.run(8000);
    expect(why(cluster, cluster.otherThan(former), 'postgres')).toMatch(
      new RegExp(`and is promoted on \\w+ since T, because ${former.id} lost contact$`),
    );
  });

  it('names the ticket after a takeover by another site', () => {
    const text = `options: { loss-limit: 0, detect: { min: 2s } }
resources:
  web: { agent: 'ocf:heartbeat:nginx', stop: { timeout: 5s } }
rules:
  - ticket: { name: shop, resource: web }
tickets:
  shop: { failover: automatic, prefer: paris, profile: fast }
`;
    const sites = new SiteClusters(text, (cluster) => cluster.ownersOf('web').length > 0);
    sites.untilUsing('paris', 10_000);
    for (const host of sites.paris.simulation.hosts) host.powerOff();
    sites.untilUsing('oslo', 40_000);
    sites.run(2000);
    expect(why(sites.oslo, sites.oslo.leader(), 'web')).toContain(
      'because this site got ticket shop',
    );
  });
});
