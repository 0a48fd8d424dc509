import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { placeSite } from '../bench/bench-cluster.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { openPorts } from '../lab/open-ports.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

const exclusiveIp = '10.77.0.101';

let cluster: TestCluster;
beforeAll(async () => {
  const config = webConfig('default')
    .replace('[ip, web] }', '[ip, web], overlap: allowed }')
    .replace('resources:\n', `$&  data: { agent: address, with: { ip: ${exclusiveIp}/24 } }\n`);
  cluster = await TestCluster.up({ name: `alone-${process.pid % 100_000}`, hosts: 2, config });
});
afterAll(async () => {
  await cluster?.down();
});

describe('two nodes without a witness', () => {
  it('listen only at port 7400, beside their service', async () => {
    const ports = new Set((await Promise.all(cluster.lab.hosts.map(openPorts))).flat());
    expect(ports).toEqual(new Set(['tcp 7400', 'udp 7400', 'tcp 80']));
  });

  it('serve clients while the only voter is off, and when it returns', async () => {
    const voter = await cluster.leader();
    await placeSite(cluster, true);
    await cluster.untilCalm();
    const lost = await cluster.lab.observe({ address: floatingIp });
    await lost.waitForAnswer();
    await lost.mark('power-off');
    await voter.powerOff();
    await lost.waitForAnswer({ notFrom: voter.name });
    await lost.stop();

    const back = await cluster.lab.observe({ address: floatingIp, ...patientClient });
    const survivor = cluster.host((await back.waitForAnswer()).host);
    const server = () => survivor.execOrThrow(['pgrep', '-o', 'nginx']);
    const before = await server();
    await voter.powerOn();
    await cluster.untilCalm();
    const { answers, failures } = await back.stop();
    expect([Object.keys(answers), failures]).toEqual([[survivor.name], {}]);
    expect(await server()).toBe(before);
    expect(await cluster.activeHost()).not.toBe(voter);
  });

  it('serve clients when both have lost their power and only the one without a vote returns', async () => {
    const voter = await cluster.leader();
    const other = cluster.lab.hosts.find((host) => host !== voter) ?? expect.fail('one host');
    for (const host of cluster.lab.hosts) await host.powerOff();
    await other.powerOn();
    const observer = await cluster.lab.observe({ address: floatingIp });
    await observer.waitForAnswer({ from: other.name });
    // The web server answers before its start counts as done.
    await cluster.until('it says so', ({ interim }) => interim?.resources.join(' ') === 'ip web');
    expect(await other.execOrThrow(['ip', 'address', 'show'])).not.toContain(exclusiveIp);
    await voter.powerOn();
    await cluster.untilCalm();
    expect((await observer.stop()).overlaps).toEqual([]);
  });
});
