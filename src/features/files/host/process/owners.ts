import { runProgramSync } from '../../../../runtime/run-program.ts';
import { FileTrouble } from './directories.ts';

type Database = 'passwd' | 'group';

/** getent(1) ends with this if the database has no such entry. */
const NOT_FOUND = 2;
const known = new Map<string, readonly string[] | undefined>();

/** The name of a user or group, or the number of one without a name. */
export function nameOf(database: Database, id: number): string {
  return id === 0 ? 'root' : (lookUp(database, String(id))?.[0] ?? String(id));
}

export function idOf(database: Database, name: string): number {
  if (name === 'root') return 0;
  const kind = database === 'passwd' ? 'user' : 'group';
  const found = lookUp(database, name);
  if (!/^\d+$/.test(name)) {
    if (found !== undefined) return Number(found[2]);
    throw new FileTrouble(`it has no ${kind} ${name}: create that there`);
  }
  if (found === undefined) return Number(name);
  throw new FileTrouble(`the ${kind} ${name} has no name on the source, and is ${found[0]} there`);
}

/** getent also knows the users of LDAP and of systemd. */
function lookUp(database: Database, key: string): readonly string[] | undefined {
  const question = `${database} ${key}`;
  if (known.has(question)) return known.get(question);
  const { exitCode, stdout } = runProgramSync(['getent', '--', database, key]);
  if (exitCode !== 0 && exitCode !== NOT_FOUND) throw new FileTrouble(`getent ${question} fails`);
  known.set(question, exitCode === 0 ? stdout.split(':') : undefined);
  return known.get(question);
}
