import { endText } from '../../../base/program-end.ts';
import { linesOf } from '../../../runtime/resources/command.ts';
import { type ProgramOptions, runProgram } from '../../../runtime/run-program.ts';
import { storageOf, volumeDirectory } from '../model/storage.ts';
import { type Layout, minorOf } from '../model/volume.ts';
import { deviceScript } from './device-script.ts';
import { directoryScript } from './directory-script.ts';
import { commonScript, filesScript } from './files-script.ts';

/** It outlives holdfast's own directory in /run, because a device stays up while holdfast is stopped. */
export const runDirectory = '/run/holdfast-volumes';
const STEP_MS = 60_000;

/** The script whose arguments name one of its functions. The reader of the configuration allows no quote in these values. */
export function scriptFor(layout: Layout): string {
  const storage = storageOf(layout);
  const values = {
    ID: layout.id,
    SIZE: layout.sizeMb,
    MINOR: minorOf(layout),
    DEVICE: `/dev/drbd${minorOf(layout)}`,
    RUN: `${runDirectory}/${layout.id}`,
    BASE: `${volumeDirectory}/${layout.id}`,
    KIND: storage.kind,
    STORAGE: storage.path,
    GROUP: layout.storage ?? '',
  };
  const head = Object.entries(values).map(([name, value]) => `${name}='${value}'`);
  return `set -e\n${head.join(' ')}\n${commonScript}${filesScript}${directoryScript}${deviceScript}\n"$@"\n`;
}

/** Runs a function of a volume's script, and returns its output. */
export function runScript(
  id: string,
  words: readonly unknown[],
  options: ProgramOptions = {},
): Promise<string> {
  return shellOutput([`${runDirectory}/${id}.sh`, ...words.map(String)], options);
}

/** Throws with the most useful line of the errors. */
export async function shellOutput(
  words: readonly string[],
  options: ProgramOptions = {},
): Promise<string> {
  const end = await runProgram(['sh', ...words], {
    timeoutMs: STEP_MS,
    endsWithParent: true,
    ...options,
  });
  if (end.exitCode === 0) return end.stdout;
  const lines = linesOf(end.stderr).filter(
    (it) => !/^(?:Command|rsync error|additional info)/.test(it),
  );
  throw new Error((end.exitCode === undefined ? undefined : lines.at(-1)) ?? endText(end));
}

/** The longest time that a timer can have. */
export const ENDLESS_MS: number = 2 ** 31 - 1;
