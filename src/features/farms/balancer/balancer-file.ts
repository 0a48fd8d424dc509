import { mkdirSync, readFileSync } from 'node:fs';
import { cleanText } from '../../../base/clean-text.ts';
import { endText, type ProgramEnd } from '../../../base/program-end.ts';
import { stageFile } from '../../../runtime/replace-file.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import type { FarmConfig, FarmPlace } from '../model.ts';
import { copyFiles, removeOtherCopies, withOriginals } from './file-copies.ts';

const CHECK_MS = 20_000;
const REASON_MAX_CHARS = 300;

/** HAProxy's file; undefined: there is none yet. */
export function readBalancerFile({ file }: FarmPlace): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

/** Settings that HAProxy has not accepted yet, with the certificates and the page whose copies they name. */
export interface NewSettings {
  readonly farm: FarmConfig;
  readonly filesDigest: string;
}

/**
 * Replaces HAProxy's file if HAProxy accepts the new one, or is known to (no `settings`). Otherwise the old one stays with its
 * copies, and the result is the reason.
 */
export async function writeBalancerFile(
  place: FarmPlace,
  text: string,
  settings: NewSettings | undefined,
): Promise<string | undefined> {
  const { directory, socketDirectory, file, copies } = place;
  try {
    // Only root may write or read here: HAProxy reads the file as root, and it contains the key of its cookies.
    for (const path of [directory, socketDirectory]) {
      mkdirSync(path, { recursive: true, mode: 0o700 });
    }
    const fresh = stageFile(file, text);
    if (settings === undefined) {
      fresh.commit();
      return undefined;
    }
    const { farm, filesDigest } = settings;
    await copyFiles(copies, filesDigest, farm);
    const end = await runProgram(['haproxy', '-c', '-f', fresh.path], { timeoutMs: CHECK_MS });
    if (end.exitCode === 0) fresh.commit();
    else fresh.discard();
    removeOtherCopies(copies, end.exitCode === 0 ? text : (readBalancerFile(place) ?? ''));
    if (end.exitCode === 0) return undefined;
    return reasonOf({ ...end, stderr: withOriginals(end.stderr, copies, filesDigest, farm) });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** `[ALERT] (123) : config : parsing [FILE:12] : 'bind …' : unable to …` without what is of no use. */
function reasonOf(end: ProgramEnd): string {
  const alert = /^\[ALERT\][^:]*: (?:config : )?(?:parsing \[[^\]]*\] ?: ?)?(.*)$/m.exec(
    end.stderr,
  );
  return cleanText(alert?.[1] ?? endText(end), REASON_MAX_CHARS);
}
