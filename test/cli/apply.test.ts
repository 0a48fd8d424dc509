import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { strandedBy } from '../../src/cli/apply/lacks-with.ts';
import { runAtTerminal } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  web: { agent: "systemd:nginx" } # the shop
  db: { agent: "systemd:postgresql", data: shared }
`;

let served: ServedCluster;
let file: string;
beforeEach(async () => {
  served = await ServedCluster.start();
  file = join(served.directory, 'cluster.yaml');
  await apply('cluster: simulated\n', '--yes', '--wait');
});
afterEach(() => served.stop());

const written = (text: string): string => {
  writeFileSync(file, text);
  return file;
};
const apply = (text: string, ...flags: readonly string[]) =>
  served.run('apply', '-f', written(text), ...flags);
const configuration = async (): Promise<string> => (await served.run('config', 'show')).out;
const running = (): readonly string[] =>
  served.status.facts.instances
    .filter(({ role }) => role !== 'stopped')
    .map(({ instance }) => String(instance))
    .toSorted();

describe('a file with the name of another cluster', () => {
  const other = site.replace('simulated', 'database');

  test('becomes the first configuration of a fresh cluster', async () => {
    expect(await apply(other)).toMatchObject({ exitCode: 0, error: '' });
    expect(await configuration()).toBe(other);
  });

  test('is refused with 75 by a cluster that runs something, and changes nothing', async () => {
    await apply(site, '--wait');
    for (const flags of [[], ['--yes'], ['--dry-run']]) {
      const { exitCode, error } = await apply('cluster: database\n', ...flags);
      expect([exitCode, error], flags.join()).toEqual([
        75,
        expect.stringContaining("is for cluster 'database', and this is 'simulated'"),
      ]);
    }
    expect(await configuration()).toBe(site);
    expect(running()).toEqual(['db', 'web']);
  });

  test('renames the cluster where that is asked for', async () => {
    await apply(site);
    expect(await apply(other, '--rename')).toMatchObject({ exitCode: 0 });
    expect(served.status.cluster).toBe('database');
  });
});

test('a running resource that no node could start again is a reason for a question', async () => {
  await apply(site, '--wait');
  const { status } = served;
  const nodes = status.facts.members.map(({ node }) => node);
  const lacking = (id, some) => some.map((node) => ({ node, resources: [id], text: '', fix: '' }));
  const lacks = [
    lacking('web', nodes),
    lacking('db', nodes.slice(1)),
    lacking('new', nodes),
  ].flat();
  expect(strandedBy(lacks, status)).toEqual([
    'web runs now, and no node could start it after this change',
  ]);
});

describe('what a file no longer has', () => {
  const less = site.replace(/ {2}db: .*\n/, '');

  test('is listed, and a script needs --yes to remove it', async () => {
    expect((await apply(site, '--wait')).out).toBe(`applied ${file}: 2 added (web, db)\n`);
    const dry = await apply(less, '--dry-run');
    expect(dry.out).toMatch(/^removes db\nstops db\nwould change: 1 removed \(db\)\n/);
    expect(dry.out).toMatch(/--index=\d+ --yes\n/);
    expect(await apply(less)).toMatchObject({
      exitCode: 107,
      error: expect.stringMatching(/removes db; stops db\n.*add --yes/),
    });
    expect(await configuration()).toBe(site);
    const { out, exitCode } = await apply(less, '--yes', '--wait');
    expect([exitCode, out]).toEqual([0, `removes db\nstops db\napplied ${file}: 1 removed (db)\n`]);
    expect(running()).toEqual(['web']);
  });

  test('is asked about at a terminal, and stays without the right answer', async () => {
    await apply(site, '--wait');
    const typed = (answer: string, ...flags: readonly string[]) =>
      runAtTerminal(served.socket(), answer, 'apply', '-f', written(less), ...flags);
    const refused = await typed('y');
    expect(refused.asked).toContain("removes db; stops db\nType 'simulated' to go on: ");
    expect([refused.exitCode, refused.error]).toEqual([
      107,
      expect.stringContaining('nothing was changed'),
    ]);
    expect(await configuration()).toBe(site);
    expect((await typed('simulated')).exitCode).toBe(0);
    await apply(site);
    expect((await typed('', '--yes')).asked).toBe('');
    expect(await configuration()).toBe(less);
  });

  test('is no reason for a question where nothing stops: a rule, a comment', async () => {
    const rules = 'rules:\n  - prefer: { resource: web, node: alpha }\n';
    await apply(`${site}${rules}`, '--wait');
    const { asked, exitCode, out } = await runAtTerminal(
      served.socket(),
      '',
      'apply',
      '-f',
      written(`${site}# no rules\n`),
    );
    expect([exitCode, asked]).toEqual([0, '']);
    expect(out).toContain('removes rule prefer-web-alpha\n');
  });

  test('--json names what was added, changed, removed and stopped', async () => {
    await apply(site, '--wait');
    const changed = `${less.replace('nginx', 'apache2')}  new: { agent: "systemd:new" }\n`;
    const { out } = await apply(changed, '--yes', '--json');
    expect(JSON.parse(out)).toMatchObject({
      changed: true,
      changes: {
        added: [{ kind: 'resource', name: 'new' }],
        changed: [{ kind: 'resource', name: 'web' }],
        removed: [{ kind: 'resource', name: 'db' }],
      },
      stops: ['db'],
    });
  });
});

