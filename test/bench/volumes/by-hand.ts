import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';

/** The resource `rMINOR` with DRBD's defaults and a faster resync, on disks that read as zeros. It ends as the primary on the first host, with ext4. */
export async function makeByHand(
  pair: readonly Host[],
  minor: number,
  disk: string,
): Promise<void> {
  const places = pair.map((it) => `on ${it.name} { address ${it.address()}:${7789 + minor}; }`);
  const name = `r${minor}`;
  const text = `resource ${name} {
  device /dev/drbd${minor}; disk ${disk}; meta-disk internal; protocol C;
  disk { c-plan-ahead 0; c-min-rate 0; resync-rate 100M; }
  ${places.join('\n  ')}\n}\n`;
  for (const host of pair) {
    await host.writeFile(`/etc/drbd.d/${name}.res`, text);
    await script(
      host,
      `sed -i 's/usage-count .*/usage-count no;/' /etc/drbd.d/global_common.conf
      drbdadm create-md ${name}; drbdadm up ${name}; sync`,
    );
  }
  for (const host of pair.slice(0, 1))
    await script(
      host,
      `drbdadm wait-connect ${name}; drbdadm -- --clear-bitmap new-current-uuid ${name}
      drbdadm primary ${name}; mkfs.ext4 -q -b 4096 -E nodiscard /dev/drbd${minor}`,
    );
}
