import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { makePackages, type PackageOptions } from '../../build/package.ts';
import { makeRepository } from '../../build/repository.ts';
import { run, runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';

/** What the rpm of holdfast requires. The hosts have all of it, but from Debian's packages. */
const required = `libc.so.6(GLIBC_2.28)(64bit), libstdc++.so.6()(64bit), libgcc_s.so.1()(64bit), iproute, systemd = 252, gawk, util-linux, findutils, /bin/sh`;

/** A signed repository with a key of its own, and small packages that stand for those of a distribution. */
export class TestRepository {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'holdfast-repository-'));
  /** The root of the web server: `holdfast`, and `system` with the packages of the distribution. */
  readonly served: string = join(this.directory, 'served');
  readonly keyFile: string = join(this.served, 'holdfast/holdfast.asc');
  readonly #gpgHome = join(this.directory, 'gpg');

  /** Returns the file with the public key. */
  async makeKey(name: string): Promise<string> {
    mkdirSync(this.#gpgHome, { recursive: true, mode: 0o700 });
    const gpg = ['gpg', '--homedir', this.#gpgHome, '--batch'];
    await runOrThrow([...gpg, '--passphrase=', '--quick-generate-key', name, 'rsa2048', 'sign']);
    const file = join(this.directory, `${name}.asc`);
    await runOrThrow([...gpg, '--armor', '--output', file, '--export', name]);
    return file;
  }

  /** Builds packages into a directory. Below `HOLDFAST_TEST_PACKAGES` it is kept for the next run. */
  async build(name: string, options: PackageOptions): Promise<string> {
    const directory = join(process.env.HOLDFAST_TEST_PACKAGES ?? this.directory, name);
    if (existsSync(directory)) return directory;
    await makePackages({
      formats: ['deb', 'rpm'],
      isFast: true,
      ...options,
      outdir: `${directory}.new`,
    });
    renameSync(`${directory}.new`, directory);
    return directory;
  }

  publish(packages: string, key = 'release'): Promise<readonly string[]> {
    const out = join(this.served, 'holdfast');
    return makeRepository({ key, out, packages, gpgHome: this.#gpgHome });
  }

  /** The distribution: `base` satisfies the rpm, and `memcached` has a unit. */
  async makeSystem(): Promise<void> {
    const system = join(this.served, 'system');
    const unit = '[Service]\nExecStart=/bin/sleep infinity\n';
    await this.small(system, 'base', '1', {}, required);
    await this.small(system, 'memcached', '1', {
      '/usr/lib/systemd/system/memcached.service': unit,
    });
    const index = 'cd "$0" && apt-ftparchive packages . > Packages && createrepo_c --no-database .';
    await runOrThrow(['sh', '-c', index, system]);
  }

  /** Makes a deb and an rpm with these files. */
  async small(
    out: string,
    name: string,
    version: string,
    files: Readonly<Record<string, string>>,
    provides: string = name,
  ): Promise<void> {
    const top = mkdtempSync(join(this.directory, 'small-'));
    const control = `Package: ${name}\nVersion: ${version}-1\nArchitecture: all\nMaintainer: test <test@localhost>\nDescription: test\n`;
    for (const [path, text] of Object.entries({ ...files, '/DEBIAN/control': control })) {
      mkdirSync(dirname(join(top, 'tree', path)), { recursive: true });
      writeFileSync(join(top, 'tree', path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
    }
    mkdirSync(out, { recursive: true });
    await runOrThrow(['dpkg-deb', '--build', join(top, 'tree'), out]);
    const spec = `Name: ${name}\nVersion: ${version}\nRelease: 1\nSummary: test\nLicense: MIT\nBuildArch: noarch\nProvides: ${provides}
%description\ntest\n%install\ncp -a ${top}/tree/. %{buildroot}; rm -r %{buildroot}/DEBIAN\n%files\n${Object.keys(files).join('\n')}\n`;
    writeFileSync(join(top, 'spec'), spec);
    const macros = [
      `_topdir ${top}`,
      `_dbpath ${top}/db`,
      `_rpmdir ${out}`,
      `_rpmfilename ${name}-${version}-1.noarch.rpm`,
      '__os_install_post %{nil}',
    ];
    await runOrThrow([
      'rpmbuild',
      '-bb',
      ...macros.flatMap((it) => ['--define', it]),
      join(top, 'spec'),
    ]);
  }

  /** Has a machine serve the present files with nginx. Returns the URL of its root. */
  async serve(host: Host): Promise<string> {
    const archive = join(this.directory, 'served.tar');
    await runOrThrow([
      'tar',
      '-C',
      this.served,
      '--mode=a+rX',
      '--exclude=*arm64.deb',
      '--exclude=*aarch64.rpm',
      '-cf',
      archive,
      '.',
    ]);
    await host.copyIn(archive, '/srv/served.tar');
    const script =
      'tar -C /var/www/html -xf /srv/served.tar && rm /srv/served.tar && systemctl start nginx';
    await host.execOrThrow(['sh', '-c', script]);
    return `http://${host.address()}`;
  }

  async remove(): Promise<void> {
    await run(['gpgconf', '--homedir', this.#gpgHome, '--kill', 'gpg-agent']);
    rmSync(this.directory, { recursive: true, force: true });
  }
}
