/* What weakens a database today, or will be missing in an emergency. */

import { listText } from '../../../model/reason-text.ts';

/** Nodes report these kinds all the time. A release may not know the kinds of a later one. */
export interface Risk {
  readonly kind: 'typo' | 'setting' | 'unwaited' | 'locale' | 'namesake' | 'closed';
  /** The wrong lines, the settings that are off, the databases and roles that do not wait, the missing locales, the names of connections, or the network that is not admitted. */
  readonly names: readonly string[];
}

/** What happens if each of these settings is off. */
export const neededSettings: Readonly<Record<string, string>> = {
  fsync: 'a power failure can corrupt the data and lose confirmed commits',
  full_page_writes:
    'a power failure can corrupt the data, and a previous primary needs a full copy instead of pg_rewind',
};

export function isOff(value: string): boolean {
  return /^(off?|f(a(l(se?)?)?)?|no?|0)$/i.test(value);
}

/** The sentences for a risk of this database on this node, each with what to do. */
export function riskTexts(
  { kind, names }: Risk,
  database: string,
  node: string,
): readonly string[] {
  const list = listText(names);
  switch (kind) {
    case 'typo':
      return [
        `PostgreSQL on ${node} rejects ${list}. That server of ${database} would not start again. Correct that, and reload it`,
      ];
    case 'setting':
      return names.map(
        (name) =>
          `${name} is off for ${database} on ${node}, so ${neededSettings[name]}. Turn it on`,
      );
    case 'unwaited':
      return [
        `commits of ${database} do not wait for a replica, because synchronous_commit is off or too weak for ${list}. A failover can lose them. Undo that with ALTER DATABASE or ALTER ROLE … RESET synchronous_commit`,
      ];
    case 'locale':
      return [
        `${node} lacks the locale ${list}, so ${database} refuses there the clients of each database that uses it. Generate it with dpkg-reconfigure locales, and restart that server`,
      ];
    case 'namesake':
      return [
        `a client of ${database} streams under the name ${list}, so it can confirm commits in place of that node's replica. Give it another application_name`,
      ];
    case 'closed':
      return [
        `${database} admits no client on another machine: it had data, so it keeps the rules of its pg_hba.conf. Add your clients to that file on ${node}, or admit their network`,
      ];
    default:
      return [];
  }
}
