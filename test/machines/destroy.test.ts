import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { floatingIp, holdfast, install, TestPackages, until } from './machine-cluster.ts';

/** The agent `Dummy` keeps a file until its stop, as the kernel keeps a mount. */
const config = `cluster: shop
discovery: {}
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
  copy: { agent: process, with: { command: "sleep 54321" } }
  mount: { agent: "ocf:heartbeat:Dummy", with: { state: /run/mounted } }
groups: { site: { members: [ip, web], overlap: allowed, warm-standby: true } }
clones: { copies: { of: copy } }
`;

const leftovers = `ls -d /etc/holdfast /var/lib/holdfast /run/systemd/system/*.d/50-holdfast.conf
ip -br address | grep -w ${floatingIp}; pgrep -a '^(nginx|node|holdfast-.*)$'; pgrep -fax 'sleep 54321'`;

describe('a cluster that is managed on one of its own servers', () => {
  const packages = new TestPackages();
  let lab: Lab;
  let alpha: Host;

  const run = (line: string): Promise<CommandResult> =>
    alpha.exec(['sh', '-c', line], { timeoutMs: 400_000 });
  const create = 'holdfast cluster create -f /srv/site.yaml --nodes alpha,bravo';
  const onAll = async (line: string): Promise<string> => {
    const results = await Promise.all(lab.hosts.map((host) => host.exec(['sh', '-c', line])));
    return results.map(({ stdout }) => stdout).join('');
  };

  beforeAll(async () => {
    const { deb } = await packages.current();
    const hosts = ['alpha', 'bravo', 'charlie'];
    lab = await Lab.up({
      name: 'test-destroy',
      hosts,
      machines: true,
      owned: true,
      say: console.log,
    });
    alpha = lab.host('alpha');
    await install(alpha, deb);
    const names = lab.hosts.map((host) => `Host ${host.name}\n  HostName ${host.address()}\n`);
    const ssh = (await alpha.execOrThrow(['sh', '-c', 'echo ~root/.ssh'])).trim();
    await alpha.writeFile(`${ssh}/config`, names.join(''));
    await alpha.writeFile(
      `${ssh}/id_ed25519`,
      readFileSync(join(lab.directory, 'ssh-key'), 'utf8'),
    );
    await alpha.execOrThrow(['chmod', '600', `${ssh}/config`, `${ssh}/id_ed25519`]);
    await alpha.writeFile('/srv/site.yaml', config);
  });
  afterAll(async () => {
    await lab?.down();
    packages.remove();
  });

  test('trusts the host key of this machine, and asks at a terminal about the others', async () => {
    const line = `${create} --package /srv/holdfast.deb`;
    const { exitCode, stdout } = await run(line);
    expect([exitCode, stdout.match(/^\w+(?=: its host key)/gm)]).toEqual([111, ['bravo']]);
    const key = ['ssh-keygen', '-lf', '/etc/ssh/ssh_host_ed25519_key.pub'];
    const [, fingerprint] = (await lab.host('bravo').execOrThrow(key)).split(' ');
    const typing = (answer: string): string => `rm -f /srv/screen
      { until grep -qs "Type 'yes'" /srv/screen; do sleep 0.1; done; echo ${answer}
        until grep -qs '^Script done' /srv/screen; do sleep 0.1; done; } | script -efc '${line}' /srv/screen`;
    const refused = await run(typing('no'));
    expect([refused.exitCode, refused.stdout]).toEqual([
      111,
      expect.stringContaining(`${fingerprint}`),
    ]);
    expect(await run(typing('yes'))).toMatchObject({ exitCode: 0 });
  });

  test('adds a server with a copy of the installed package', async () => {
    expect(await run('holdfast node add charlie --accept-new-host-keys')).toMatchObject({
      exitCode: 0,
    });
    const files = [
      'sh',
      '-c',
      'dpkg-query -s holdfast; dpkg -L holdfast | sort; dpkg --verify holdfast',
    ];
    expect(await lab.host('charlie').execOrThrow(files)).toBe(await alpha.execOrThrow(files));
    expect((await run('ls -d /var/tmp/holdfast.*')).stdout).toBe('');
  });

  test('starts after the services of resource-agents-deps.target, and stops before them', async () => {
    const charlie = lab.host('charlie');
    const note = (word: string): string =>
      `/bin/sh -c 'echo ${word} $$(systemctl is-active holdfast) >>/srv/order'`;
    const storage = `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=${note('start')}\nExecStop=${note('stop')}\n`;
    const directory = '/etc/systemd/system/resource-agents-deps.target.d';
    await charlie.execOrThrow(['mkdir', directory]);
    await charlie.writeFile('/etc/systemd/system/storage.service', storage);
    await charlie.writeFile(
      `${directory}/storage.conf`,
      '[Unit]\nWants=storage.service\nAfter=storage.service\n',
    );
    await charlie.execOrThrow([
      'sh',
      '-c',
      'systemctl daemon-reload && systemctl start storage && : >/srv/order',
    ]);
    await until(
      'it has rebooted',
      async () => (await holdfast(alpha, 'node', 'reboot', 'charlie', '--yes')) !== '',
    );
    expect(await charlie.execOrThrow(['cat', '/srv/order'])).toBe(
      'stop inactive\nstart inactive\n',
    );
  });

  test('is destroyed under its new name, with all that it runs', async () => {
    await alpha.writeFile('/srv/renamed.yaml', config.replace('shop', 'store'));
    await holdfast(alpha, 'apply', '-f', '/srv/renamed.yaml', '--rename', '--yes', '--wait');
    expect(await onAll('ls /run/mounted')).toBe('/run/mounted\n');
    expect(await onAll('systemctl is-active nginx holdfast-discovery')).toBe('active\n'.repeat(6));
    const destroy = (name: string) =>
      run(`holdfast cluster destroy ${name} --yes --nodes alpha,bravo,charlie`);
    expect((await destroy('other')).exitCode).toBe(111);
    expect(await destroy('store')).toMatchObject({
      exitCode: 0,
      stdout: 'cluster store is destroyed\n',
    });
    expect(await onAll(`${leftovers}; ls /run/mounted`)).toBe('');
    expect(await destroy('store')).toMatchObject({ exitCode: 0, stdout: 'unchanged\n' });
  });

  test('is destroyed without a quorum, and by a second run after a failure', async () => {
    expect(await run(create)).toMatchObject({ exitCode: 0 });
    const bravo = lab.host('bravo');
    const note = 'mkdir /var/lib/holdfast-volumes; touch /var/lib/holdfast-volumes/site-data.json';
    const unit = '[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n';
    for (const host of [alpha, bravo])
      await host.writeFile('/etc/systemd/system/shop.service', unit);
    await holdfast(alpha, 'resource', 'create', 'app', 'systemd:shop', '--wait');
    await bravo.execOrThrow(['sh', '-c', `${note}; systemctl enable shop`]);
    // alpha, the only voter, is half removed already. Its key cannot be deleted while something is mounted on it.
    await alpha.execOrThrow(['sh', '-c', 'mount --bind /dev/null /etc/holdfast/node.key']);
    await alpha.execOrThrow([
      'sh',
      '-c',
      'mv /etc/holdfast/node.json /srv; systemctl kill --kill-who=main -s KILL holdfast',
    ]);
    await until('bravo has no quorum', async () => {
      const { stdout } = await lab.host('bravo').exec(['holdfast', 'status', '--json']);
      return JSON.parse(stdout).status.raft.quorate === false;
    });
    const destroy = 'holdfast cluster destroy shop --yes --nodes alpha,bravo';
    const first = await run(destroy);
    expect(first.stdout).toContain('bravo: warning: the resources were not stopped in order');
    expect([first.exitCode, first.stdout]).toEqual([
      112,
      expect.stringContaining('alpha: its files could not be removed'),
    ]);
    // At its next boot, bravo would serve the old directories below its volume.
    expect((await bravo.exec(['systemctl', 'is-enabled', 'shop'])).stdout).toBe('disabled\n');
    await bravo.execOrThrow(['rm', '-r', '/var/lib/holdfast-volumes']);
    await alpha.execOrThrow(['umount', '/etc/holdfast/node.key']);
    expect(await run(destroy)).toMatchObject({
      exitCode: 0,
      stdout: 'cluster shop is destroyed\n',
    });
    expect(await onAll(leftovers)).toBe('');
  });
});
