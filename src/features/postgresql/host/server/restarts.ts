/* systemd restarts a crashed server in place: that needs no election, no agent, and no move of the address. */

import { mkdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { UserPaths } from '../../../../runtime/user-paths/user-paths.ts';
import { type Installation, output } from './installation.ts';

/** The count of starts is reset whenever a new server has answered, so only failures in a row reach the limit. */
const text = `# Written by holdfast.
[Unit]
StartLimitIntervalSec=1h
StartLimitBurst=4
[Service]
Restart=on-failure
RestartSec=0
`;

function dropInOf({ unit }: Installation): readonly [directory: string, file: string] {
  const directory = `/run/systemd/system/${unit}.d`;
  return [directory, `${directory}/60-holdfast-restart.conf`];
}

export async function setRestarts(installation: Installation, isOn: boolean): Promise<void> {
  const [directory, file] = dropInOf(installation);
  if (((await new UserPaths().stat(file)) !== undefined) === isOn) return;
  if (isOn) await mkdir(directory, { recursive: true }).then(() => writeFile(file, text));
  else await rm(file).then(() => rmdir(directory).catch(() => {}));
  await output(['systemctl', 'daemon-reload']);
}

export async function forgetStarts({ unit }: Installation): Promise<void> {
  // systemd refuses this for a unit that it has not loaded, which has no count either.
  await output(['systemctl', 'reset-failed', unit]).catch(() => {});
}
