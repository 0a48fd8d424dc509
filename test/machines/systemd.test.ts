import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startBurners } from '../lab/burners.ts';
import type { Host } from '../lab/host.ts';
import { config, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

const rounds = 20;
const sleepers = 8;
const burnSeconds = 3600;
const roundsMs = 580_000;

/** Monitors each second, so that some fall into every moment of a shock. */
const units = Array.from(
  { length: sleepers },
  (_, number) =>
    `  sleeper-${number}: { agent: "systemd:sleeper@${number}", monitor: { every: 1s, timeout: 20s } }\n`,
).join('');

/** What an administrator, and each update of the packages systemd and dbus, does to a host that runs services. */
const shocks: Readonly<Record<string, string>> = {
  'a re-execution of systemd': 'systemctl daemon-reexec',
  'a reload of its unit files': 'systemctl daemon-reload',
  // Its own limit of restarts is not what this is about.
  'a restart of D-Bus': 'systemctl reset-failed dbus.service; systemctl restart dbus.service',
  'a restart of logind':
    'systemctl reset-failed systemd-logind.service; systemctl restart systemd-logind.service',
};

describe('a busy host with units of the cluster', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let host: Host;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-systemd', deb);
    const template = '[Service]\nExecStart=/bin/sleep infinity\n';
    for (const each of cluster.lab.hosts) {
      await each.writeFile('/etc/systemd/system/sleeper@.service', template);
      await each.execOrThrow(['systemctl', 'daemon-reload']);
    }
    host = await cluster.activeHost();
    const together = `rules:\n  - prefer: { resource: all, node: ${host.name} }\n`;
    const names = Array.from({ length: sleepers }, (_, number) => `sleeper-${number}`).join(', ');
    const text = config.replace('groups:', `${units}tags: { all: [${names}] }\n${together}groups:`);
    await host.writeFile('/srv/cluster.yaml', text);
    await holdfast(host, 'apply', '--yes', '-f', '/srv/cluster.yaml', '--wait');
    await cluster.settled();
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  /** Each service with its main process, and the floating address. */
  async function services(): Promise<string> {
    const names = Array.from({ length: sleepers }, (_, number) => `sleeper@${number}`);
    const question = ['systemctl', 'show', '--property=Id,MainPID,NRestarts,InvocationID'];
    const shown = await host.execOrThrow([...question, 'nginx', ...names]);
    const addresses = await host.execOrThrow(['ip', '-brief', 'address', 'show', 'dev', 'net0']);
    const { stdout: jobs } = await host.exec(['pgrep', '-f', 'sleep 54321']);
    return [shown, addresses, jobs].join('\n');
  }

  for (const [what, command] of Object.entries(shocks)) {
    test(`notices nothing of ${what}, ${rounds} times`, async () => {
      await cluster.settled();
      const before = await cluster.lastEvent();
      const ran = await services();
      expect(ran).not.toContain('MainPID=0');
      const burners = startBurners({ seconds: burnSeconds });
      try {
        const { report } = await cluster.observed(async () => {
          const script = `for i in $(seq ${rounds}); do ${command} || exit; done`;
          await host.execOrThrow(['sh', '-c', script], { timeoutMs: roundsMs });
        });
        expect(report.overlaps).toEqual([]);
        expect(Object.keys(report.failures).filter((it) => !it.endsWith('in time'))).toEqual([]);
      } finally {
        burners.stop();
      }
      await cluster.settled();
      expect(await services()).toBe(ran);
      // On a busy machine another node may come to lead, and systemd be away for longer than a monitor waits: that is
      // a warning, and touches nothing.
      const events = (await cluster.events(before)).map(({ what }) => what);
      const harmless: readonly string[] = ['leader-elected', 'degraded'];
      expect(events.filter(({ kind }) => !harmless.includes(kind))).toEqual([]);
    });
  }
});
