/** A warm standby with a check of its server, and a rule about its address. */

import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';
import { builtPrograms } from './programs.ts';

/** The check fails on a host that has this file, or no server. */
const broken = '/run/broken';
const config = `${webConfig('default')
  .replace('web] }', 'web], overlap: allowed, warm-standby: true }')
  .replace(
    'groups:',
    `  http-check:
    agent: check
    with:
      command: "curl -fsS -m 1 http://127.0.0.1/ && test ! -e ${broken}"
      shell: "yes"
      fall: 2
      attribute: http
    monitor: { every: 500ms, timeout: 5s }
groups:`,
  )}clones:
  http-checks: { of: http-check }
rules:
  - never: { resource: ip, when: http != ok }
`;

let cluster: TestCluster;
afterEach(() => cluster?.down());

const up = (hosts: number): Promise<TestCluster> =>
  TestCluster.up({ name: `rules${hosts}-${process.pid % 100_000}`, hosts, config });
const spoil = (host: Host): Promise<void> => host.writeFile(broken, '');
const repair = (host: Host): Promise<string> => host.execOrThrow(['rm', broken]);

async function untilServedBy(host: Host): Promise<void> {
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: host.name, timeoutMs: 60_000 });
  await observer.stop();
}

async function untilNoAddress(host: Host): Promise<void> {
  const addresses = (): Promise<string> => host.execOrThrow(['ip', '-o', 'address']);
  await expect.poll(addresses, { timeout: 60_000, interval: 250 }).not.toContain(floatingIp);
}

test('of three nodes the address goes to one whose check succeeds, and no server is stopped', async () => {
  cluster = await up(3);
  const since = await cluster.lastEvent();
  const first = await cluster.activeHost('ip');
  const [second = first, third = first] = cluster.hosts.filter((host) => host !== first);
  await spoil(second);
  await spoil(first);
  await untilServedBy(third);
  expect(await holdfast(third, ['why', 'site'])).toContain('No other node is ready');
  await spoil(third);
  await untilNoAddress(third);
  await repair(second);
  await untilServedBy(second);
  const ordered = (await cluster.events(second, since)).flatMap(({ what }) =>
    what.kind === 'ordered' ? [what.instance] : [],
  );
  expect(new Set(ordered)).toEqual(new Set(['ip']));
});

test('of a pair the node without a vote follows its own check while it is alone, also after a boot', async () => {
  cluster = await up(2);
  const voter = await cluster.leader();
  const other = cluster.hosts.find((host) => host !== voter) ?? expect.fail('no other host');
  await spoil(other);
  await cluster.until('the check has failed', ({ facts }) =>
    facts.members.some(
      ({ node, attributes }) => node === other.name && attributes?.http === 'failed',
    ),
  );
  await untilServedBy(voter);
  const { stdout } = await voter.exec(await doctor());
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    `if ${voter.name} fails, no other node can run site`,
  );
  expect(stdout).not.toContain('may fail:');
  await voter.powerOff();
  await cluster.until('it is alone', ({ interim }) => interim !== undefined);
  await repair(other);
  await untilServedBy(other);
  await spoil(other);
  await untilNoAddress(other);
  await other.powerOff();
  await other.powerOn();
  await untilServedBy(other);
  await voter.powerOn();
  await cluster.untilCalm();
  await untilServedBy(await cluster.activeHost('ip'));
});

async function doctor(): Promise<readonly string[]> {
  return [nodePath, join(await builtPrograms(), 'cli.js'), 'doctor'];
}
