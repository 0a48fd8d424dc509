import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endText } from '../base/program-end.ts';
import { localManager } from '../model/package-manager/managers.ts';
import type { PackageManager, WantedBuild } from '../model/package-manager/package-manager.ts';
import { quoted } from '../model/text/shell-words.ts';
import { hasSystemd } from '../runtime/has-systemd.ts';
import { runProgramSync } from '../runtime/run-program.ts';
import { upgradeByTarball } from '../runtime/unpack-tarball.ts';
import { installCode, installLog } from './package-store.ts';

/** The time for systemd to accept the unit. */
const BEGIN_MS = 10_000;

/**
 * Has systemd install a package: it restarts the agent, which therefore cannot do it. The unit's restart touches no
 * service (docs/dev/adr/0016). Returns why it could not be begun.
 */
export function installPackage(build: WantedBuild, directory: string): string | undefined {
  if (!hasSystemd()) return 'this host does not run systemd';
  const work = installation(build, localManager(readFileSync));
  const log = join(directory, installLog);
  const code = join(directory, installCode);
  // In a file: systemd complains when it reads the settings of this unit again and the command has `$` in it.
  const script = join(directory, 'install.sh');
  try {
    writeFileSync(script, `(${work}) > '${log}' 2>&1; echo $? > '${code}'\n`, { mode: 0o700 });
  } catch (error) {
    return `the installation did not start: ${error}`;
  }
  const unit = `--unit=holdfast-upgrade-${process.pid}-${Date.now()}`;
  const argv = ['systemd-run', '--quiet', '--collect', '--no-block', unit, '/bin/sh', script];
  const end = runProgramSync(argv, BEGIN_MS);
  return end.exitCode === 0 ? undefined : `the installation did not start: ${endText(end)}`;
}

function installation(build: WantedBuild, manager: PackageManager): string {
  const install = manager.installHoldfast(build, true);
  if ('version' in build) {
    const none =
      'this host has no repository of holdfast: see /usr/share/doc/holdfast/guides/repository.md';
    return `[ -n "$(${manager.showRepository})" ] || { echo ${quoted(none)}; exit 1; }
${manager.refreshRepository} && ${install}`;
  }
  if (!build.file.endsWith('.tar.gz')) return install;
  return `${upgradeByTarball(quoted(build.file))} && systemctl daemon-reload && systemctl restart holdfast`;
}
