import { expect } from 'vitest';
import type { Host } from '../lab/host.ts';
import { cutOff } from './cut-off.ts';
import { holdfast, type MachineCluster, until } from './machine-cluster.ts';
import { type ServiceSigns, ServiceWatch } from './service-watch.ts';

/** The watch looks every 10 ms, and a busy machine lets it wait. */
const marginMs = 300;
/** Processes that live for a shorter time may be helpers of a start for the cluster (`known-services.ts`). */
const helperSeconds = 10;

/**
 * Applies a configuration with a service, cuts its node off from all others, and expects that the service has stopped
 * there before another node starts it.
 * @param beforeCut is done while the service runs on that node
 */
export async function expectStopsFirst(
  cluster: MachineCluster,
  config: string,
  signs: ServiceSigns,
  beforeCut: (owner: Host) => Promise<void> = async () => {},
): Promise<void> {
  const { lab, running } = cluster;
  await running.writeFile('/srv/service.yaml', config);
  await holdfast(running, 'apply', '--yes', '-f', '/srv/service.yaml', '--wait');
  await cluster.settled();
  const watch = new ServiceWatch(lab, [signs]);
  try {
    await until('one host runs it', async () => watch.hosts(signs).length === 1);
    const owner = lab.host(watch.hosts(signs)[0] ?? '');
    await beforeCut(owner);
    const { atMs, takeoverMs } = await cutOff(cluster, owner, () =>
      until('another host runs it', async () =>
        watch.hosts(signs).some((name) => name !== owner.name),
      ),
    );
    expect(watch.overlaps()).toEqual([]);
    const stoppedAfterMs = (watch.lastSeenMs(signs, owner.name) ?? atMs) - atMs;
    expect(stoppedAfterMs).toBeLessThan(takeoverMs + marginMs);
  } finally {
    await watch.stop();
  }
}

/** Restarts a service from a login session, as an administrator does, and waits until the cluster has started it again. */
export async function restartByHand(
  { lab }: MachineCluster,
  owner: Host,
  service: { readonly command: string; readonly restart: string },
  isOfCluster: () => Promise<boolean>,
): Promise<void> {
  const age = ['ps', '-o', 'etimes=', '-C', service.command];
  await until('the cluster knows its processes', async () => {
    const { stdout } = await owner.exec(age);
    return Number(stdout.trim().split('\n')[0]) > helperSeconds;
  });
  const { exitCode, stderr } = await lab.ssh(owner.name, [service.restart]);
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  await until('the cluster has started it again', isOfCluster, 60_000);
}
