import { currentPackage } from '../kernels/current-package.ts';
import { holdfast, MachineCluster } from '../machines/machine-cluster.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const killHoldfast = `folder=/run/systemd/system/holdfast.service.d; mkdir -p $folder
printf '[Service]\\nRestart=no\\n' >$folder/dead.conf; systemctl daemon-reload
systemctl kill --signal=KILL holdfast
until systemctl -q is-failed holdfast; do sleep 0.1; done
rm $folder/dead.conf; systemctl daemon-reload`;

/** Two of three nodes are off, the owner among them, and holdfast is dead on the third: from the command to an answer of the site. */
export async function runHere(options: BenchOptions): Promise<void> {
  const cluster = await MachineCluster.up('run-here', await currentPackage());
  try {
    const samples: number[] = [];
    for (let run = 1; run <= options.runs; run += 1) {
      samples.push(await trial(cluster));
      options.progress(`${run}/${options.runs}: ${samples.at(-1)} ms`);
    }
    const title = { name: 'run-here', metric: 'until the site answers', unit: 'ms' };
    options.report(measurement(title, samples, { maxMost: 5000 }));
  } finally {
    await cluster.down();
  }
}

async function trial(cluster: MachineCluster): Promise<number> {
  const owner = await cluster.activeHost();
  const [host, other] = cluster.lab.hosts.filter(({ name }) => name !== owner.name);
  await Promise.all([owner.powerOff(), other.powerOff()]);
  await host.execOrThrow(['sh', '-ec', killHoldfast]);
  const begunMs = performance.now();
  await holdfast(host, 'run-here', 'site', '--yes');
  await cluster.activeHost();
  const tookMs = Math.round(performance.now() - begunMs);
  for (const next of [owner, other]) await next.powerOn();
  await cluster.settled();
  return tookMs;
}
