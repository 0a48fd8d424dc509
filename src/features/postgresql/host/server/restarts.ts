/* systemd restarts a crashed server in place: that needs no election, no agent, and no move of the address. */

import { mkdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { pinFile, roleFile } from './config-files.ts';
import { type Installation, output } from './installation.ts';
import { keepScript } from './unlogged.ts';

/** A replica whose standby.signal was removed would start as a second primary on the same timeline, and write to the archive. */
const standbyScript = `if [ -f "$1/${pinFile}" ] && grep -Eqs "^holdfast.role = .(replica|sealed) " "$2/${roleFile}"; then : >>"$1/standby.signal"; fi`;

/** The count of starts is reset whenever a new server has answered, so only failures in a row reach the limit. */
function textFor({ owner, dataDirectory, configDirectory, version }: Installation): string {
  const script = `${standbyScript}\ncd "$1"; PATH=/usr/lib/postgresql/${version}/bin:$PATH\n${keepScript}`;
  const words = ['-ec', script, 'sh', dataDirectory, configDirectory].map(
    (word) =>
      `"${word.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll(/[$%]/g, '$&$&')}"`,
  );
  return `# Written by holdfast.
[Unit]
StartLimitIntervalSec=1h
StartLimitBurst=4
[Service]
ExecStartPre=-setpriv --reuid=${owner.uid} --regid=${owner.gid} --init-groups sh ${words.join(' ')}
Restart=on-failure
RestartSec=0
`;
}

export async function setRestarts(installation: Installation, isOn: boolean): Promise<void> {
  const directory = `/run/systemd/system/${installation.unit}.d`;
  const file = `${directory}/60-holdfast-restart.conf`;
  const text = isOn ? textFor(installation) : undefined;
  if ((await readFile(file, 'utf8').catch(() => undefined)) === text) return;
  if (text) await mkdir(directory, { recursive: true }).then(() => writeFile(file, text));
  else await rm(file).then(() => rmdir(directory).catch(() => {}));
  await output(['systemctl', 'daemon-reload']);
}

export async function forgetStarts({ unit }: Installation): Promise<void> {
  // systemd refuses this for a unit that it has not loaded, which has no count either.
  await output(['systemctl', 'reset-failed', unit]).catch(() => {});
}
