import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import type { ObserverReport } from '../lab/observation.ts';
import {
  config,
  floatingIp,
  holdfast,
  MachineCluster,
  TestPackages,
  until,
} from './machine-cluster.ts';

const farmIp = '10.77.0.101';
const upgrade = 'apt-get -q update && apt-get -qy full-upgrade';
const breakNginx = 'echo nonsense >/etc/nginx/conf.d/update.conf';
const patch = ['cluster', 'patch', '--yes', '--settle=1s', '--', upgrade];

const text = `${config.replace(
  'groups:',
  `  back: { agent: process, with: { command: "nginx -g 'daemon off;' -c /etc/back.conf" } }\ngroups:`,
)}clones: { backs: { of: back } }
services: { back: { of: backs, port: 8081 } }
farms:
  shop: { on: [alpha, beta], listen: [${farmIp}/24:8080], to: back }
tasks:
  patch: { run: "holdfast cluster patch --yes --settle=1s -- '${upgrade}'" }
`;

/** Publishes a version of the package `update`, with this script, in the only repository of the machines. */
async function publish(host: Host, version: number, postinst: string): Promise<void> {
  const script = `set -e
mkdir -p /tmp/update/DEBIAN /tmp/update/etc /run/lab/shared/repository
cd /tmp/update/DEBIAN
printf 'Package: update\\nVersion: %s\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' "$0" >control
printf '#!/bin/sh\\n%s\\n' "$1" >postinst
chmod 755 . postinst
echo /etc/update.conf >conffiles
echo "# version $0" >../etc/update.conf
cd /run/lab/shared/repository
dpkg-deb --build /tmp/update "$0.deb"
{ cat /tmp/update/DEBIAN/control
  echo "Filename: ./$0.deb"
  echo "Size: $(stat -c %s "$0.deb")"
  echo "SHA256: $(sha256sum "$0.deb" | cut -d' ' -f1)"; } >Packages
touch -d "$0 minutes" Packages`;
  await host.execOrThrow(['sh', '-c', script, String(version), postinst]);
}

