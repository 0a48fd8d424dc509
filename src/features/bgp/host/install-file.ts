import {
  chmodSync,
  chownSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { endText } from '../../../base/program-end.ts';
import { localManager } from '../../../model/package-manager/managers.ts';
import { lookUpUser } from '../../../runtime/resources/service-command.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { birdDirectory, birdFile, birdUser } from '../model.ts';

const CHECK_MS = 20_000;
const fresh = `${birdFile}.new`;

/** The group of BIRD's user, once it is known. */
let group: number | undefined;

/** Replaces BIRD's file if BIRD accepts the new one. Otherwise the old one stays, and the result is the reason. */
export async function installFile(text: string): Promise<string | undefined> {
  if (group === undefined) {
    const user = await lookUpUser(birdUser);
    if (typeof user !== 'object')
      return `there is no user ${birdUser}: ${localManager(readFileSync).hint('bird2')}`;
    group = Number(user.group);
  }
  try {
    // BIRD reads the file as its user, and cannot change it.
    mkdirSync(birdDirectory, { recursive: true });
    rmSync(fresh, { force: true });
    writeFileSync(fresh, text, { mode: 0o600, flag: 'wx' });
    for (const [path, mode] of [
      [birdDirectory, 0o750],
      [fresh, 0o640],
    ] as const) {
      chownSync(path, 0, group);
      chmodSync(path, mode);
    }
    const end = await runProgram(['bird', '-p', '-c', fresh], { timeoutMs: CHECK_MS });
    if (end.exitCode === 0) renameSync(fresh, birdFile);
    else rmSync(fresh, { force: true });
    return end.exitCode === 0 ? undefined : endText(end);
  } catch (error) {
    return (error as Error).message;
  }
}