describe('what people have set for a while', () => {
  const commands = [
    ['maintenance', 'on', '--reason=Anna: new disks', '--for=2h'],
    ['node', 'standby', 'bravo'],
    ['resource', 'ban', 'web', 'charlie', '--for=2h'],
    ['resource', 'stop', 'db'],
    ['resource', 'unmanage', 'web'],
  ] as const;

  test('is kept by a file that has not changed, whatever the order of the commands', async () => {
    await apply(site, '--wait');
    for (const command of commands) expect((await served.run(...command)).error).toBe('');
    const before = await configuration();
    const { out } = await apply(site);
    expect(out).toMatch(/^unchanged: /);
    expect(out).toContain(
      'unchanged: the cluster is in maintenance (Anna: new disks); to end it: holdfast maintenance off\n',
    );
    expect(out).toContain(
      'unchanged: bravo is on standby; to end it: holdfast node online bravo\n',
    );
    expect(await configuration()).toBe(before);
  });

  test('is kept by a file that changes something else, and its comments come along', async () => {
    await apply(site, '--wait');
    for (const command of commands) await served.run(...command);
    const { out } = await apply(`# new\n${site}  new: { agent: "systemd:new" }\n`);
    expect(out).toContain('1 added (new)');
    const { options, nodes } = served.status;
    expect([options.maintenance, options.maintenanceReason]).toEqual([true, 'Anna: new disks']);
    expect(nodes.bravo?.standby).toBe(true);
    const text = await configuration();
    expect(text).toMatch(/^# new\n/);
    expect(text).toContain('ban-web-charlie');
    expect((await apply(`# new\n${site}  new: { agent: "systemd:new" }\n`)).out).toMatch(
      /^unchanged: /,
    );
  });

  test('ends where the file says so, with --exact, and where an earlier file had set it', async () => {
    await apply(site, '--wait');
    await served.run('node', 'standby', 'bravo');
    await apply(`${site}nodes: { bravo: { standby: false } }\n`);
    expect(served.status.nodes.bravo?.standby).toBe(false);

    await served.run('node', 'standby', 'bravo');
    await apply(site, '--exact');
    expect(await configuration()).toBe(site);

    await apply(`${site}nodes: { bravo: { standby: true } }\n`);
    await served.run('node', 'standby', 'charlie');
    await apply(site);
    expect(served.status.nodes.bravo?.standby ?? false).toBe(false);
    expect(served.status.nodes.charlie?.standby).toBe(true);
  });

  test('includes a soft standby, which `node standby` makes an ordinary one', async () => {
    await apply(site, '--wait');
    await served.run('node', 'set', 'bravo', 'standby=true', 'soft-standby=true');
    await apply(`# new\n${site}`);
    expect(served.status.nodes.bravo).toMatchObject({ standby: true, softStandby: true });
    await served.run('node', 'standby', 'bravo');
    expect(await configuration()).not.toContain('soft-standby');
  });

  test('is kept by the commands that --dry-run names, and by simulate', async () => {
    await apply(site, '--wait');
    await served.run('node', 'standby', 'bravo');
    await served.run('resource', 'stop', 'db', '--wait');
    const more = `${site}  new: { agent: "systemd:new" }\n`;
    const named = async (...flags: readonly string[]): Promise<readonly string[]> => {
      const { out } = await apply(more, '--dry-run', ...flags);
      return [...out.matchAll(/: holdfast (.*)$/gm)].map(([, line]) => line ?? '');
    };
    const [simulate = '', again = ''] = (await named()).slice(-2);
    expect([simulate, again]).toEqual([
      `simulate -f ${file}`,
      expect.stringMatching(/^apply -f \S+ --index=\d+$/),
    ]);
    const kept = await served.run(...simulate.split(' '));
    expect(kept.out).toContain('kept: bravo is on standby\n');
    expect(kept.out).not.toContain('start db');

    const [exactly = '', finish = ''] = (await named('--exact', '--rename')).slice(-2);
    expect(finish).toMatch(/^apply -f \S+ --exact --rename --index=\d+$/);
    expect((await served.run(...exactly.split(' '))).out).toContain('start db');
    expect((await served.run(...finish.split(' '))).exitCode).toBe(0);
    expect(await configuration()).toBe(more);
  });

  test('is not what a resource was created with', async () => {
    await apply(site.replace(/ {2}db: .*\n/, ''), '--wait');
    await served.run('resource', 'create', 'db', 'systemd:postgresql', '--stopped');
    await apply(site);
    expect(await configuration()).toBe(site);
  });

  test('of a resource that the file no longer has goes with it', async () => {
    await apply(site, '--wait');
    await served.run('resource', 'stop', 'db');
    await served.run('resource', 'ban', 'db', 'charlie');
    const less = site.replace(/ {2}db: .*\n/, '');
    expect((await apply(less, '--yes')).error).toBe('');
    expect(await configuration()).toBe(less);
  });
});
