import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '../src/model/version.ts';
import { runProgram } from '../src/programs/run-program.ts';

/*
 * The last part of the version is the number of commits. A build in a clone counts them. A copy without the history
 * has the number that `npm run stamp` wrote into the sources; `npm run stamp -- --check` fails if that is out of date.
 */
const projectRoot: string = join(import.meta.dirname, '..');
/** Leaves room for corrections after the stamp, without hiding that it was forgotten. */
const commitsAfterStampMax = 25;

/** The version of what is built from a tree whose sources say `stamped`. */
export async function buildVersion(
  root: string = projectRoot,
  stamped: string = VERSION,
): Promise<string> {
  // A shallow clone counts too few.
  return numbered(stamped, Math.max(numberOf(stamped), await commits(root)));
}

/** The source text of src/model/version.ts with another version. */
export function withVersion(source: string, version: string): string {
  return source.replace(/(?<=^export const VERSION = ')[^']+/m, version);
}

/** 0 without a history. */
async function commits(root: string): Promise<number> {
  // Otherwise git would count those of a repository that contains the copy.
  if (!existsSync(join(root, '.git'))) return 0;
  const { exitCode, stdout } = await runProgram(['git', '-C', root, 'rev-list', '--count', 'HEAD']);
  return exitCode === 0 ? Number(stdout) : 0;
}

function numberOf(version: string): number {
  return Number(version.split('.').at(-1));
}

function numbered(version: string, number: number): string {
  return version.replace(/\d+$/, String(number));
}

function rewrite(name: string, change: (text: string) => string): void {
  const path = join(projectRoot, name);
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

/** Writes the version of the next commit. */
async function stamp(): Promise<void> {
  const version = numbered(VERSION, Math.max(numberOf(VERSION), (await commits(projectRoot)) + 1));
  rewrite('src/model/version.ts', (text) => withVersion(text, version));
  for (const name of ['package.json', 'package-lock.json']) {
    rewrite(name, (text) =>
      text.replaceAll(/(?<="name": "holdfast",\s+"version": ")[^"]+/g, version),
    );
  }
  console.log(`Now: git commit -am 'version: stamp ${version}'`);
}

async function check(): Promise<number> {
  const age = numberOf(await buildVersion()) - numberOf(VERSION);
  if (age <= commitsAfterStampMax) return 0;
  console.error(`The sources say ${VERSION}, which was ${age} commits ago.\nfix: npm run stamp`);
  return 1;
}

if (import.meta.main) {
  const asked = process.argv.slice(2).join(' ');
  if (asked === '') await stamp();
  else if (asked === '--check') process.exitCode = await check();
  else {
    console.error('usage: npm run stamp [-- --check]');
    process.exitCode = 64;
  }
}
