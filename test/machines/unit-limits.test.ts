import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { debianReleases } from '../lab/machine-image.ts';
import { holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

/** Each step takes longer than the 60 s of other resources, and leaves a file if it was not interrupted. */
const step = (name: string, first = ':'): string =>
  `/bin/sh -c "${first}; sleep 70 && touch /srv/done/%N-${name}"`;
const slow = (first?: string): string =>
  `ExecStartPre=${step('start', first)}\nExecStart=/bin/sleep 9999\nExecStop=${step('stop', first)}`;
const units = {
  endless: `TimeoutSec=infinity\n${slow()}`,
  extended: `TimeoutSec=20\nNotifyAccess=all\n${slow('systemd-notify EXTEND_TIMEOUT_USEC=99000000')}`,
  limited: `TimeoutSec=65\n${slow()}`,
  written: 'TimeoutSec=infinity\nType=notify\nExecStart=/bin/sleep 9999',
  // As Debian's postgresql.service and its servers.
  whole: 'Type=oneshot\nExecStart=/bin/true\nRemainAfterExit=yes\n[Unit]\nWants=part.service',
  part: `${slow()}\n[Unit]\nPartOf=whole.service\nBefore=whole.service`,
};
const config = `cluster: machines
options: { operations-at-once: 10 }
resources:
  endless: { agent: "systemd:endless" }
  extended: { agent: "systemd:extended" }
  whole: { agent: "systemd:whole" }
  limited: { agent: "systemd:limited", start: { on-fail: stop } }
  written: { agent: "systemd:written", start: { timeout: 60s, on-fail: stop } }
rules:
${['endless', 'extended', 'whole'].map((id) => `  - prefer: { resource: ${id}, node: NODE }`).join('\n')}
`;

const packages = new TestPackages();
let deb: string;
beforeAll(async () => {
  ({ deb } = await packages.current());
});
afterAll(() => packages.remove());

describe.each(debianReleases)('the time limits of units on Debian %s', (release) => {
  let cluster: MachineCluster;
  let host: Host;
  const done = (name: string): Promise<string> =>
    host.execOrThrow(['sh', '-c', `cd /srv/done && echo *-${name}`]);

  beforeAll(async () => {
    cluster = await MachineCluster.up('limits', deb, { release, hosts: 2 });
    host = cluster.lab.hosts[1] ?? cluster.running;
    for (const each of cluster.lab.hosts) {
      await each.execOrThrow(['mkdir', '/srv/done']);
      for (const [name, lines] of Object.entries(units))
        await each.writeFile(`/etc/systemd/system/${name}.service`, `[Service]\n${lines}\n`);
    }
  });
  afterAll(() => cluster?.down());

  test('a start has the time of its unit, unless the resource has a timeout', async () => {
    await host.writeFile('/srv/cluster.yaml', config.replaceAll('NODE', host.name));
    await holdfast(host, 'apply', '-f', '/srv/cluster.yaml', '--yes');
    const all = 'endless-start extended-start part-start\n';
    await until('the units have started', async () => (await done('start')) === all, 100_000);
    const { status } = JSON.parse((await host.exec(['holdfast', 'status', '--json'])).stdout);
    expect(status.facts.failures).toMatchObject([
      { instance: 'written', reason: expect.stringContaining('no end within 60 s') },
      { instance: 'limited', reason: expect.stringContaining('is failed: timeout') },
    ]);
  });

  test('a stop of holdfast waits for units that stop, also beyond its own limits', async () => {
    await host.execOrThrow(['sed', '-i', 's/=230s/=10s/', '/usr/libexec/holdfast/before-stop']);
    await host.execOrThrow(['sed', '-i', 's/=5min/=40s/', '/lib/systemd/system/holdfast.service']);
    await host.execOrThrow(['systemctl', 'daemon-reload']);
    await host.execOrThrow(['systemctl', 'stop', 'holdfast'], { timeoutMs: 150_000 });
    expect(await done('stop')).toBe('endless-stop extended-stop part-stop\n');
  });
});
