import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { packageOf } from './former-release.ts';
import { gatewayPackages, sh } from './habits.ts';
import { TestPackages } from './machine-cluster.ts';

/** Its package names the directory of firewalld. */
const formerRelease = '111af4bf';

describe('the package beside firewalld of Debian 13', { timeout: 300_000 }, () => {
  const packages = new TestPackages();
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-firewalld-'));
  let lab: Lab;
  let host: Host;
  const profile = () => sh(host, 'firewall-offline-cmd --info-service=holdfast');

  beforeAll(async () => {
    const system = { habits: 'rhel', release: 'trixie', packages: gatewayPackages } as const;
    lab = await Lab.up({ name: 'test-profile', owned: true, hosts: 1, machines: true, ...system });
    host = lab.host('alpha');
    await host.copyIn((await packages.current()).deb, '/srv/present.deb');
    await host.copyIn(await packageOf(formerRelease, directory), '/srv/former.deb');
  }, 900_000);
  afterAll(async () => {
    await lab?.down();
    packages.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  test('an installation and an upgrade keep the runtime rules', async () => {
    await sh(host, 'firewall-cmd --add-port=8080/tcp');
    await sh(host, 'dpkg -i /srv/present.deb; dpkg -i /srv/present.deb');
    expect(await sh(host, 'firewall-cmd --list-ports')).toContain('8080/tcp');
    expect(await profile()).toContain('7400/udp');
  });

  // firewalld refuses its whole configuration if a zone names a missing profile.
  test.each(['former', 'present'])(
    'the profile is never missing on the way to the %s release',
    async (name) => {
      for (const step of [`--unpack /srv/${name}.deb`, '--configure --pending']) {
        await sh(host, `dpkg ${step}`);
        expect(await profile(), step).toContain('7400/udp');
      }
    },
  );

  test('a removal takes only its own profiles', async () => {
    await sh(host, 'dpkg --remove holdfast');
    const left = await sh(host, 'ls /usr/lib/firewalld/services /usr/share');
    expect(left).toContain('ssh.xml');
    expect(left).not.toContain('holdfast');
  });
});
