import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ClusterEvent } from '../../src/model/event.ts';
import { type Burners, holdLoad } from '../lab/burners.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

/** More after a change of the heart: `HOLDFAST_RESTARTS=100 HOLDFAST_UPGRADES=5`. */
const restarts = Number(process.env.HOLDFAST_RESTARTS ?? 20);
const upgrades = Number(process.env.HOLDFAST_UPGRADES ?? 2);
/** Load average of the machine, whatever else it does. */
const load = 20;
/** Restarts between two looks at the services: a look takes longer than a restart on such a machine. */
const restartsPerLook = 10;
const longMs = 3_600_000;
/** None of these events may follow from a restart. */
const harmful: ReadonlySet<string> = new Set([
  'node-lost',
  'node-down',
  'node-joined',
  'ordered',
  'failed',
  'forced',
]);

type Look = (when: string) => Promise<void>;

/**
 * One cluster at a time: the hearts of several would wait for each other on these processors, as those of hosts with
 * processors of their own never do.
 */
describe.each([{ profile: 'default' }, { profile: 'fast' }])(
  'a cluster with the profile $profile at a load average of 20',
  { timeout: longMs },
  ({ profile }) => {
    const packages = new TestPackages();
    let cluster: MachineCluster;
    let burners: Burners | undefined;

    beforeAll(async () => {
      const { deb } = await packages.current();
      const next = await packages.withVersion(deb, '0.9.0');
      cluster = await MachineCluster.up('test-restart', deb);
      for (const host of cluster.lab.hosts) {
        await host.copyIn(deb, '/srv/0.deb');
        await host.copyIn(next, '/srv/1.deb');
      }
      await holdfast(cluster.running, 'set', `profile=${profile}`, '--wait');
      await cluster.settled();
      burners = holdLoad(load, longMs / 1000);
    });
    afterAll(async () => {
      burners?.stop();
      await cluster?.down();
      packages.remove();
    });

    /** Does the work, which calls `look` in between, and fails if anything happens to a service or a host. */
    async function unharmed(work: (look: Look) => Promise<void>): Promise<void> {
      const before = await processes(cluster);
      let after = await cluster.lastEvent();
      const look: Look = async (when) => {
        let events: readonly ClusterEvent[] = [];
        await until('an agent answers', async () => {
          events = await cluster.events(after);
          return true;
        });
        after = events.at(-1)?.number ?? after;
        const harm = events.filter(({ what }) => harmful.has(what.kind));
        expect(harm, when).toEqual([]);
        expect(await processes(cluster), when).toEqual(before);
      };
      await work(look);
      await cluster.settled();
      await look('in the end');
    }

    test(`${restarts} restarts of the unit touch no service and cost no lease`, () =>
      unharmed(async (look) => {
        const { hosts } = cluster.lab;
        for (let turn = 1; turn <= restarts; turn += 1) {
          const host = hosts[turn % hosts.length] as Host;
          await host.execOrThrow(['systemctl', 'restart', 'holdfast']);
          if (turn % restartsPerLook === 0) await look(`after restart ${turn}`);
        }
      }));

    test(`${upgrades} rolling upgrades touch no service and cost no lease`, () =>
      unharmed(async (look) => {
        for (let turn = 1; turn <= upgrades; turn += 1) {
          const flags = ['--package', `/srv/${turn % 2}.deb`, '--yes', '--keep-level'];
          await holdfast(cluster.running, 'cluster', 'upgrade', ...flags);
          await look(`after upgrade ${turn}`);
        }
      }));
  },
);

/** The services' processes, and the first one of each host: another one means that the host was reset. */
function processes(cluster: MachineCluster): Promise<readonly unknown[]> {
  const look = async (host: Host): Promise<unknown> => {
    const { stdout } = await host.exec(['pgrep', '-f', 'nginx: |sleep 54321']);
    return { host: host.name, init: host.pid, services: stdout };
  };
  return Promise.all(cluster.lab.hosts.map(look));
}