describe('cluster patch', { timeout: 400_000 }, () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;

  const onAll = (line: string): Promise<readonly string[]> =>
    Promise.all(
      cluster.lab.hosts.map(async (host) => (await host.execOrThrow(['sh', '-c', line])).trim()),
    );
  const versions = () => onAll('dpkg-query -W update | cut -f2');
  const boots = () => onAll('cat /proc/sys/kernel/random/boot_id');
  const status = async (): Promise<StatusReport> =>
    JSON.parse((await cluster.running.exec(['holdfast', 'status', '--json'])).stdout).status;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-patch', deb, { packages: ['haproxy'] });
    const { running, lab } = cluster;
    await publish(running, 1, 'true');
    for (const host of lab.hosts) {
      const server = `server { listen 8081; return 200 "${host.name}\\n"; }`;
      const back = `pid /run/back.pid; events {} http { access_log off; ${server} }\n`;
      await host.writeFile('/etc/back.conf', back);
      const source = 'deb [trusted=yes] file:/run/lab/shared/repository ./\n';
      await host.writeFile('/etc/apt/sources.list', source);
    }
    await onAll('apt-get -q update && apt-get -qy install update');
    // dpkg asks about an edited file in each update.
    await onAll('echo edited >/etc/update.conf');
    await running.writeFile('/srv/patch.yaml', text);
    await holdfast(running, 'apply', '--yes', '-f', '/srv/patch.yaml', '--wait');
    await cluster.settled();
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  function expectNoRefusal(name: string, report: ObserverReport): void {
    const { polls, failures, overlaps, ownStallMaxMs } = report;
    const gapsMs = report.gaps.flatMap((gap) => (gap.durationMs > 100 ? gap.durationMs : []));
    console.error(name, JSON.stringify({ polls, gapsMs, failures, ownStallMaxMs }));
    expect(overlaps.filter(({ evidence }) => evidence !== 'answers')).toEqual([]);
    expect.soft(failures, name).not.toHaveProperty('ECONNREFUSED');
  }

  test('as a task, reboots one node after the other while clients get answers', async () => {
    const { lab, running } = cluster;
    await publish(running, 2, 'touch /run/reboot-required');
    const before = await boots();
    const active = await cluster.activeHost();
    const after = await cluster.lastEvent();
    const farm = await lab.observe({ address: farmIp, port: 8080 });
    await farm.waitForAnswer({});
    const { report } = await cluster.observed(async () => {
      await holdfast(running, 'task', 'run', 'patch');
      let outcome: string | undefined;
      await until('the task has ended', async () => {
        await new Promise((resolve) => setTimeout(resolve, 2000));
        const { status } = JSON.parse(
          await holdfast(running, 'task', 'history', 'patch', '--json'),
        );
        outcome = status.ends.at(-1)?.outcome;
        return outcome !== undefined && outcome !== 'interrupted';
      });
      expect(await holdfast(running, 'cluster', 'patch')).toMatch(/^patched \w+, \w+ and/);
      expect(outcome).toBe('done');
    });
    const farmReport = await farm.stop();
    expect(await versions()).toEqual(['2', '2', '2']);
    expect(await onAll('cat /etc/update.conf')).toEqual(['edited', 'edited', 'edited']);
    expect((await boots()).filter((boot) => before.includes(boot))).toEqual([]);
    expect((await cluster.activeHost()).name).toBe(active.name);
    const kinds = (await cluster.events(after)).map(({ what }) => what.kind);
    expect(kinds.filter((kind) => /^node-(?:left|joined|lost)$/.test(kind)).join()).toBe(
      Array(3).fill('node-left,node-joined').join(),
    );
    expectNoRefusal(floatingIp, report);
    expectNoRefusal(farmIp, farmReport);
    // An error page of the balancer would mean that it sent a client to a back end that was gone.
    expect(Object.keys(farmReport.failures).filter((it) => it.startsWith('status'))).toEqual([]);
  });

  test('stops at a package that breaks a service, and resumes after the repair', async () => {
    const active = await cluster.activeHost();
    await holdfast(active, 'resource', 'move', 'job', active.name, '--wait');
    await publish(active, 3, breakNginx);
    const ended = await active.exec(['holdfast', ...patch], { timeoutMs: 120_000 });
    expect(ended.exitCode).toBe(113);
    expect(ended.stderr).toContain(`stopped at ${active.name}: web failed on ${active.name}`);
    expect((await versions()).filter((version) => version === '3')).toHaveLength(1);
    expect((await cluster.activeHost()).name).not.toBe(active.name);
    expect((await status()).nodes[active.name as never]?.standby).toBe(true);
    const advice = await active.exec(['holdfast', 'status', '--all']);
    expect(advice.stdout).toContain('holdfast cluster patch --resume');
    expect((await active.exec(['holdfast', ...patch])).exitCode).toBe(108);

    // The repair restarts the agent, as an update of holdfast does.
    await publish(active, 4, 'rm -f /etc/nginx/conf.d/update.conf; systemctl restart holdfast');
    await active.execOrThrow(['holdfast', 'cluster', 'patch', '--resume'], { timeoutMs: 180_000 });
    expect(await versions()).toEqual(['4', '4', '4']);
    expect((await cluster.activeHost()).name).toBe(active.name);
    await cluster.settled();
  });

  test('does not give a package to a second node whose service it breaks', async () => {
    const alpha = cluster.lab.host('alpha');
    const beta = cluster.lab.host('beta');
    const places = { job: 'beta', [`shop-${farmIp}`]: 'beta', site: 'gamma' };
    for (const place of Object.entries(places)) {
      await holdfast(alpha, 'resource', 'move', ...place, '--wait');
    }
    await publish(alpha, 5, breakNginx);
    const { stderr } = await alpha.exec(['holdfast', ...patch], { timeoutMs: 120_000 });
    expect(stderr).toContain('stopped at gamma: web failed on beta');
    expect(await versions()).toEqual(['4', '5', '4']);
    await cluster.activeHost();
    await beta.execOrThrow(['rm', '/etc/nginx/conf.d/update.conf']);
    await holdfast(alpha, 'cluster', 'patch', '--cancel');
    await holdfast(alpha, 'resource', 'cleanup', 'web', '--wait');
    await cluster.settled();
  });

  test('stops at a command that fails, shows its output, and can be cancelled', async () => {
    const { running } = cluster;
    const words = ['cluster', 'patch', '--yes', '--nodes=gamma', '--', 'echo disk full; exit 100'];
    const { exitCode, stderr } = await running.exec(['holdfast', ...words]);
    expect([exitCode, stderr]).toEqual([113, expect.stringMatching(/exit code 100\s+disk full/)]);
    expect(await holdfast(running, 'cluster', 'patch', '--cancel')).toContain('node online gamma');
    await holdfast(running, 'node', 'online', 'gamma', '--wait');
    expect((await status()).patch).toBeUndefined();
  });

  test('continues after Ctrl-C, and names a node that is down or cannot report a new kernel', async () => {
    const alpha = cluster.lab.host('alpha');
    const gamma = cluster.lab.host('gamma');
    const untilGo = 'until [ -e /run/lab/shared/go ]; do sleep 0.1; done';
    const follow = (words: string, said: string) =>
      alpha.exec([
        'sh',
        '-c',
        `: >/srv/said; (until grep -q '${said}' /srv/said; do sleep 0.1; done; kill -INT $$) &
        exec holdfast cluster patch ${words} 2>/srv/said`,
      ]);
    const begin = `--yes --nodes=gamma --settle=0s -- '${untilGo}'`;
    expect((await follow(begin, 'gamma: runs the command')).exitCode).toBe(130);
    expect(await alpha.execOrThrow(['cat', '/srv/said'])).toContain(
      'the patch continues; to follow',
    );
    await gamma.powerOff();
    expect((await follow('', 'gamma: is down')).exitCode).toBe(130);
    await gamma.powerOn();
    expect((await alpha.exec(['holdfast', 'cluster', 'patch'])).stderr).toContain(
      'was interrupted',
    );
    await alpha.writeFile('/run/lab/shared/go', '');
    const { exitCode, stderr } = await alpha.exec(['holdfast', 'cluster', 'patch', '--resume']);
    expect([exitCode, stderr]).toEqual([
      0,
      expect.stringContaining('warning: gamma is not rebooted'),
    ]);
    await cluster.settled();
  });

  test('that begins on all nodes at the same moment is one patch', async () => {
    const line = 'mkdir /run/lab/shared/busy && echo >>/srv/runs && rmdir /run/lab/shared/busy';
    await onAll(`holdfast cluster patch --yes --stay --settle=0s -- '${line}'`);
    expect(await onAll('wc -l </srv/runs')).toEqual(['1', '1', '1']);
  });

  test('is not needed for upgrades of holdfast on all nodes at the same moment', async () => {
    await cluster.settled();
    const services = () => onAll('pgrep -f "^nginx: |^sleep 54321"; pgrep -x haproxy; true');
    const before = await services();
    const after = await cluster.lastEvent();
    await onAll('dpkg -i /srv/holdfast.deb');
    await onAll('systemctl restart holdfast');
    await cluster.settled();
    expect(await services()).toEqual(before);
    const kinds = (await cluster.events(after)).map(({ what }) => what.kind);
    expect(kinds.filter((kind) => ['node-lost', 'ordered', 'failed'].includes(kind))).toEqual([]);
  });
});
