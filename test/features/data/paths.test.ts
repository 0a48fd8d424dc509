import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Storage } from '../../../src/features/data/host/storage.ts';
import { directoryOf, isDataFile, merged } from '../../../src/features/data/model/data-paths.ts';
import { mountsIn } from '../../../src/runtime/mount-table.ts';

test.each([
  '/var/log/mysql/error.log',
  '/srv/shop/logs/today',
  '/srv/shop/shop.log.1',
  '/srv/shop/access_log',
  '/srv/shop/shop.pid',
  '/srv/shop/upload (deleted)',
  '/var/cache/bind/managed-keys.bind',
  '/home/shop/.cache/pip/x',
  '/var/lib/nginx/body/0000000001',
  '/var/lib/docker/overlay2/4f/merged/x.db',
  '/var/lib/php/sessions/sess_1',
  '/var/lib/unbound/root.key',
  '/var/lib/dhcp/dhcpd.leases',
  '/var/lib/samba/private/secrets.tdb',
  '/tmp/x.db',
  '/run/shop/x.db',
  '/memfd:x (deleted)',
  'socket:[4711]',
])('%s is no data', (path) => {
  expect(isDataFile(path)).toBe(false);
});

test.each([
  ['/var/lib/mysql/shop/orders.ibd', '/var/lib/mysql'],
  ['/var/lib/postgresql/15/main/base/5/1259', '/var/lib/postgresql'],
  ['/var/lib/private/shop/x.db', '/var/lib/private/shop'],
  ['/var/lib/samba/private/sam.ldb.d/metadata.tdb', '/var/lib/samba/private/sam.ldb.d'],
  ['/var/lib/docker/volumes/shop/_data/a/x.db', '/var/lib/docker/volumes/shop/_data'],
  ['/var/www/html/wp-content/uploads/a.png', '/var/www'],
  ['/var/mail/anna', '/var/mail'],
  ['/opt/shop/data/a/x.db', '/opt/shop/data'],
  ['/opt/shop/x.db', '/opt/shop'],
  ['/srv/shop/a/x.db', '/srv/shop'],
  ['/srv/x.db', '/srv/x.db'],
  ['/data/x.db', '/data'],
  ['/srv/shop/named/a/x.db', '/srv/shop/named'],
  ['/opt/shop/$(reboot)/x.db', '/opt/shop'],
])('%s is data in %s', (file, directory) => {
  expect([isDataFile(file), directoryOf(file, ['/srv/shop/named'], '/')]).toEqual([
    true,
    directory,
  ]);
});

test('a directory is never above the mount of its file', () => {
  expect(directoryOf('/srv/shop/nfs/a/x', [], '/srv/shop/nfs')).toBe('/srv/shop/nfs');
});

test('many directories give way to their parents', () => {
  const homes = Array.from({ length: 20 }, (_, at) => `/home/user${at}/Maildir`);
  expect(merged(['/srv/a/b', '/srv/a', '/srv/ab'])).toEqual(['/srv/a', '/srv/ab']);
  expect(merged(homes)).toEqual(['/home']);
});

describe('storage', () => {
  const mounts = mountsIn(`1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:40 / /srv/nfs rw - nfs4 nas:/x rw
3 1 0:41 / /srv/memory rw - tmpfs tmpfs rw
4 1 147:0 / /srv/drbd rw - ext4 /dev/drbd0 rw
5 1 253:0 / /srv/lvm-on-drbd rw - xfs /dev/mapper/a rw
6 1 253:1 / /srv/lvm rw - xfs /dev/mapper/b rw
7 1 8:16 / /srv/gfs rw - gfs2 /dev/sdb rw
8 1 8:32 / /srv/moving\\040disk rw - ext4 /dev/sdc rw
9 1 8:32 /mysql /var/lib/mysql rw - ext4 /dev/sdc rw
`);

  function storage(): Storage {
    const top = mkdtempSync(join(tmpdir(), 'block-'));
    onTestFinished(() => rmSync(top, { recursive: true }));
    for (const [device, name, below] of [
      ['253:0', 'dm-0', '147:1'],
      ['253:1', 'dm-1', '8:2'],
    ] as const) {
      mkdirSync(join(top, name, 'slaves/disk'), { recursive: true });
      writeFileSync(join(top, name, 'slaves/disk/dev'), `${below}\n`);
      symlinkSync(name, join(top, device));
    }
    return new Storage(['/srv/moving disk/'], mounts, top);
  }

  test('is local only on a disk that no other node gets', () => {
    const paths = mounts.map(({ path }) => path);
    const host = storage();
    expect(paths.filter((path) => host.isLocal(join(path, 'x')))).toEqual(['/', '/srv/lvm']);
  });

  test('names the file of a container by its path on the host', () => {
    const seen = mountsIn('50 49 8:1 /var/lib/docker/volumes/a/_data /data rw - ext4 /dev/sda1 rw');
    expect(seen.map((mount) => storage().hostPath('/data/x.db', mount))).toEqual([
      '/var/lib/docker/volumes/a/_data/x.db',
    ]);
  });
});
