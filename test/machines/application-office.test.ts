/** Mail and a file share from one running server. Unlike WordPress, they use the accounts of their host, and packages that no process shows. */

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { install, TestPackages } from './machine-cluster.ts';
import { eventually, PageReader } from './page-reader.ts';
import { offerPackages } from './wordpress.ts';

const packages = ['postfix', 'dovecot-imapd', 'samba', 'podman'];
const create =
  'holdfast cluster create -f office.yaml --nodes alpha,bravo,gamma --install --package holdfast_*.deb';
const file = `cluster: office
nodes: { gamma: { role: witness } }
resources:
  imap: { agent: "systemd:dovecot", files: { paths: [/etc/dovecot] } }
  smtp: { agent: "systemd:postfix", files: { paths: [/etc/postfix] } }
  smb: { agent: "systemd:smbd", files: { paths: [/etc/samba] } }
groups:
  all: { members: [imap, smtp, smb], data: disposable }
`;
const setUp = `useradd -m -G sudo ann; echo ann:secret | chpasswd
  groupadd office; useradd -M -s /usr/sbin/nologin -G office bob
  postconf -e 'home_mailbox = Maildir/' 'mydestination = example.test' 'default_transport = error'
  echo 'mail_location = maildir:~/Maildir' >/etc/dovecot/local.conf
  install -d -o ann ~ann/Maildir /var/spool/cron/crontabs
  echo '0 * * * * ls Maildir' >/var/spool/cron/crontabs/ann
  printf '[Service]\\nExecStart=/usr/bin/podman run localhost/web:1\\n' >/etc/systemd/system/web.service
  systemctl daemon-reload; systemctl restart postfix dovecot smbd nmbd`;
let lab: Lab;
let alpha: Host;
let bravo: Host;
let page: PageReader;

beforeAll(async () => {
  const { deb } = await new TestPackages().current();
  const name = `office-${process.pid % 100_000}`;
  lab = await Lab.up({ name, hosts: ['alpha', 'bravo', 'gamma'], machines: true, owned: true });
  [alpha, bravo] = [lab.host('alpha'), lab.host('bravo')];
  await offerPackages(lab, alpha, packages);
  await script(
    alpha,
    `apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y ${packages.join(' ')}; ${setUp}`,
  );
  page = new PageReader(lab, 'application.md');
  await Promise.all([install(alpha, deb), page.prepare(deb)]);
}, 900_000);
afterAll(() => lab?.down());

test('the preflight names typos, a forgotten unit, and the jobs of an owner', async () => {
  const mistaken = file
    .replace('/etc/dovecot', '/etc/dovcot')
    .replace('data: disposable', 'replicate: [/home/ann/Maildir]')
    .replace('groups:', '  more: { agent: "systemd:smdb" }\ngroups:');
  await alpha.writeFile('/srv/office.yaml', mistaken);
  const output = await page.type('alpha', `${create} --dry-run`, 111);
  const about =
    /(?<=^alpha: warning: (?:has no|also runs|has a cron job in) )(?!watchdog)[^\s,]+/gm;
  expect(output.match(about)?.sort(), output).toEqual([
    '/etc/dovcot',
    '/var/spool/cron/crontabs/ann',
    'nmbd.service',
    'systemd:smdb',
  ]);
});

test('a unit that runs a container gets podman, and a warning about its image', async () => {
  await bravo.writeFile(
    '/etc/systemd/system/web.service',
    await alpha.readFile('/etc/systemd/system/web.service'),
  );
  await alpha.writeFile(
    '/srv/office.yaml',
    file.replace('groups:', '  web: { agent: "systemd:web" }\ngroups:'),
  );
  const output = await page.type('alpha', `${create} --dry-run`);
  expect(output).toMatch(/install \d+ packages of alpha \(.* podman /);
  expect(output).toContain('needs the image localhost/web:1');
});

test('the second server takes the mail and the logins of the first', async () => {
  await alpha.writeFile('/srv/office.yaml', file);
  const output = await page.type('alpha', create);
  await page.type('alpha', /getent shadow .*/.exec(output)?.[0] ?? expect.fail(output));
  expect(await script(bravo, 'id -nG ann; id -nG bob')).toBe('ann\nbob office\n');
  await page.type('alpha', 'holdfast resource move all bravo --wait=2min');
  await script(bravo, 'echo "Subject: welcome" | sendmail ann@example.test');
  const read = 'curl -s -u ann:secret "imap://localhost/INBOX;UID=1"';
  await vi.waitFor(async () => expect(await script(bravo, read)).toContain('welcome'), eventually);
}, 900_000);
