import type { ClusterConfig } from '../../../model/config.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { shown } from '../../../model/config-file/shown.ts';
import { ownSettings } from '../model/database.ts';
import { isOff, neededSettings } from '../model/risks.ts';

/** Debian's tools read these from the files of each host, to find its server. */
const hostSettings: readonly string[] = [
  'port',
  'data_directory',
  'hba_file',
  'ident_file',
  'config_file',
  'external_pid_file',
  'unix_socket_directories',
];

/** With these values of `synchronous_commit` a confirmed commit is on the disk of a replica. */
const durableCommits: readonly string[] = ['on', 'true', 'yes', '1', 'remote_apply'];

/** Reports a setting of PostgreSQL that the configuration cannot have. `name` is in lower case. */
export function checkServerSetting(name: string, value: string, place: Place): void {
  if (!/^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)*$/.test(name)) {
    const hint = 'such as work_mem or auto_explain.log_analyze';
    place.addKey(`'${shown(name)}' cannot name a setting of PostgreSQL`, hint);
  } else if (ownSettings.includes(name) && name !== 'restore_command') {
    place.addKey(
      `holdfast sets ${name} itself, because a safe failover depends on it`,
      'remove it',
    );
  } else if (name.startsWith('recovery_target')) {
    place.addKey('a replica with a recovery target stops following the primary', 'remove it');
  } else if (hostSettings.includes(name) || /^include(_dir|_if_exists)?$/.test(name)) {
    place.addKey(`${name} belongs to each host`, 'set it in postgresql.conf on each node');
  } else if (/[\r\n]/.test(value)) {
    place.add('must be one line');
  } else if (name === 'synchronous_commit' && !durableCommits.includes(value.toLowerCase())) {
    place.add(
      'must be on or remote_apply: otherwise a failover can lose confirmed commits',
      'a transaction that accepts this risk can use SET LOCAL synchronous_commit',
    );
  }
}

/** The settings that are accepted although they undo a guarantee. */
export function unsafeSettings({ databases = [] }: ClusterConfig): readonly LateProblem[] {
  return databases.flatMap(({ name, settings }) =>
    Object.entries(neededSettings)
      .filter(([setting]) => isOff(settings[setting] ?? 'on'))
      .map(([setting, effect]) => ({
        path: ['resources', name, 'with'],
        message: `${setting} is off for ${name}, so ${effect}`,
        hint: `holdfast resource set ${name} settings.${setting}=on`,
      })),
  );
}
