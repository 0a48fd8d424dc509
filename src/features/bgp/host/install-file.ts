import { chmodSync, chownSync, mkdirSync, readFileSync } from 'node:fs';
import { endText } from '../../../base/program-end.ts';
import { localManager } from '../../../model/package-manager/managers.ts';
import { stageFile } from '../../../runtime/replace-file.ts';
import { lookUpUser } from '../../../runtime/resources/service-command.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { birdDirectory, birdFile, birdUser } from '../model.ts';

const CHECK_MS = 20_000;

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
    chownSync(birdDirectory, 0, group);
    chmodSync(birdDirectory, 0o750);
    const fresh = stageFile(birdFile, text, { mode: 0o640, owner: { uid: 0, gid: group } });
    const end = await runProgram(['bird', '-p', '-c', fresh.path], { timeoutMs: CHECK_MS });
    if (end.exitCode === 0) fresh.commit();
    else fresh.discard();
    return end.exitCode === 0 ? undefined : endText(end);
  } catch (error) {
    return (error as Error).message;
  }
}
