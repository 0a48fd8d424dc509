/** A job of a crontab, or a variable for the jobs below it. */
export type CrontabLine =
  | {
      readonly kind: 'job';
      readonly line: number;
      readonly schedule: string;
      /** The user, in a system crontab. */
      readonly user: string | undefined;
      /** The command as it is written, with its `%`. */
      readonly command: string;
      /** The comment directly above it. */
      readonly comment: string | undefined;
    }
  | {
      readonly kind: 'variable';
      readonly line: number;
      readonly name: string;
      readonly value: string;
    }
  | { readonly kind: 'unknown'; readonly line: number; readonly text: string };

const variablePattern = /^\s*("[^"]*"|'[^']*'|[A-Za-z_]\w*)\s*=\s*(.*)$/;

/** Reads the lines of a crontab (crontab(5)). `hasUsers`: it has a column for the user, as `/etc/crontab` has. */
export function readCrontab(text: string, hasUsers: boolean): readonly CrontabLine[] {
  let comment: string | undefined;
  return text.split(/\r?\n/).flatMap((raw, i): readonly CrontabLine[] => {
    const line = i + 1;
    const written = raw.trim();
    const above = comment;
    comment = undefined;
    if (written.startsWith('#')) {
      comment = written.replace(/^#+\s*/, '') || undefined;
      return [];
    }
    if (written === '') return [];
    const job = jobPattern(hasUsers).exec(written);
    if (job !== null) {
      const [, schedule = '', user, command = ''] = job;
      return [{ kind: 'job', line, schedule, user, command, comment: above }];
    }
    const [, name, value = ''] = variablePattern.exec(written) ?? [];
    if (name === undefined) return [{ kind: 'unknown', line, text: written }];
    return [{ kind: 'variable', line, name: unquoted(name), value: unquoted(value.trim()) }];
  });
}

/** Five fields or a word with `@`, then the user of a system crontab, then the command. */
function jobPattern(hasUsers: boolean): RegExp {
  const times = String.raw`-?(@\w+|(?:[\d*][^\s=]*)(?:\s+[\w*?~,/#-]+){4})`;
  return new RegExp(`^${times}\\s+${hasUsers ? '(\\S+)\\s+' : '()'}(\\S.*)$`);
}

function unquoted(text: string): string {
  return /^(["']).*\1$/.test(text) ? text.slice(1, -1) : text;
}

/** Whether the lines seem to have a column for the user: `root` stands there in most of them. */
export function seemsToHaveUsers(text: string): boolean {
  const jobs = readCrontab(text, true).filter((item) => item.kind === 'job');
  // Some of these names are programs too: `mysql -e …`, `backup >/dev/null`.
  const known = jobs.filter(
    ({ user = '', command }) => systemUsers.has(user) && !/^(?:[-<>|&;]|\d>)/.test(command),
  );
  return known.length > 0 && known.length * 2 >= jobs.length;
}

const systemUsers = new Set(['root', 'www-data', 'postgres', 'mysql', 'backup', 'munin']);
