import { type Layout, minorOf, portOf } from '../model/volume.ts';

export interface Peers {
  readonly own: string;
  readonly other: string;
  readonly secret: string;
}

/** drbdadm needs addresses also for a device that stands alone. */
export const noPeers: Peers = { own: '127.0.0.1', other: '127.0.0.2', secret: 'none' };

/**
 * The file for `drbdadm -c`. It is not in /etc, so no boot script brings the device up without the log. `run`: the beginning of the
 * paths of this volume in /run. The handler lets the kernel continue only during a promotion that the log has granted.
 */
export function drbdConfig(layout: Layout, run: string, hostname: string, peers: Peers): string {
  const address = (host: string): string =>
    `address ${host.includes(':') ? `ipv6 [${host}]` : host}:${portOf(layout)};`;
  return `global { usage-count no; disable-ip-verification; }
resource ${layout.id} {
  device minor ${minorOf(layout)};
  disk "${run}.disk";
  meta-disk internal;
  options { on-no-data-accessible suspend-io; }
  disk {
    fencing resource-and-stonith; on-io-error detach;
    resync-rate 100M; c-fill-target 2M; c-min-rate 20M; c-max-rate 1G;
  }
  net {
    protocol C; max-buffers 8000;
    ping-int 1; ping-timeout 10; connect-int 1; timeout 9; ko-count 7;
    cram-hmac-alg sha256; shared-secret "${peers.secret}"; verify-alg crc32c;
  }
  handlers { fence-peer "test -e ${run}.alone && exit 4; exit 1"; }
  on "${hostname}" { ${address(peers.own)} }
  on "${hostname}-peer" { ${address(peers.other)} }
}
`;
}
