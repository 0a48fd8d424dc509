import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import { podmanChoice } from '../e2e/services/podman-choice.ts';
import type { Host } from '../lab/host.ts';
import { cutOff } from './cut-off.ts';
import { config, holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';
import { podmanOf, podmanSettings } from './machine-podman.ts';
import { type ServiceSigns, ServiceWatch } from './service-watch.ts';
import { expectStopsFirst, restartByHand } from './stops-first.ts';

const signs: ServiceSigns = { process: /^sleep 71719$/ };
/** The program in the container is process 1 there, which ignores SIGTERM by default. */
const runOptions = '--network=host --stop-signal=KILL';

/** Makes an image without a registry, and a unit whose container ignores the signal to stop. */
const prepareHost = `set -eu
${podmanSettings}
mkdir -p /srv/image/bin
cp /bin/busybox /srv/image/bin
ln -s busybox /srv/image/bin/sleep
ln -s busybox /srv/image/bin/true
tar -C /srv/image -c . | podman import - box
podman create --name box --network=host box sleep 71719
cd /etc/systemd/system
podman generate systemd --new --files --name box
podman rm box
systemctl daemon-reload
`;

/** The nodes are cut off again and again, and must take their part all the same. */
const patientConfig = config.replace('resources:', 'options: { loss-limit: 0 }\nresources:');

function configWith(resource: string): string {
  return patientConfig.replace('groups:', `  box: { ${resource} }\ngroups:`);
}

function podman(options: string): string {
  const parameters = `image: box, run_opts: "${runOptions}${options}", run_cmd: "sleep 71719"`;
  return `agent: "ocf:heartbeat:podman", with: { ${parameters} }`;
}

describe('a container whose node is cut off from all others', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;

  beforeAll(async () => {
    const { deb } = await packages.current();
    const { release } = podmanChoice();
    cluster = await MachineCluster.up(
      'containers',
      deb,
      { release, packages: podmanOf[release] },
      patientConfig,
    );
    for (const host of cluster.lab.hosts) await host.execOrThrow(['sh', '-c', prepareHost]);
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  test('stops before another node starts it, with --cgroups=split', async () => {
    await expectStopsFirst(cluster, configWith(podman(' --cgroups=split')), signs);
  });

  test('stops also after podman has restarted it by hand', async () => {
    const restart = async (owner: Host): Promise<void> => {
      const service = { command: 'conmon', restart: 'podman restart box' };
      await restartByHand(cluster, owner, service, () => isInGate(owner));
    };
    await expectStopsFirst(cluster, configWith(podman(' --cgroups=split')), signs, restart);
  });

  test('stops before another node starts it, as a unit of podman generate systemd', async () => {
    await expectStopsFirst(cluster, configWith('agent: "systemd:container-box"'), signs);
  });

  test('is killed with such a unit, even if podman has lost track of it', async () => {
    await cluster.settled();
    const find = ['pgrep', '-x', '-f', 'sleep 71719'];
    const found = await Promise.all(cluster.lab.hosts.map((host) => host.exec(find)));
    const at = found.findIndex(({ exitCode }) => exitCode === 0);
    const owner = cluster.lab.hosts[at];
    const pid = found[at].stdout.trim();
    // A health check that fails kills the unit in the same way, in the middle of `podman stop`.
    const killed = `systemctl stop --no-block container-box
      until podman ps -a | grep -q Stopping; do sleep 0.1; done; systemctl kill -s KILL container-box`;
    await owner.execOrThrow(['sh', '-ec', killed]);
    await holdfast(owner, 'resource', 'stop', 'box', '--wait');
    expect((await owner.exec(find)).stdout).not.toContain(pid);
    await holdfast(owner, 'resource', 'start', 'box', '--wait');
  });

  test('stops before another node starts it, as the agent container, and writes to the journal', async () => {
    const command = "busybox sh -c 'echo box is up; exec sleep 71719'";
    const parameters = `image: box, pull: never, network: host, stop-signal: KILL, command: "${command}"`;
    await expectStopsFirst(cluster, configWith(`agent: container, with: { ${parameters} }`), signs);
    expect(await holdfast(cluster.running, 'logs', '--resource', 'box')).toContain('box is up');
  });

  test('has no timer of podman for the health check of its image', async () => {
    const build = `printf 'FROM box\\nHEALTHCHECK --interval=1s CMD ["true"]\\n' |
      podman build --quiet --pull=never --format docker -t checked -f - /srv/image/bin`;
    const { lab, running } = cluster;
    for (const host of lab.hosts) await host.execOrThrow(['sh', '-c', build]);
    const parameters =
      'image: checked, network: host, stop-signal: KILL, command: sleep 71719, health: image';
    await running.writeFile(
      '/srv/service.yaml',
      configWith(`agent: container, with: { ${parameters} }`),
    );
    await holdfast(running, 'apply', '--yes', '-f', '/srv/service.yaml', '--wait');
    expect(await Promise.all(lab.hosts.map(isInGate))).toContain(true);
    for (const host of lab.hosts) {
      expect(await host.execOrThrow(['systemctl', 'list-timers', '--all', '--full'])).not.toMatch(
        /[\da-f]{64}/,
      );
    }
  });

  test('runs on two nodes without --cgroups=split, as apply and status warn', async () => {
    const { lab, running } = cluster;
    await running.writeFile('/srv/service.yaml', configWith(podman('')));
    const apply = ['holdfast', 'apply', '--yes', '-f', '/srv/service.yaml', '--wait'];
    const { stdout, stderr } = await running.exec(apply);
    expect(`${stdout}${stderr}`).toContain('two nodes may run it (split brain)');
    await cluster.settled();
    const watch = new ServiceWatch(lab, [signs]);
    try {
      await until('one host runs it', async () => watch.hosts(signs).length === 1);
      const { problems } = JSON.parse(await holdfast(running, 'status', '--json')) as {
        readonly problems: readonly StatusProblem[];
      };
      expect(problems.map(({ text }) => text).join('\n')).toContain('two nodes may run box');
      const owner = lab.host(watch.hosts(signs)[0] ?? '');
      await cutOff(cluster, owner, () =>
        until('two hosts run it', async () => watch.hosts(signs).length === 2),
      );
    } finally {
      await watch.stop();
    }
  });
});

/** Whether the container runs in a control group of the cluster, and not in that of a login session. */
async function isInGate(host: Host): Promise<boolean> {
  const script = 'cat "/proc/$(pgrep -x -f "sleep 71719")/cgroup"';
  const { stdout } = await host.exec(['sh', '-c', script]);
  return stdout.includes('/holdfast-containers.scope/holdfast/');
}
