import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { podmanChoice, podmanPackages } from '../e2e/services/podman-choice.ts';
import type { Host } from '../lab/host.ts';
import { machineImage } from '../lab/machine-image.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';

const { release } = podmanChoice('trixie');
const scope = '/sys/fs/cgroup/system.slice/holdfast-containers.scope';

/** The container takes all memory that it can get when it receives SIGUSR1. */
const makeImage = `set -eu
mkdir -p /srv/image/bin; cd /srv/image; cp /bin/busybox bin
for name in sh httpd tail true; do ln -s busybox bin/$name; done
printf '%s\\n' '#!/bin/sh' 'trap exit TERM' 'trap "exec tail /dev/zero" USR1' 'httpd -f -h / &' wait >bin/serve
chmod 755 bin/serve; echo up >index.html
tar -c . | podman import --quiet --change 'CMD ["/bin/serve"]' - localhost/box
`;

const config = `cluster: kernels
options:
${slowOptions}resources:
  web:
    agent: container
    with: { image: localhost/box, ports: 80, memory: 32m, cpus: 0.5, processes: 40 }
  other:
    agent: container
    with: { image: localhost/box, network: none, memory: 48m, options: --runtime=runc }
  classic:
    agent: "ocf:heartbeat:podman"
    with: { image: localhost/box, run_opts: --cgroups=split --network=none --pids-limit=-1, monitor_cmd: "true" }
    monitor: { every: 10min, timeout: 2min }
`;

let cluster: KernelCluster;
let host: Host;

beforeAll(async () => {
  const prepare = async (each: Host): Promise<void> => {
    // One more package would make another disk, with the kernel and all its modules.
    const tree = await machineImage(console.error, { release, packages: podmanPackages });
    await each.copyIn(`${tree}/usr/sbin/runc`, '/usr/sbin/runc');
    await each.execOrThrow(['sh', '-c', `chmod 755 /usr/sbin/runc; ${makeImage}`], {
      timeoutMs: 600_000,
    });
  };
  const packages = release === 'trixie' ? [] : podmanPackages;
  cluster = await KernelCluster.up({
    name: 'podman-limit',
    hosts: 1,
    links: 1,
    release,
    packages,
    prepare,
  });
  host = cluster.running;
  await cluster.apply(config);
  await untilAllRun();
});
afterAll(async () => {
  await cluster?.down();
});

function shell(script: string): Promise<string> {
  return host.execOrThrow(['sh', '-c', script], { timeoutMs: 600_000 });
}

async function untilAllRun(): Promise<void> {
  await cluster.until('the containers run', async () => {
    const { instances, orders, failures } = (await cluster.status()).facts;
    const started = instances.filter(({ role }) => role === 'started');
    if (started.length < 3) throw new Error(JSON.stringify(failures));
    return orders.length === 0;
  });
}

/** Files of the control group of a container. */
async function groupFiles(id: string, ...names: readonly string[]): Promise<readonly string[]> {
  const text = await shell(
    `cd ${scope}/holdfast/e*/${id}/start-*/libpod-payload-* && cat ${names.join(' ')}`,
  );
  return text.trim().split('\n');
}

async function expectLimits(): Promise<void> {
  const files = ['memory.max', 'cpu.max', 'pids.max'];
  expect(await groupFiles('web', ...files)).toEqual(['33554432', '50000 100000', '40']);
  expect(await groupFiles('other', ...files)).toEqual(['50331648', 'max 100000', 'max']);
  expect(await groupFiles('classic', ...files)).toEqual(['max', 'max 100000', 'max']);
}

describe(`containers on ${release}, with the controllers of a real kernel`, () => {
  it('get their limits from crun and from runc, and serve', async () => {
    await expectLimits();
    const { stdout } = await cluster.lab.execOutside(['curl', '-s', '-m', '60', host.address()]);
    expect(stdout).toBe('up\n');
  });

  it('keep running with their limits when the service restarts and when its heart is killed', async () => {
    const before = await shell('pgrep -x serve');
    for (const restart of ['restart', 'kill --kill-who=main --signal=KILL']) {
      const mainPid = 'systemctl show --value -p MainPID holdfast';
      const former = await shell(mainPid);
      await shell(`systemctl daemon-reload; systemctl ${restart} holdfast`);
      await cluster.until(
        'the next heart runs',
        async () => ![former, '0\n'].includes(await shell(mainPid)),
      );
      await cluster.joined();
      await untilAllRun();
      expect(await shell(`chrt -p $(${mainPid})`)).toContain('SCHED_RR');
    }
    expect(await shell('pgrep -x serve')).toBe(before);
    await expectLimits();
  });

  it('end alone when they exceed their memory, and the failure says so', async () => {
    const since = await cluster.lastEvent();
    const failures = async (): Promise<readonly unknown[]> =>
      (await cluster.events(since)).filter(({ what }) => what.kind === 'failed');
    await shell('podman kill --signal USR1 holdfast-web');
    await cluster.until('it has failed', async () => (await failures()).length > 0);
    await untilAllRun();
    expect((await failures()).map((event) => JSON.stringify(event))).toEqual([
      expect.stringMatching(/web.*out of memory/),
    ]);
    await expectLimits();
  });

  it('are stopped by the cluster before systemd ends their scope, and leave nothing behind', async () => {
    const since = await shell('date +@%s');
    // Both jobs wait in the queue, as at a shutdown.
    await shell('systemctl stop holdfast holdfast-containers.scope');
    const journal = await shell(`journalctl -q -o cat --since ${since.trim()} _PID=1`);
    expect(journal).not.toMatch(/Stopping holdfast-containers.*Stopped holdfast\.service/s);
    expect(journal).toContain('Stopped holdfast.service');
    expect(await shell(`pgrep -x 'serve|conmon'; ls -d ${scope} 2>/dev/null; true`)).toBe('');
  });
});
