import { describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { CRON_LEVEL, TASK_PARTS_LEVEL } from '../../../src/model/levels.ts';

const text = `cluster: shop
resources:
  db: { agent: process, with: { command: sleep 1 } }
tasks:
  backup:
    run: /usr/local/sbin/backup
    schedule: "30 2 * * *"
    time-zone: Europe/Berlin
    retries: 3
    timeout: 4h
    environment: { LEVEL: "08" }
rules:
  - prefer: { resource: db, node: alpha }
  - together: { dependent: backup, with: db }
`;

function valid(source: string): ClusterConfig {
  const read = readConfig(source);
  if (read.kind === 'valid') return read.config;
  throw new Error(JSON.stringify(read.problems));
}

/** The problems of a task with these settings, and of rules about it. */
function problems(settings: string, rules = ''): string {
  const read = readConfig(`cluster: shop
resources: { db: { agent: process, with: { command: sleep 1 } } }
tasks: { job: { ${settings} } }
${rules === '' ? '' : `rules: [ ${rules} ]`}
`);
  if (read.kind === 'valid') return '';
  return read.problems.map(({ path, message }) => `${path}: ${message}`).join('; ');
}

describe('tasks in the configuration', () => {
  test('are read with their defaults, and written again as they were', () => {
    const config = valid(text);
    expect(config.tasks).toMatchObject([
      { id: 'backup', missed: 'once', overlap: 'skip', timeoutMs: 14_400_000 },
    ]);
    expect(config.tasks?.[0]?.environment).toEqual({ LEVEL: '08' });
    expect(valid(writeConfig(config))).toEqual(config);
  });

  test('count the capacity of nodes as soon as one uses some, and name those that fit on none', () => {
    const withUses = (uses: string): string =>
      `cluster: shop
nodes: { alpha: { capacity: { cpu: 8, memory: 100 } }, bravo: { capacity: { cpu: 2, memory: 500 } } }
tasks: { job: { run: x, uses: ${uses} } }
`;
    const config = valid(withUses('{ cpu: 8 }'));
    expect(config.options.placement).toBe('utilization');
    expect(config.tasks?.[0]?.uses).toEqual({ cpu: 8 });
    expect(valid(writeConfig(config))).toEqual(config);
    expect(writeConfig(config)).not.toContain('placement');
    const remark = (uses: string): string | undefined =>
      configRemarks(withUses(uses), valid(withUses(uses)))[0]?.message;
    expect(remark('{ cpu: 8 }')).toBeUndefined();
    expect(remark('{ cpu: 9 }')).toBe(
      'the task fits on no node: it uses 9 cpu, and the largest node has 8',
    );
    expect(remark('{ disk: 1 }')).toMatch('no node has a capacity for disk');
    expect(remark('{ cpu: 4, memory: 200 }')).toMatch('none has enough of cpu and memory together');
  });

  test('have rules of their own, which the rules of resources do not contain', () => {
    const { rules, taskRules } = valid(text);
    expect(rules).toMatchObject([{ resource: 'db' }]);
    expect(taskRules).toMatchObject([{ dependent: 'backup', primary: 'db' }]);
  });

  test.each([
    ['schedule: 15min', '', "tasks.job: needs the key 'run'"],
    ['run: x, schedule: "61 * * * *"', '', "tasks.job.schedule: '61' is not a minute"],
    ['run: x, uses: { cpu: 0.5 }', '', 'tasks.job.uses.cpu: '],
    ['run: x, schedule: 1h, time-zone: UTC', '', 'has no effect on an interval'],
    ['run: x, directory: tmp', '', 'tasks.job.directory: must be an absolute path'],
    ['run: x, retires: 3', '', "unknown key 'retires'"],
    ['run: x, instances: 10001', '', 'tasks.job.instances'],
    ['run: x, per-node: 2', '', 'has no effect without instances'],
    ['run: "systemd:x.timer"', '', 'tasks.job.run: must be a service'],
    ['run: "systemd:x y"', '', 'tasks.job.run: cannot be a systemd unit'],
    ['run: "systemd:x", user: app', '', 'tasks.job.user: has no effect on a systemd unit'],
    ['run: "systemd:x", instances: 2', '', 'tasks.job.instances: is not possible for a systemd'],
    ['run: x', '{ order: { first: db, then: job } }', 'job is a task'],
    ['run: x', '{ together: { dependent: db, with: job } }', 'job is a task'],
  ])('%s %s is refused', (settings, rules, message) => {
    expect(problems(settings, rules)).toContain(message);
  });

  test('cannot have the name of a resource, or be in a tag', () => {
    expect(readConfig(text.replace('  backup:\n', '  db:\n')).kind).toBe('invalid');
    expect(readConfig(`${text}tags: { all: [backup] }\n`).kind).toBe('invalid');
  });

  test.each([
    ['backup &', 'the final `&` has no use'],
    ['backup &>/dev/null', '/bin/sh takes `&>` as `&` and `>`'],
    ['dump a & dump b', 'are killed when the line ends'],
    ['cd / && run-parts --report /etc/cron.daily', 'each host needs these jobs'],
    ['dump a & dump b; wait', undefined],
    ['a && b >&2 2>&1 <&3 # this & that', undefined],
    [`curl 'x?a&b' "y&" z\\& $((1 & 2))`, undefined],
  ])('with the line %s get the warning: %s', (run, message) => {
    const file = `cluster: demo\ntasks:\n  job: { run: ${JSON.stringify(run)} }\n`;
    const remarks = configRemarks(file, valid(file)).map((remark) => remark.message);
    expect(remarks).toEqual(message === undefined ? [] : [expect.stringContaining(message)]);
  });

  test.each([
    ['schedule', '"0 3 */100,1-7 * 1"'],
    ['directory', '"~"'],
  ])('with %s: %s wait until older nodes have left', (key, value) => {
    const file = `cluster: demo\ntasks:\n  job: { run: x, ${key}: ${value} }\n`;
    const problems = [{ path: `tasks.job.${key}` }];
    expect(readForCluster(file, { level: CRON_LEVEL - 1 })).toMatchObject({ problems });
    expect(readForCluster(file, { level: CRON_LEVEL }).kind).toBe('valid');
  });

  test('need the feature level that knows them', () => {
    const read = readForCluster(text, { level: 6 });
    expect(read).toMatchObject({ kind: 'invalid', problems: [{ path: 'tasks' }] });
    expect(readForCluster(text, { level: 7 }).kind).toBe('valid');
    const many = text.replace('    retries: 3\n', '    instances: 200\n');
    const path = 'tasks.backup.instances';
    expect(readForCluster(many, { level: 7 })).toMatchObject({ problems: [{ path }] });
    expect(readForCluster(many, { level: TASK_PARTS_LEVEL }).kind).toBe('valid');
  });
});
