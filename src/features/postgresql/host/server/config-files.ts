import { linesOf } from '../../../../runtime/resources/command.ts';
import { ownSettings } from '../../model/database.ts';
import type { Goal } from '../../model/replicas/protocol.ts';
import {
  type Access,
  accessLines,
  baseText,
  fileText,
  pinText,
  type Role,
  raisedLimits,
  roleText,
  settingsIn,
  withOwnLines,
} from './config-texts.ts';
import type { Installation } from './installation.ts';
import type { RuleFiles } from './rule-texts.ts';
import { AGENT_ROLE, REPLICA_ROLE } from './session.ts';

export const baseFile = 'conf.d/zz-holdfast-base.conf';
export const roleFile = 'conf.d/zz-holdfast-role.conf';
export const tlsFile = 'conf.d/zz-holdfast-tls.conf';
export const CERTIFICATE_FILE = 'holdfast.pem';
const slotSettings: readonly string[] = ['wal_level', 'max_replication_slots'];
export const PASSWORD_FILE = 'holdfast.pgpass';
/**
 * In the data directory, where no template reaches it, and included by postgresql.auto.conf, which is read last. Backup tools leave
 * out each pgsql_tmp, so a restored server does not wait for replicas.
 */
export const pinFile = 'pgsql_tmp/holdfast.conf';
const pinLine = `include_if_exists = '${pinFile}' # added by holdfast`;

/**
 * Writes the role file from the input, and the pin from `$1`. ALTER SYSTEM replaces our line in postgresql.auto.conf by the settings of
 * the pin, so those go. If the data disk is full, the pin is removed, because a previous list must not stay in effect.
 */
const roleScript = `umask 022; mkdir -p "$ETC/conf.d"; role=$ETC/${roleFile}; auto=postgresql.auto.conf
cat >"$role.new"; chmod 644 "$role.new"
if [ -f "$PGDATA/PG_VERSION" ]; then
  cd "$PGDATA"; umask 077
  if ! grep -qsxF "$2" $auto; then
    { echo "$2" && { { echo "$2"; cat ${pinFile} 2>/dev/null; } | grep -svxFf - $auto || [ ! -s $auto ] || [ -r $auto ]; }; } >$auto.holdfast &&
      { [ ! -e $auto ] || chmod "$(stat -c %a $auto)" $auto.holdfast; } && sync $auto.holdfast && mv $auto.holdfast $auto || rm -f $auto.holdfast
  fi
  mkdir -p pgsql_tmp && printf %s "$1" >${pinFile}.new && sync ${pinFile}.new && mv ${pinFile}.new ${pinFile} || rm -f ${pinFile}
fi
sync "$role.new"; exec mv -f "$role.new" "$role"`;

/** Prints whether the role file is not the input, or the pin is not in effect as `$1`. */
const compareScript = `cmp -s - "$ETC/${roleFile}" && cd "$PGDATA" && grep -qsxF "$2" postgresql.auto.conf && printf %s "$1" | cmp -s - ${pinFile} || echo differs`;

const unpinScript = `cd "$PGDATA" 2>/dev/null && [ -f postgresql.auto.conf ] || exit 0
{ echo "$1"; cat ${pinFile} 2>/dev/null; } | grep -vxFf - postgresql.auto.conf >postgresql.auto.conf.holdfast || [ $? = 1 ]
chmod "$(stat -c %a postgresql.auto.conf)" postgresql.auto.conf.holdfast; sync postgresql.auto.conf.holdfast
mv postgresql.auto.conf.holdfast postgresql.auto.conf; rm -f ${pinFile}; rmdir pgsql_tmp 2>/dev/null || true`;

/** Replaces the file `$1` by the input, durably, and prints a word unless it had that text. A new file gets the umask `$2`. */
const putScript = `cd "$ETC"; umask "$2"; file=$1
[ ! -L "$file" ] || file=$(readlink -f "$file")
new=$file.$$; trap 'rm -f "$new"' EXIT; cat >"$new"
! cmp -s "$new" "$file" || exit 0
echo changed
[ "$2" != 027 ] || chmod "$(stat -c %a "$file")" "$new"
sync "$new"; exec mv -f "$new" "$file"`;

