import { expect, test } from 'vitest';
import { upgradeFindings } from '../../../src/cli/doctor/upgrade-findings.ts';
import { nextDue } from '../../../src/features/tasks/calendar/due-times.ts';
import { withFormerDays } from '../../../src/features/tasks/cli/upgrade-changes.ts';
import { calm, configOf, siteText } from '../support/status-fixture.ts';

const DAY_MS = 86_400_000;

const config = configOf(`cluster: shop
resources:
  web: { agent: "systemd:nginx", monitor: { on-fail: fence }, start: { on-fail: fence } }
  disk: { agent: "systemd:disk", stop: { on-fail: fence } }
  db: { agent: "ocf:heartbeat:Dummy", monitor: [{ every: 5s }, { every: 1min, depth: 10, on-fail: block }] }
services:
  mail: { at: [192.0.2.31:25] }
  ldap: { at: [192.0.2.31:389], open: false }
  site: { of: web, port: 80 }
tasks:
  odd: { run: /bin/true, schedule: "0 3 */2 * 1" }
  daily: { run: /bin/true, schedule: "0 3 */2 * *" }
  report: { run: /bin/true, user: postgres, environment: { SHELL: /bin/bash } }
`);

async function texts(level: number, from?: number, agoMs = DAY_MS): Promise<readonly string[]> {
  const { facts, wallMs } = calm();
  const upgrade = from === undefined ? {} : { upgrade: { from, atMs: wallMs - agoMs } };
  const findings = await upgradeFindings(config, {
    facts: { ...facts, level, members: facts.members.map((it) => ({ ...it, level: 13 })) },
    wallMs,
    ...upgrade,
  });
  return findings.map(({ text }) => text);
}

test('doctor names the settings that mean something else than in 0.1.0', async () => {
  expect(await texts(13, 10)).toEqual([
    'web has "on-fail: fence" for monitor and start: a failure gets its node fenced, also if its process dies, as soon as there is a fence device. Before, only the resource restarted',
    'each monitor of db, and its probe, follows its own "on-fail". Before, "restart" of the first monitor applied to all',
    'task odd is due on fewer days: with "0 3 */2 * 1" day and weekday must both match. Before, one was enough; "0 3 1-31/2 * 1" gives those days',
    'task report runs in /bin/bash instead of /bin/sh and has the HOME of postgres instead of that of root',
    'programs can register instances of mail only with "open: true", unless some had done so before',
  ]);
});

test('it names only what this cluster has known otherwise, for 30 days', async () => {
  expect(await texts(13, 11)).toHaveLength(2);
  expect(await texts(13, 12)).toEqual([]);
  expect(await texts(13)).toEqual([]);
  expect(await texts(13, 10, 31 * DAY_MS)).toEqual([]);
});

test('it finds a later upgrade in the events, also of a cluster that was created after level 13', async () => {
  const farm = configOf(
    'cluster: shop\nfarms: { shop: { on: [alpha], listen: ["192.0.2.10/24:80"], to: ["192.0.2.21:80"] } }',
  );
  const { facts, wallMs } = calm();
  const after = async (agoMs: number, from?: number) => {
    const what = { kind: 'level-raised', level: 23, from, by: 'root' } as const;
    const status = { facts: { ...facts, level: 23, members: [] }, wallMs };
    const findings = await upgradeFindings(farm, status, [{ atMs: wallMs - agoMs, what }]);
    return findings.map(({ text }) => text);
  };
  expect(await after(DAY_MS, 22)).toEqual([
    expect.stringMatching(/ports of a farm.*concern shop$/),
  ]);
  expect(await after(31 * DAY_MS, 22)).toEqual([]);
  expect(await after(DAY_MS)).toEqual([]);
});

