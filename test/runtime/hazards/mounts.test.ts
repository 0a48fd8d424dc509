import { expect, test } from 'vitest';
import { hostMounts } from '../../../src/runtime/hazards/mounts.ts';
import { mountOf, mountsIn } from '../../../src/runtime/mount-table.ts';

const mounts = hostMounts(
  mountsIn(`20 1 8:1 /containers/alpha / rw - ext4 /dev/sda1 rw
21 20 8:17 / /data rw - xfs /dev/sdb1 rw
22 20 8:17 /db /var/lib/db rw - xfs /dev/sdb1 rw
23 20 8:33 /common /srv/common rw - ext4 /dev/sdc1 rw
24 21 0:50 / /data/file\\040server rw shared:7 - nfs4 filer:/export rw
25 20 0:51 / /srv/new rw - futurefs none rw
26 20 0:52 / /srv/a\\011b\\134c rw - nfs4 filer:/odd rw
`),
);

test.each([
  ['/run/app.pid', false],
  ['/var/lib/db/lock', false],
  ['/data/file servers/lock', false],
  ['/data/file server/lock', true],
  ['/srv/common/lock', true],
  ['/srv/new/lock', true],
  ['/srv/a\tb\\c/lock', true],
])('another host may see %s: %s', (path, isShared) => {
  expect(mountOf(path, mounts)?.isShared).toBe(isShared);
});
