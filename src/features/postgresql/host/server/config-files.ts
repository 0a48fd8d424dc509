import { linesOf } from '../../../../runtime/resources/command.ts';
import { ownSettings } from '../../model/database.ts';
import type { Goal } from '../../model/replicas/protocol.ts';
import {
  accessLines,
  baseText,
  fileText,
  type Role,
  raisedLimits,
  roleText,
  settingsIn,
  withOwnLines,
} from './config-texts.ts';
import type { Installation } from './installation.ts';
import { AGENT_ROLE, REPLICA_ROLE } from './session.ts';

const baseFile = 'conf.d/zz-holdfast-base.conf';
const roleFile = 'conf.d/zz-holdfast-role.conf';
export const PASSWORD_FILE = 'holdfast.pgpass';

/** Replaces the file `$1` by the input, durably. A new file gets the umask `$2`. */
const putScript = `cd "$ETC"; umask "$2"; file=$1
[ ! -L "$file" ] || file=$(readlink -f "$file")
new=$file.$$; trap 'rm -f "$new"' EXIT; cat >"$new"
[ "$2" != 027 ] || chmod "$(stat -c %a "$file")" "$new"
sync "$new"; exec mv -f "$new" "$file"`;

const ownScript = `cd "$ETC"; place=$PGDATA/pg_wal/
until [ -d "$place" ]; do place=\${place%/*}; place=\${place:-/}; done
stat -f -c '%b %S' "$place"; mkdir -p conf.d
for file in postgresql.conf conf.d/*.conf; do case $file in */zz-holdfast-*) ;; *) [ ! -f "$file" ] || { cat "$file"; echo; }; esac; done`;

/** The parts of the configuration of a server that holdfast writes. */
export class ConfigFiles {
  readonly #installation: Installation;

  constructor(installation: Installation) {
    this.#installation = installation;
  }

  async writeRole(role: Role): Promise<void> {
    await this.#put(roleFile, roleText(role), '022');
  }

  /** Returns the goal with only those limits that had to be raised. */
  async writeBase(goal: Goal): Promise<Goal> {
    const [space = '', ...lines] = (await this.#installation.sh(ownScript)).split('\n');
    const [blocks = 0, blockBytes = 0] = space.split(' ').map(Number);
    const own = settingsIn(lines.join('\n'));
    if (!lines.some((line) => /^\s*include_dir\b.*conf\.d/.test(line)))
      await this.#edit('postgresql.conf', [], ["include_dir = 'conf.d'"]);
    await this.#put(baseFile, baseText(goal, own, blocks * blockBytes), '022');
    return { ...goal, limits: raisedLimits(goal, own) };
  }

  /** Why the server would not start with its files. */
  async fault(): Promise<string | undefined> {
    const script =
      'postgres -c config_file="$ETC/postgresql.conf" -C port 2>&1 >/dev/null || echo failed';
    const text = await this.#installation.sh(script);
    return text.endsWith('failed\n')
      ? linesOf(text)[0]?.replace(/^.*(?:LOG|FATAL): +/, '')
      : undefined;
  }

  /** Returns whether the server has to read its files again. */
  async writeAccess(peers: readonly string[], clients: readonly string[]): Promise<boolean> {
    const isMapNew = await this.#edit('pg_ident.conf', [`holdfast root ${AGENT_ROLE}`]);
    return (await this.#edit('pg_hba.conf', ...accessLines(peers, clients))) || isMapNew;
  }

  async writePassword(password: string): Promise<void> {
    await this.#put(
      PASSWORD_FILE,
      `*:*:*:${REPLICA_ROLE}:${password.replaceAll(/[:\\]/g, '\\$&')}\n`,
      '077',
    );
  }

  /** Comments out the lines that would override the role, in postgresql.auto.conf and in these files. */
  async silence(files: readonly string[] = []): Promise<void> {
    const script = `lines=$1; shift
for file in "$PGDATA/postgresql.auto.conf" "$@"; do
  ! grep -Eiqs "$lines" "$file" || sed -Ei --follow-symlinks "s/$lines/# set by holdfast: &/I" "$file"
done`;
    await this.#installation.sh(script, [`^\\s*(${ownSettings.join('|')})\\b`, ...files]);
  }

  /** `limits`: a replica would not start with less, so those stay. */
  async remove(limits: Goal['limits']): Promise<void> {
    const { limits: raised = {} } = await this.writeBase({ id: 0, settings: {}, limits });
    for (const name of ['pg_ident.conf', 'pg_hba.conf', 'postgresql.conf'])
      await this.#edit(name, []);
    await this.#installation.sh('cd "$ETC"; rm -f "$@"', [baseFile, roleFile, PASSWORD_FILE]);
    if (Object.keys(raised).length > 0) await this.#put(baseFile, fileText(raised), '022');
  }

  async #edit(name: string, first: readonly string[], last?: readonly string[]): Promise<boolean> {
    const before = await this.#installation.sh('exec cat "$ETC/$1"', [name]);
    const after = withOwnLines(before, first, last);
    if (after !== before) await this.#put(name, after, '027');
    return after !== before;
  }

  /** With the umask 027, the file keeps its mode. */
  async #put(name: string, input: string, umask: '022' | '027' | '077'): Promise<void> {
    await this.#installation.sh(putScript, [name, umask], { input });
  }
}
