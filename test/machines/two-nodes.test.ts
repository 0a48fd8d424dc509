import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { openPorts } from '../lab/open-ports.ts';
import { floatingIp, holdfast, TestPackages, until } from './machine-cluster.ts';
import { headings, readmeSection } from './readme-section.ts';

const root = join(import.meta.dirname, '../..');
const { commands, yaml } = readmeSection(headings.webServer);

const packages = new TestPackages();
const directory = mkdtempSync(join(tmpdir(), 'holdfast-two-'));
let lab: Lab;
let deb: string;

beforeAll(async () => {
  deb = (await packages.current()).deb;
  const options = { name: 'test-two', hosts: ['alpha', 'bravo'], machines: true, owned: true };
  lab = await Lab.up({ ...options, say: console.log });
  await Promise.all(lab.hosts.map(offerWebServer));
  const hosts = lab.hosts.map((host) => `Host ${host.name}\n  HostName ${host.address()}\n`);
  const ssh = `${hosts.join('')}Host *
  IdentityFile ${join(lab.directory, 'ssh-key')}
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${join(directory, 'known_hosts')}
  GlobalKnownHostsFile /dev/null
`;
  writeFileSync(join(directory, 'ssh_config'), ssh);
});
afterAll(async () => {
  await lab?.down();
  packages.remove();
  rmSync(directory, { recursive: true, force: true });
});

/** A machine without nginx, and a mirror that has it: a small server that says the name of its host. */
async function offerWebServer(host: Host): Promise<void> {
  const tree = '/srv/nginx';
  const server = `use IO::Socket::INET; use Sys::Hostname; $SIG{PIPE} = 'IGNORE';
my $port = IO::Socket::INET->new(LocalPort => 80, Listen => 9, ReuseAddr => 1) or die;
while (my $client = $port->accept) {
  while (<$client>) { last if /^\\r?\\n/ }
  print $client "HTTP/1.0 200 OK\\r\\n\\r\\n" . hostname . "\\n";
  close $client;
}
`;
  const unit =
    '[Service]\nExecStart=/usr/bin/perl /usr/lib/nginx.pl\n[Install]\nWantedBy=multi-user.target\n';
  const control = `Package: nginx
Version: 99
Architecture: all
Maintainer: nobody <nobody@example.com>
Description: web server of a test
`;
  await host.execOrThrow([
    'sh',
    '-c',
    'apt-get purge -y -q "nginx*" && rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*',
  ]);
  await host.execOrThrow([
    'mkdir',
    '-p',
    `${tree}/DEBIAN`,
    `${tree}/usr/lib/systemd/system`,
    '/srv/mirror',
  ]);
  await host.writeFile(`${tree}/DEBIAN/control`, control);
  // Debian's packages start their services, too.
  await host.writeFile(`${tree}/DEBIAN/postinst`, '#!/bin/sh\nsystemctl enable --now nginx\n');
  await host.writeFile(`${tree}/usr/lib/nginx.pl`, server);
  await host.writeFile(`${tree}/usr/lib/systemd/system/nginx.service`, unit);
  await host.writeFile(
    '/etc/apt/sources.list.d/test.list',
    'deb [trusted=yes] file:/srv/mirror ./\n',
  );
  const build = `chmod 755 ${tree}/DEBIAN/postinst
dpkg-deb --root-owner-group --build ${tree} /srv/mirror/nginx.deb
cd /srv/mirror
{ dpkg-deb --field nginx.deb; echo "Filename: ./nginx.deb"; echo "Size: $(stat -c %s nginx.deb)"; echo "SHA256: $(sha256sum nginx.deb | cut -d' ' -f1)"; } > Packages
rm -rf /var/lib/apt/lists/*`;
  await host.execOrThrow(['sh', '-ec', build]);
}

/** The second command: the first one installs the same program on the workstation. */
function create(...more: readonly string[]): Promise<CommandResult> {
  const [, line = ''] = commands;
  const words = line
    .split(' ')
    .slice(1)
    .map((word) => (word.endsWith('.yaml') ? join(directory, 'site.yaml') : word))
    .map((word) => (word.endsWith('.deb') ? deb : word));
  const argv = [...words, '--ssh-config', join(directory, 'ssh_config'), ...more];
  return lab.execOutside([join(root, 'bin/holdfast'), ...argv], { timeoutMs: 170_000 });
}

async function answering(): Promise<string> {
  const argv = ['curl', '-s', '-m', '1', `http://${floatingIp}/`];
  return (await lab.execOutside(argv)).stdout.trim();
}

test('README: two machines get a web server with a floating IP, which survives the loss of either', async () => {
  expect(yaml.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
  writeFileSync(join(directory, 'site.yaml'), yaml.replace(/192\.0\.2\.\d+/, floatingIp));
  const before = (await Promise.all(lab.hosts.map(openPorts))).flat();
  const { stdout, exitCode } = await create('--accept-new-host-keys');
  expect(stdout).toContain('alpha: installed nginx');
  expect(stdout).toMatch(/^cluster shop is ready: 2 nodes\neither node may fail: .*$/m);
  expect(exitCode).toBe(0);
  for (const node of ['alpha', 'bravo']) {
    await until('the site answers', async () => (await answering()) !== '');
    const other = lab.hosts.find(({ name }) => name !== node);
    const host = lab.host(node);
    await until('both are there', async () => {
      const { stdout: status } = await (other ?? host).exec(['holdfast', 'status']);
      return /no problems/.test(status);
    });
    await host.powerOff();
    await until('the other one answers', async () => (await answering()) === other?.name);
    await host.powerOn();
  }
  expect(await holdfast(lab.host('alpha'), 'status')).toMatch(/^shop: /);
  for (const host of lab.hosts) {
    const added = async (): Promise<readonly string[]> =>
      (await openPorts(host)).filter((port) => !before.includes(port));
    await expect.poll(added, { timeout: 60_000 }).toEqual(['tcp 7400', 'tcp 80', 'udp 7400']);
  }
});
