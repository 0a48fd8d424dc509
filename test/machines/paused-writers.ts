import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lateWrites, readLedger } from '../chaos/ledger.ts';
import { TestCluster } from '../e2e/cluster.ts';
import { currentPackage } from '../kernels/current-package.ts';
import type { Host } from '../lab/host.ts';
import type { DebianRelease } from '../lab/machine-image.ts';
import { projectRoot } from '../lab/project.ts';
import { whileCutOff } from './cut-off.ts';
import { config, holdfast, MachineCluster, until } from './machine-cluster.ts';
import { hostImage, makeHostImage, podmanOf } from './machine-podman.ts';

const writers = ['unit', 'program', 'box'] as const;
const shared = '/run/lab/shared';
/** It ignores the signals of a stop and a reload, so it writes if either wakes it. */
const writer = `trap '' TERM HUP; exec perl /usr/local/ledger.pl ${shared}/$1\n`;
const command = (name: string): string => `/bin/sh /usr/local/writer ${name}`;
const unit = `[Service]\nExecStart=${command('unit')}\nExecReload=kill -HUP $MAINPID\nTimeoutStopSec=2\n`;
const box = `image: ${hostImage}, network: host, volumes: "/usr:/usr:ro ${shared}:${shared}", options: --uts=host`;
const withWriters = config.replace(
  /groups:.*/s,
  `  unit: { agent: "systemd:writer" }
  program: { agent: process, with: { command: ${command('program')} } }
  box: { agent: container, with: { ${box}, command: ${command('box')} } }
groups: { site: { members: [ip, web, ${writers.join(', ')}] } }
options: { loss-limit: 0 }
`,
);

/** These may fail, or wait for a process that is frozen. */
const commands = [
  'true',
  'systemctl thaw writer; systemctl freeze writer; systemctl thaw writer holdfast holdfast-containers.scope',
  'systemctl stop writer',
  'systemctl reload writer',
  'systemctl restart writer',
  'systemctl daemon-reload; systemctl daemon-reexec',
  'podman unpause holdfast-box; podman pause holdfast-box; podman unpause holdfast-box',
  'systemctl kill --kill-who=main --signal=KILL holdfast',
  'systemctl restart holdfast',
  'systemctl poweroff',
];

/** Ten takeovers of a unit, a process and a container, each of which appends to a file that all hosts share. */
export function describePausedWriters(release: DebianRelease): void {
  describe(`paused services on ${release} that another node has taken over`, () => {
    let cluster: MachineCluster;
    const pathOf = (name: string): string => join(cluster.lab.directory, 'shared', name);
    const ledgers = () => writers.map((name) => readLedger(pathOf(name)));
    const processesOn = async (host: Host): Promise<number> =>
      Number((await host.exec(['pgrep', '-cf', '^perl /usr/local/ledger'])).stdout);

    /** The writers are the clock: each writes up to 20 lines a second. */
    async function untilWritten(lines: number, except?: Host): Promise<void> {
      const counts = () =>
        ledgers().map((all) => all.filter(({ host }) => host !== except?.name).length);
      const before = counts();
      await until('each service writes', async () =>
        counts().every((count, at) => count >= (before[at] ?? 0) + lines),
      );
    }

    beforeAll(async () => {
      const system = { release, packages: podmanOf[release] };
      cluster = await MachineCluster.up(
        `late-${process.pid % 100_000}`,
        await currentPackage(),
        system,
      );
      for (const host of cluster.lab.hosts) {
        await host.copyIn(join(projectRoot, 'test/chaos/ledger.pl'), '/usr/local/ledger.pl');
        await host.writeFile('/usr/local/writer', writer);
        await host.writeFile('/etc/systemd/system/writer.service', unit);
        await makeHostImage(host);
      }
      await cluster.running.writeFile('/srv/writers.yaml', withWriters);
      await holdfast(cluster.running, 'apply', '-f', '/srv/writers.yaml', '--yes', '--wait');
    });
    afterAll(() => cluster?.down());

    test.each(commands)('never write again, and end when their node returns: %s', async (line) => {
      const api = TestCluster.on(cluster.lab);
      await api.untilCalm();
      const former = await cluster.activeHost();
      for (const name of writers) writeFileSync(pathOf(name), '');
      await untilWritten(1);
      await whileCutOff(cluster, former, async () => {
        await untilWritten(1, former);
        expect(await processesOn(former)).toBe(writers.length);
        await former.exec(['timeout', '15', 'sh', '-c', line]);
        if (line === 'systemctl poweroff') await former.waitUntilOff(120_000);
        else await former.execOrThrow(['timeout', '20', 'systemctl', 'show', '-p', 'Version']);
        await untilWritten(40, former);
      });
      if (line === 'systemctl poweroff') await former.powerOn();
      await api.untilCalm();
      await until('they have ended', async () => (await processesOn(former)) === 0, 30_000);
      await untilWritten(10, former);
      expect(ledgers().map(lateWrites)).toEqual([[], [], []]);
    });
  });
}
