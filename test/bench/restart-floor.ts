import type { TestCluster } from '../e2e/cluster.ts';
import { gapAfter } from '../lab/observation.ts';

const unit = 'nginx-alone.service';
const restart = '[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=always\nRestartSec=0\n';

/**
 * How long a client gets no answer from a killed nginx that systemd restarts without a cluster, in ms. It runs on a host
 * without the site, with Debian's unit under another name.
 */
export async function restartBySystemd(cluster: TestCluster): Promise<number> {
  const active = await cluster.activeHost();
  const host = cluster.running.find((other) => other !== active);
  if (host === undefined) throw new Error('no host without the site');
  const debian = await host.execOrThrow(['cat', '/lib/systemd/system/nginx.service']);
  await host.writeFile(`/run/systemd/system/${unit}`, `${debian}\n${restart}`);
  await host.execOrThrow(['systemctl', 'start', unit]);
  const observer = await cluster.lab.observe({ address: host.address(), gapFloorMs: 1 });
  await observer.waitForAnswer();
  await observer.mark('fault');
  await host.execOrThrow(['pkill', '-KILL', 'nginx']);
  await observer.waitForAnswer();
  const gap = gapAfter(await observer.stop(), 'fault');
  await host.execOrThrow(['systemctl', 'stop', unit]);
  if (gap === undefined) throw new Error('the killed nginx has not stopped answering');
  return gap.durationMs;
}
