import { describe, expect, test } from 'vitest';
import {
  type CrontabOptions,
  importCrontab,
} from '../../../../src/features/tasks/import/import-crontab.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';

const berlin = { hasUsers: undefined, timeZone: 'Europe/Berlin' };

function tasksOf(text: string, options: CrontabOptions = berlin) {
  const imported = importCrontab(text, options);
  const read = readConfig(`cluster: demo\n${imported.text}`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  const tasks = (read.config.tasks ?? []).map((task) => ({ user: undefined, ...task }));
  return { ...imported, tasks };
}

describe('a crontab', () => {
  test('becomes tasks with their names, comments and the time zone of its host', () => {
    const { text, tasks } = tasksOf(`# m h  dom mon dow   command
MAILTO=ann@example.org
PATH=/opt/bin:/usr/bin

# Nightly dump of the shop
30 2 * * *  /usr/local/sbin/backup-shop.sh --full >/dev/null 2>&1
@hourly     cd /srv/app && ./sync
`);
    expect(tasks).toMatchObject([
      {
        id: 'backup-shop',
        run: '/usr/local/sbin/backup-shop.sh --full >/dev/null 2>&1',
        schedule: '30 2 * * *',
        environment: { PATH: '/opt/bin:/usr/bin' },
      },
      { schedule: '@hourly', run: 'cd /srv/app && ./sync' },
    ]);
    expect(text).toContain('# Nightly dump of the shop\n');
    expect(text).toContain('time-zone: Europe/Berlin');
    expect(text).toContain('# left out: MAILTO');
  });

  test('of the system has a user for each job, which the lines show', () => {
    const text = `17 *\t* * *\troot    cd / && run-parts --report /srv/hourly
5 4 * * sun www-data /usr/bin/php /srv/cron.php
`;
    expect(tasksOf(text).tasks).toMatchObject([
      { run: 'cd / && run-parts --report /srv/hourly', user: undefined },
      { id: 'php', run: '/usr/bin/php /srv/cron.php', user: 'www-data' },
    ]);
  });

  test('keeps the input behind a percent sign', () => {
    const { tasks } = tasksOf('0 8 * * 1 mail -s "it\'s \\%1" ann%Hello,%it is Monday\n');
    expect(tasks[0]?.run).toBe(
      `printf '%s\\n' 'Hello,' 'it is Monday' | { mail -s "it's %1" ann; }`,
    );
  });

  test('has no counterpart for some lines, which are named', () => {
    const { notes, tasks } = tasksOf(`@reboot /usr/bin/warm-up
5/10 * * * * /usr/bin/poll
61 * * * * /usr/bin/never
what is this
`);
    expect(tasks).toMatchObject([{ id: 'poll', schedule: '5-59/10 * * * *' }]);
    const texts = notes.map(({ kind, line, text }) => `${line} ${kind}: ${text}`);
    expect(texts).toEqual([
      expect.stringContaining('1 left-out: @reboot'),
      expect.stringContaining('2 adapted: the schedule was 5/10'),
      expect.stringContaining("'61' is not a minute"),
      expect.stringContaining('4 left-out'),
    ]);
  });

  test.each([
    ['backup.sh >/dev/null 2>&1 &', 'backup.sh >/dev/null 2>&1', 'the final `&` was removed'],
    ['backup.sh & # at night', 'backup.sh', 'the final `&` was removed'],
    ['renew &>/dev/null', 'renew >/dev/null 2>&1', '`&>FILE` became'],
    ['a&>> "/my log" && b &> x &', 'a >> "/my log" 2>&1 && b > x 2>&1', '`&>FILE` became'],
    ['a & b &', expect.stringMatching(/^a & b\n.*wait/), 'it waits for the commands'],
    ['(backup.sh &)', '(backup.sh &)', 'run the job in the foreground'],
    ['screen -dmS x backup.sh', 'screen -dmS x backup.sh', 'run the job in the foreground'],
    ['cat &%text', "printf '%s\\n' 'text' | { cat; }", 'the final `&` was removed'],
  ])('does the work of %s in the foreground, and says so', (command, run, note) => {
    const { tasks, text } = tasksOf(`0 4 * * * ${command}\n`);
    expect(tasks).toMatchObject([{ run }]);
    expect(text).toContain(note);
  });

  test.each([
    ['/bin/bash', '[[ -d /srv ]] &>/dev/null', '[[ -d /srv ]] &>/dev/null'],
    ['/bin/tcsh', 'backup >& /dev/null', "/bin/tcsh -c 'backup >& /dev/null'"],
  ])('with SHELL=%s has its lines run by that shell', (SHELL, command, run) => {
    const { tasks } = tasksOf(`SHELL=${SHELL}\n0 4 * * * ${command}\n`);
    expect(tasks).toMatchObject([{ run, environment: { SHELL } }]);
  });

  test.each([
    [String.raw`echo a\\b \n \%`, String.raw`echo a\b \n %`],
    ['cat%x%', String.raw`printf '%s\n' 'x' | { cat; }`],
    ['cat # note%x', String.raw`printf '%s\n' 'x' | { cat; }`],
  ])('has the backslashes and comments of cron: %s', (command, run) => {
    expect(tasksOf(`0 4 * * * ${command}\n`).tasks).toMatchObject([{ run }]);
  });

  test.each(['TZ', 'CRON_TZ'])(
    'gives %s to the command, and keeps the time of its host',
    (name) => {
      const { tasks, text } = tasksOf(`${name}=Asia/Tokyo\n7 12 * * * report\n`);
      expect(tasks).toMatchObject([
        { timeZone: 'Europe/Berlin', environment: { [name]: 'Asia/Tokyo' } },
      ]);
      expect(text).toContain('# the schedule is in Europe/Berlin');
    },
  );

  test('of a user runs as that user, in the home directory', () => {
    const { tasks } = tasksOf('0 3 */100,1-7 * 1 ./report.sh\n', { ...berlin, owner: 'ann' });
    expect(tasks).toMatchObject([{ user: 'ann', directory: '~', schedule: '0 3 */100,1-7 * 1' }]);
  });

  test('of Debian leaves the jobs of each host where they are', () => {
    const { tasks, notes } = tasksOf(`17 * * * * root cd / && run-parts --report /etc/cron.hourly
25 6 * * * root test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }
0 4 * * * root backup
`);
    expect(tasks).toMatchObject([{ id: 'backup' }]);
    expect(notes).toMatchObject([
      { kind: 'left-out', line: 1, text: expect.stringContaining('cron.hourly: each host needs') },
      { kind: 'left-out', line: 2, text: expect.stringContaining('cron.daily: each host needs') },
    ]);
  });

  test('gives equal programs different names', () => {
    const { tasks } = tasksOf('0 1 * * * /bin/a x\n0 2 * * * /bin/a y\n');
    expect(tasks.map(({ id }) => id)).toEqual(['a', 'a-2']);
  });
});

test.each([
  ['cd /srv/shop && ./manage clean', 'manage'],
  ['(cd /srv/shop; ./manage mail) >/dev/null 2>&1', 'manage'],
  ['env QUIET=1 /opt/report', 'report'],
  ['QUIET=1 /usr/bin/env LANG=C $HOME/bin/report.sh', 'report'],
  ['. /etc/profile; sleep 30; nice -n 10 /opt/report', 'report'],
  ['test -d /run/shop && timeout 10m /opt/report', 'report'],
  ['/usr/bin/flock -n /run/shop.lock sudo -u www-data /opt/report', 'report'],
  ['bash -c "cd /srv/shop && ./manage clean"', 'manage'],
  ['cd /srv/shop', 'task'],
])('the task for %j is named after its program', (command, name) => {
  expect(tasksOf(`0 2 * * * ${command}`, { ...berlin, hasUsers: false }).tasks).toMatchObject([
    { id: name },
  ]);
});
