import { type Installation, output } from './installation.ts';

/** Root only creates a new directory whose name has one of these endings, so the owner of the server gains nothing by choosing the path. */
export type Ending = 'diverged' | 'unarchived' | 'before';

const ownScript = '[ -d "$1" ] && [ -w "$1" ] || mkdir -m 700 "$1" 2>/dev/null || echo refused';
/** The change of the owner goes through the working directory, which no link can redirect after the test. */
const rootScript = `[ -d "$1" ] || mkdir -m 700 "$1"; cd -P "$1"
[ "\${PWD##*/}" = "\${1##*/}" ] && [ -z "$(ls -A)" ] || { echo "$1 belongs to another user" >&2; exit 1; }
exec chown "$2" .`;

/** Returns the directory `$PGDATA.ENDING`, which the owner of the server can write to even if root owns the parent. */
export async function placeBeside(installation: Installation, ending: Ending): Promise<string> {
  const { dataDirectory, owner } = installation;
  const place = `${dataDirectory}.${ending}`;
  if ((await installation.sh(ownScript, [place])) !== '')
    await output(['sh', '-ec', rootScript, 'sh', place, `${owner.uid}:${owner.gid}`]);
  return place;
}

const testScript = `if [ ! -e "$1" ] && [ ! -L "$1" ]; then [ -w "\${1%/*}/" ] || echo "\${1%/*}/ is read-only"
elif [ ! -d "$1" ] || [ -n "$(ls -A "$1")" ]; then echo "$1 belongs to another user"; fi`;

/** Why `placeBeside` would fail. It changes nothing. */
export async function placeFault(
  installation: Installation,
  ending: Ending,
): Promise<string | undefined> {
  const place = `${installation.dataDirectory}.${ending}`;
  if ((await installation.sh('[ -d "$1" ] && [ -w "$1" ] || echo no', [place])) === '')
    return undefined;
  return (await output(['sh', '-ec', testScript, 'sh', place])).trim() || undefined;
}