test('it leaves out what was added after the upgrade', async () => {
  const farms = (...names: readonly string[]): string => `cluster: shop
resources: { ${names.map((it) => `${it}-web: { agent: "systemd:${it}", start: { on-fail: fence } }`)} }
farms: { ${names.map((it, at) => `${it}: { on: [alpha], listen: ["192.0.2.1${at}/24:80"], to: ["192.0.2.21:80"] }`)} }`;
  const { facts, wallMs } = calm();
  const revisions = [farms('gone'), farms('old', 'gone'), farms('old', 'new')].map((text, at) => ({
    version: at + 1,
    atMs: wallMs - (5 - 2 * at) * DAY_MS,
    by: 'root',
    what: 'applied cluster.yaml',
    text,
  }));
  const named = async (hasText: boolean, level = 23): Promise<string> => {
    const what = { kind: 'level-raised', level, from: 10, by: 'root' } as const;
    const members = facts.members.map((it) => ({ ...it, level: 23 }));
    const history = {
      revisions: async () => revisions.map((it) => ({ ...it, hasText })),
      revision: async (version: number) => {
        const revision = revisions[version - 1] ?? expect.fail('no such revision');
        return { kind: 'revision', revision, text: revision.text } as const;
      },
    };
    const findings = await upgradeFindings(
      configOf(farms('old', 'new')),
      { facts: { ...facts, level, members }, wallMs },
      [{ atMs: wallMs - 2 * DAY_MS, what }],
      history,
    );
    return findings.map(({ text }) => text).join('\n');
  };
  expect(await named(true)).toMatch(/ports of a farm.*concern old$/m);
  expect(await named(true)).toContain('old-web has "on-fail: fence"');
  expect(await named(true)).not.toMatch(/new-web|gone|and new/);
  expect(await named(false)).toMatch(/ports of a farm.*concern old and new$/m);
  expect(await named(true, 22)).toMatch(/ports of a farm.*concern old and new$/m);
});

test('it names them before they change, while the level is kept', async () => {
  const announced = (await texts(10)).filter((text) =>
    text.startsWith('once the upgrade is finished, '),
  );
  expect(announced).toHaveLength(4);
  expect(await texts(10)).toHaveLength(5);
});

async function fromLevel12(text: string, level: number): Promise<readonly string[]> {
  const { facts, wallMs } = calm();
  const members = facts.members.map((it) => ({ ...it, level: 16 }));
  const upgrade = level === 12 ? {} : { upgrade: { from: 12, atMs: wallMs } };
  const status = { facts: { ...facts, level, members }, wallMs, ...upgrade };
  const findings = await upgradeFindings(configOf(text), status);
  return findings.map(({ text, fix }) => `${text} -> ${fix}`);
}

test.each([12, 16])('at level %i it names the rows that concern the cluster', async (level) => {
  const found = await fromLevel12(siteText, level);
  expect(found).toContain(
    'After "--finish", the copies of a clone or warm standby restart one after the other, at least 6 s each. ' +
      'The time limit of "--wait" counts for each copy, and a stopped update ends it with exit code 113. This may concern proxy' +
      ' -> "update: all", or "resource restart --together"',
  );
  expect(found.join()).toMatch(/Nodes watch the ports .* This may concern ip /);
  // The cluster has neither, and the nodes do not know level 18 yet.
  expect(found.join()).not.toMatch(/container|watchdog|own time limits/);
  expect((await fromLevel12('cluster: empty', level)).join()).not.toMatch(/clone|ports/);
});

test('a schedule is named exactly if its days have changed, and the proposed one has the former days', () => {
  const dues = (schedule: string, level: number): readonly number[] => {
    const times = [Date.UTC(2027, 0)];
    while (times.length < 60) times.push(nextDue(schedule, 'UTC', times.at(-1) ?? 0, level) ?? 0);
    return times;
  };
  for (const day of ['*', '*/1', '*/2', '*/10,15', '*,3', '5,*/7', '1-31', '13']) {
    for (const weekday of ['*', '*/1', '*/2', '*/3,1', 'mon', '0-6', '1-5']) {
      const schedule = `0 3 ${day} * ${weekday}`;
      const former = withFormerDays(schedule);
      expect(dues(former ?? schedule, 13), schedule).toEqual(dues(schedule, 10));
      if (former !== undefined)
        expect(dues(schedule, 13), schedule).not.toEqual(dues(schedule, 10));
    }
  }
});

test('a row about tickets names them', async () => {
  const sites = 'sites:\n  a: { at: [192.0.2.1] }\n  b: { at: [192.0.2.2] }\n';
  const found = await fromLevel12(`cluster: a\n${sites}tickets:\n  shop: {}\n`, 12);
  expect(found.join()).toMatch(/Tickets: .* This may concern shop /);
});

test('the note about patience names a service only until its start is measured', async () => {
  const { facts, wallMs } = calm();
  const notes = async (costs) => {
    const status = { facts: { ...facts, level: 28, costs }, wallMs };
    const found = await upgradeFindings(configOf(siteText), {
      ...status,
      upgrade: { from: 27, atMs: wallMs },
    });
    return found.map(({ text }) => text).filter((text) => text.includes('patience'));
  };
  expect((await notes([])).join()).toMatch(/This may concern .*web/);
  expect((await notes([{ resource: 'web', start: [100] }])).join()).not.toMatch(/concern .*web/);
});
