/* How much later SSH runs after a boot of a damaged node than after a boot of the same host without holdfast. */

import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import {
  boot,
  clusterWithEnabledUnits,
  damages,
  repair,
  unitProperty,
} from '../machines/damaged-host.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const generator = '/usr/lib/systemd/system-generators/holdfast-generator';

export async function damagedBoots({ runs, report }: BenchOptions): Promise<void> {
  const { cluster, host } = await clusterWithEnabledUnits();
  const plain: number[] = [];
  const delays: number[] = [];
  try {
    const all = Object.values(damages);
    for (let run = 0; run < runs; run += 1) {
      await script(host, `${repair}; ${all[run % all.length]}`);
      await script(host, `mv ${generator} /srv/generator; systemctl disable -q holdfast`);
      plain.push(await timeToSsh(host));
      // A full disk would not keep the change.
      await script(host, `${repair}; ${all[run % all.length]}`);
      await script(host, `mv /srv/generator ${generator}; systemctl enable -q holdfast`);
      delays.push((await timeToSsh(host)) - plain[run]);
    }
  } finally {
    await cluster.down();
  }
  const title = (metric: string) => ({ name: 'damaged-boots', metric, unit: 'ms' });
  report(measurement(title('from the start of systemd to SSH, without holdfast'), plain));
  report(measurement(title('SSH is later with a damaged holdfast by'), delays, { maxMost: 2000 }));
}

async function timeToSsh(host: Host): Promise<number> {
  await boot(host);
  const begun = await host.execOrThrow(['systemctl', 'show', '-P', 'UserspaceTimestampMonotonic']);
  const up = await unitProperty(host, 'ActiveEnterTimestampMonotonic', 'ssh');
  return (Number(up) - Number(begun)) / 1000;
}
