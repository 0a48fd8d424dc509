import { runProgram } from '../../../runtime/run-program.ts';
import type { UnitCopy, UnitWish } from '../model.ts';
import { type Description, namesPlaces, pathsIn, presentDirectories } from './present-data.ts';
import { Storage } from './storage.ts';
import { totalOf } from './written-files.ts';

const properties = 'ActiveState,User,StateDirectory,ReadWritePaths,ExecStart';

/** What a probe would find of units that are no resources yet. Empty if systemd does not describe them. */
export async function unitCopies(wishes: readonly UnitWish[]): Promise<readonly UnitCopy[]> {
  const names = wishes.map(({ unit }) => unit);
  const { stdout } = await runProgram(['systemctl', 'show', '-p', properties, '--', ...names]);
  const shown = stdout.split('\n\n');
  if (shown.length !== wishes.length) return [];
  const storage = new Storage([]);
  const copies: UnitCopy[] = [];
  for (const [at, { unit, directory }] of wishes.entries()) {
    const text = shown[at] ?? '';
    const service = descriptionIn(text, unit);
    const directories =
      directory !== undefined
        ? [directory]
        : namesPlaces(service)
          ? await presentDirectories(service, storage)
          : [];
    const size = await totalOf(directories, storage);
    const wasRunning = /^ActiveState=active$/m.test(text);
    copies.push({ files: 0, bytes: 0, ...size, directories, wasRunning });
  }
  return copies;
}

function descriptionIn(text: string, unit: string): Description {
  const words = (key: string): readonly string[] =>
    new RegExp(`^${key}=(.*)`, 'm').exec(text)?.[1]?.match(/\S+/g) ?? [];
  return {
    names: [unit.replace(/[.@].*/, '')],
    stateDirectories: words('StateDirectory').map((name) => `/var/lib/${name}`),
    writablePaths: words('ReadWritePaths').map((path) => path.replace(/^[-+]+/, '')),
    hints: pathsIn(/argv\[\]=\S+(.*?) ; /.exec(text)?.[1] ?? ''),
    accounts: words('User'),
  };
}
