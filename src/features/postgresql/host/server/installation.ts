import { endText } from '../../../../base/program-end.ts';
import { isSameData } from '../../../../base/same-data.ts';
import { listText } from '../../../../model/reason-text.ts';
import { linesOf } from '../../../../runtime/resources/command.ts';
import { type ProgramOptions, runProgram } from '../../../../runtime/run-program.ts';
import { UserPaths } from '../../../../runtime/user-paths/user-paths.ts';

/** The first release with the role pg_checkpoint, which a rewind needs. */
const VERSION_MIN = 15;
const SCRIPT_MS = 60_000;

/** The fields of `pg_lsclusters --json`. Those that come from the data directory are missing without one. */
interface Listed {
  readonly version: string | number;
  readonly cluster: string;
  readonly port: string | number;
  readonly pgdata?: string;
  readonly socketdir?: string;
  readonly configdir: string;
  readonly configuid: number;
  readonly owneruid?: number;
  readonly logfile?: string;
  readonly start?: string;
}

/** One PostgreSQL server in Debian's layout. */
export class Installation {
  /** Such as `15/main`. */
  readonly name: string;
  readonly version: number;
  readonly port: number;
  readonly socketDirectory: string;
  readonly configDirectory: string;
  readonly unit: string;
  readonly logFile: string;
  readonly dataDirectory: string;
  readonly owner: { readonly uid: string; readonly gid: string; readonly home: string };

  constructor(listed: Listed, passwdLine: string) {
    const [, , uid = '', gid = '', , home = '/'] = passwdLine.split(':');
    this.name = `${listed.version}/${listed.cluster}`;
    this.version = Number(listed.version);
    this.port = Number(listed.port);
    this.socketDirectory = listed.socketdir ?? '/var/run/postgresql';
    this.configDirectory = listed.configdir;
    this.unit = `postgresql@${listed.version}-${listed.cluster}.service`;
    this.logFile = listed.logfile ?? `the log of ${this.name}`;
    this.dataDirectory = (listed.pgdata ?? `/var/lib/postgresql/${this.name}`).replace(/\/+$/, '');
    this.owner = { uid, gid, home };
  }

  equals(other: Installation): boolean {
    return isSameData(this, other);
  }

  /**
   * Runs a script with `$PGDATA` and `$ETC`, and returns its output. It runs as the owner of the server, who controls those
   * directories and could lead root through a link. A mount that hangs then also stops only that process.
   */
  async sh(
    script: string,
    words: readonly string[] = [],
    options: ProgramOptions = {},
  ): Promise<string> {
    const { uid, gid, home } = this.owner;
    const user = [
      'setpriv',
      `--reuid=${uid}`,
      `--regid=${gid}`,
      '--init-groups',
      '--pdeathsig=KILL',
    ];
    const env = { HOME: home, LC_ALL: 'C', PGDATA: this.dataDirectory, ETC: this.configDirectory };
    const whole = `PATH=/usr/lib/postgresql/${this.version}/bin:$PATH\n${script}`;
    return await output([...user, 'sh', '-ec', whole, 'sh', ...words], { env, ...options });
  }
}

/** Throws with the error message of the program unless it succeeds. */
export async function output(
  argv: readonly string[],
  options: ProgramOptions = {},
): Promise<string> {
  const end = await runProgram(argv, { timeoutMs: SCRIPT_MS, ...options });
  if (end.exitCode === 0) return end.stdout;
  const lines = linesOf(end.stderr);
  throw new Error(
    lines.find((line) => /error:|FATAL:/i.test(line)) ?? lines.at(-1) ?? endText(end),
  );
}

/** Undefined: this host has no such server. */
export async function findInstallation(
  name: string | undefined,
): Promise<Installation | undefined> {
  if ((await new UserPaths().stat('/usr/bin/pg_lsclusters')) === undefined) return undefined;
  const all: readonly Listed[] = JSON.parse(await output(['pg_lsclusters', '--json']));
  const nameOf = ({ version, cluster }: Listed): string => `${version}/${cluster}`;
  const [found, second] = all.filter((it) => (name ?? nameOf(it)) === nameOf(it));
  if (found === undefined) return undefined;
  if (second !== undefined)
    throw new Error(
      `it has the servers ${listText(all.map(nameOf))}: choose one with the parameter \`cluster\``,
    );
  if (Number(found.version) < VERSION_MIN)
    throw new Error(
      `${nameOf(found)} is too old: the agent postgresql needs version ${VERSION_MIN} or newer`,
    );
  if (found.start === 'disabled' || (found.start === 'manual' && name === undefined))
    throw new Error(
      `systemd does not start ${nameOf(found)}: write "auto" into ${found.configdir}/start.conf`,
    );
  const owner = String(found.owneruid || found.configuid || 'postgres');
  return new Installation(found, await output(['getent', 'passwd', owner]));
}

/** Creates an empty server, as the package does unless it is configured not to. */
export async function createInstallation(name: string | undefined, port?: number): Promise<void> {
  const newest = 'ls -v /usr/lib/postgresql/*/bin/initdb | tail -n 1 | cut -d/ -f5';
  const [version = '', cluster = 'main'] = (
    name ?? (await output(['sh', '-c', newest])).trim()
  ).split('/');
  if (version === '') throw new Error('no PostgreSQL server is installed: apt install postgresql');
  await output(['pg_createcluster', ...(port ? ['-p', String(port)] : []), version, cluster]);
}

/** The other servers that `postgresql.service` starts and stops. */
export async function otherServers(installation: Installation): Promise<readonly string[]> {
  const script = 'cd "$ETC/../.."; exec dirname */*/postgresql.conf';
  return linesOf(await installation.sh(script)).filter((it) => it !== installation.name);
}