const ownScript = `cd "$ETC"; place=$PGDATA/pg_wal/
until [ -d "$place" ]; do place=\${place%/*}; place=\${place:-/}; done
stat -f -c '%b %S' "$place"; mkdir -p conf.d
for file in postgresql.conf conf.d/*.conf; do case $file in */zz-holdfast-*) ;; *) [ ! -f "$file" ] || { cat "$file"; echo; }; esac; done`;

/** Prints the paths of pg_hba.conf and pg_ident.conf. While PostgreSQL rejects its configuration, they are `$1` and `$2`. */
const pathsScript = `for name in hba ident; do
  file=$(postgres -c config_file="$ETC/postgresql.conf" -C \${name}_file 2>/dev/null) || file=$1
  [ -f "$file" ] || file=$ETC/pg_$name.conf
  printf '%s\\n' "$file"; shift
done`;

/** The parts of the configuration of a server that holdfast writes. */
export class ConfigFiles {
  readonly #installation: Installation;
  #rulePaths: RuleFiles | undefined;

  constructor(installation: Installation) {
    this.#installation = installation;
  }

  async writeRole(role: Role): Promise<void> {
    await this.#installation.sh(roleScript, [pinText(role), pinLine], { input: roleText(role) });
  }

  async hasRole(role: Role): Promise<boolean> {
    const words = [pinText(role), pinLine];
    return (await this.#installation.sh(compareScript, words, { input: roleText(role) })) === '';
  }

  /** Returns the goal with only those limits that had to be raised, and whether a file has changed. */
  async writeBase(goal: Goal): Promise<{ readonly written: Goal; readonly isChanged: boolean }> {
    const [space = '', ...lines] = (await this.#installation.sh(ownScript)).split('\n');
    const [blocks = 0, blockBytes = 0] = space.split(' ').map(Number);
    const own = settingsIn(lines.join('\n'));
    const isIncluded = lines.some((line) => /^\s*include_dir\b[^#]*conf\.d/.test(line));
    const isNew = await this.#put(baseFile, baseText(goal, own, blocks * blockBytes), '022');
    if (!isIncluded) await this.#edit('postgresql.conf', [], ["include_dir = 'conf.d'"]);
    return {
      written: { ...goal, limits: raisedLimits(goal, own) },
      isChanged: isNew || !isIncluded,
    };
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

  /** The values of `hba_file` and `ident_file`. Unless `isDoubted`, they are taken to be as they were. */
  async rulePaths(isDoubted = false): Promise<RuleFiles> {
    if (this.#rulePaths !== undefined && !isDoubted) return this.#rulePaths;
    const known = [this.#rulePaths?.hba ?? '', this.#rulePaths?.ident ?? ''];
    const [hba = '', ident = ''] = linesOf(await this.#installation.sh(pathsScript, known));
    this.#rulePaths = { hba, ident };
    return this.#rulePaths;
  }

  /** `rules` replace those of the administrator. Returns whether the server has to read its files again. */
  async writeAccess(access: Access, rules: RuleFiles | undefined): Promise<boolean> {
    const { hba, ident } = await this.rulePaths(true);
    const isMapNew = await this.#edit(ident, [`holdfast root ${AGENT_ROLE}`], [], rules?.ident);
    return (await this.#edit(hba, ...accessLines(access), rules?.hba)) || isMapNew;
  }

  /** Returns whether the file has changed. */
  writeTls(text: string): Promise<boolean> {
    return this.#put(tlsFile, text, '022');
  }

  async removeTls(): Promise<void> {
    await this.#installation.sh('cd "$ETC"; exec rm -f "$@"', [tlsFile, CERTIFICATE_FILE]);
  }

  async writePassword(password: string): Promise<void> {
    await this.#put(
      PASSWORD_FILE,
      `*:*:*:${REPLICA_ROLE}:${password.replaceAll(/[:\\]/g, '\\$&')}\n`,
      '077',
    );
  }

  async removePassword(): Promise<void> {
    await this.#installation.sh('exec rm -f "$ETC/$1"', [PASSWORD_FILE]);
  }

  /**
   * Comments out the lines that would override the role, in postgresql.auto.conf and in these files. A restore leaves its recovery
   * target behind, at which a replica would promote itself, so that goes too.
   */
  async silence(files: readonly string[] = []): Promise<void> {
    const script = `own=$1 target=$2; shift 2
off() { ! grep -Eiqs "$1" "$2" || sed -Ei --follow-symlinks "s/$1/# set by holdfast: &/I" "$2"; }
for file in "$PGDATA/postgresql.auto.conf" "$@"; do off "$own" "$file"; done
for file in "$PGDATA/postgresql.auto.conf" "$ETC/postgresql.conf" "$ETC"/conf.d/*.conf; do off "$target" "$file"; done`;
    const patterns = [ownSettings.join('|'), 'recovery_target(_(name|time|xid|lsn|action))?'];
    await this.#installation.sh(script, [...patterns.map((it) => `^\\s*(${it})\\b`), ...files]);
  }

  /** Throws if that line is a comment already, because then it is not the one that PostgreSQL means. */
  async commentOut(file: string, line: number, why: string): Promise<void> {
    const script = `sed -n "$2p" "$1" | grep -Eq '^\\s*[^#[:space:]]' || { echo "PostgreSQL rejects $1" >&2; exit 1; }
sed -i --follow-symlinks "$2s/^/# $3: /" "$1"`;
    await this.#installation.sh(script, [file, String(line), why]);
  }

  /** `limits`: a replica would not start with less, so those stay, with the line that includes them. */
  async remove(limits: Goal['limits'], settings: Goal['settings']): Promise<void> {
    const keepsSlots = await this.#keepSlots(settings);
    const { limits: raised = {} } = (await this.writeBase({ id: 0, settings: {}, limits })).written;
    for (const path of Object.values(await this.rulePaths())) await this.#edit(path, []);
    await this.removeTls();
    await this.#installation.sh(unpinScript, [pinLine]);
    await this.#installation.sh('cd "$ETC"; rm -f "$@"', [baseFile, roleFile, PASSWORD_FILE]);
    if (Object.keys(raised).length > 0) await this.#put(baseFile, fileText(raised), '022');
    else if (!keepsSlots) await this.#edit('postgresql.conf', []);
  }

  /** A server does not start without the settings that its slots need, so those become a file of the administrator. */
  async #keepSlots(settings: Goal['settings']): Promise<boolean> {
    const needed = Object.entries(settings).filter(([name]) => slotSettings.includes(name));
    const script = `find "$PGDATA/pg_replslot/" -mindepth 1 -maxdepth 1 ! -name '.*' ! -name 'holdfast_*' 2>/dev/null || true`;
    if (needed.length === 0 || (await this.#installation.sh(script)) === '') return false;
    const head = '# The replication slots of this server need these settings.';
    await this.#put(
      'conf.d/kept-by-holdfast.conf',
      fileText(Object.fromEntries(needed), head),
      '022',
    );
    return true;
  }

  async #edit(
    name: string,
    first: readonly string[],
    last?: readonly string[],
    rest?: string,
  ): Promise<boolean> {
    const before = await this.#installation.sh('cd "$ETC"; exec cat "$1"', [name]);
    const after = withOwnLines(rest ?? before, first, last);
    if (after !== before) await this.#put(name, after, '027');
    return after !== before;
  }

  /** With the umask 027, the file keeps its mode. */
  async #put(name: string, input: string, umask: '022' | '027' | '077'): Promise<boolean> {
    return (await this.#installation.sh(putScript, [name, umask], { input })) !== '';
  }
}
