import { expect, it } from 'vitest';
import { unboundTasks } from '../../../src/features/tasks/config/unbound-tasks.ts';
import { importCrontab } from '../../../src/features/tasks/import/import-crontab.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

const read = (task: string) =>
  readConfig(`cluster: shop
resources:
  php: { agent: 'systemd:php' }
  other: { agent: 'systemd:other' }
groups:
  site: { members: [php], replicate: [/var/www] }
tasks:
  cron: { schedule: 1min, ${task} }
`);

it.each([
  ['run: php /var/www/cron.php', true],
  ['run: "tar -C/ -f - --directory=/var/www ."', true],
  ['run: php cron.php, directory: /var/www/shop', true],
  ['run: cron, environment: { ROOT: /var/www }', true],
  ['run: php /var/www/cron.php, service: other', true],
  ['run: php /var/www/cron.php, service: site', false],
  ['run: php /var/www/cron.php, service: php', false],
  ['run: php /var/www2/cron.php /old/var/www', false],
])('warns about %s: %s', (task, isWarned) => {
  const hints = unboundTasks(read(task).config).map(({ hint }) => hint);
  expect(hints).toEqual(isWarned ? ['add `service: site` to the task'] : []);
});

it.each([
  ['service: stie', "there is no resource, group or clone 'stie'"],
  ['service: cron', "there is no resource, group or clone 'cron'"],
  ['service: site, without-quorum: run', 'is not possible with service'],
])('refuses %s', (keys, message) => {
  expect(read(`run: cron, ${keys}`).problems).toMatchObject([
    { message: expect.stringContaining(message) },
  ]);
});

it('proposes the service in an imported crontab', () => {
  const crontab = '* * * * * php /var/www/cron.php\n* * * * * /usr/bin/report\n';
  const notesWith = (config) =>
    importCrontab(crontab, { hasUsers: false, timeZone: 'UTC', config }).notes.map((it) => it.text);
  expect(notesWith(read('run: cron').config)).toEqual([
    expect.stringMatching(/^add `service: site`/),
    expect.stringMatching(/^if it uses .* `service: site`/),
  ]);
  expect(notesWith(undefined)).toEqual([expect.stringContaining('`service: NAME`')]);
});
