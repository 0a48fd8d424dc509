import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { resourceViews, stateText } from '../../src/api/view/resource-view.ts';
import { upgradeObstacle } from '../../src/cli/upgrade/upgrade-plan.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import { explain } from '../../src/explain/explain.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import { StepLog } from '../../src/forecast/steps.ts';
import { configRemarks } from '../../src/model/config-file/checks/config-remarks.ts';
import type { Happening } from '../../src/model/event.ts';
import { happeningText } from '../../src/model/event-text.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import { firstStarts } from '../../src/model/resources/first-start.ts';
import { calm, failure, running } from '../cli/support/status-fixture.ts';
import { exampleFile } from '../e2e/services/example.ts';
import { configOf, freshState, untilRest, wallMs } from '../forecast/sample.ts';

const example = exampleFile('postgresql-ocf', 'cluster.yaml').replace(/^ {4}fit: .*\n/m, '');
const alpha = nodeId('alpha');
/** When `untilRest` does its work. */
const startedMs = wallMs - 3_500_000;
const never = -1_000_000;

/** The example at rest, after the agents have set these promotion scores on alpha, bravo and charlie. */
function database(scores: readonly number[], text: string = example): ClusterState {
  const state = freshState(text, ['alpha', 'bravo', 'charlie']);
  setScores(state, scores);
  return untilRest(state);
}

function setScores(state: ClusterState, scores: readonly number[]): void {
  for (const [index, { node, incarnation }] of state.members().entries()) {
    const score = { name: 'promotion-postgres', value: String(scores[index]), by: 'agent' };
    new DryRun(state, startedMs).apply({ kind: 'attribute', node, incarnation, ...score });
  }
}

function lose(state: ClusterState, end: 'lost' | 'down'): void {
  const incarnation = state.member(alpha)?.incarnation ?? 0;
  const dryRun = new DryRun(state, wallMs - 59_000);
  dryRun.apply({ kind: 'lost', node: alpha, incarnation });
  if (end === 'down') dryRun.apply({ kind: 'down', node: alpha, incarnation, proof: 'lease' });
}

function reportFrom(state: ClusterState, atMs: number = wallMs): StatusReport {
  const snapshot = new DryRun(state, atMs).input();
  const { assignments, actions, bans } = schedule(snapshot);
  const { options, nodes, resources } = snapshot.config;
  const facts = state.facts();
  const first = firstStarts(resources, facts, () => state.eventsAfter(0, 1000), atMs);
  const plan = { assignments, actions, bans, firstStarts: first };
  return calm({ options, nodes, resources, facts, wallMs: atMs, ...plan });
}

function problemLines(report: StatusReport): readonly string[] {
  return problemsOf(report)
    .filter(({ severity }) => severity !== 'note')
    .map(({ severity, text, next }) => `${severity}: ${text} → ${next}`);
}

function states(report: StatusReport): Readonly<Record<string, string>> {
  return Object.fromEntries(resourceViews(report).map((view) => [view.name, stateText(view)]));
}

describe('a service without a primary', () => {
  test('names a copy that a person has promoted, and what the end of maintenance does to it', () => {
    const state = database([100, 10, never]);
    lose(state, 'down');
    const report = reportFrom(state);
    const failed = { action: 'monitor', exitCode: 8, reason: 'it is promoted, and should not be' };
    const instances = report.facts.instances.map((it) =>
      it.instance === 'postgres:1' ? { ...it, failed } : it,
    );
    const options = { ...report.options, maintenance: true };
    expect(
      problemLines({ ...report, options, actions: [], facts: { ...report.facts, instances } })[0],
    ).toMatch(
      /promoted on bravo, but not by the cluster.* restarts .* → holdfast maintenance off --dry-run$/,
    );
  });

  test('is reported first, then what waits for it', () => {
    const state = database([100, never, never]);
    expect(problemLines(reportFrom(state))).toEqual([]);
    lose(state, 'down');
    const report = reportFrom(untilRest(state));
    expect(problemLines(report)).toEqual([
      'critical: database has no primary: the agent does not allow postgres to be promoted on bravo and charlie (promotion score -INFINITY) → holdfast logs --resource=postgres',
      expect.stringMatching(/^critical: alpha /),
      'critical: no copy of database is promoted, so primary-address does not run → holdfast why database',
    ]);
    expect(states(report)).toMatchObject({ database: 'no primary', postgres: 'no primary' });
    expect(resourceViews(report).find(({ name }) => name === 'primary-address')).toMatchObject({
      state: 'stopped',
      nodes: [],
      sinceMs: wallMs - 59_000,
    });
  });

  test('is reported from the loss of its node on, but only by a node that has news', () => {
    const state = database([1000, 100, never]);
    lose(state, 'lost');
    const report = reportFrom(state);
    expect(problemLines(report)[0]).toMatch(/^critical: database has no primary: /);
    // The other nodes may have promoted one since.
    const outdated = { ...report, raft: { ...report.raft, outdated: true as const } };
    expect(problemLines(outdated).join()).not.toContain('no primary');
  });

  test('is reported at each step of a planned switchover, in which the address leaves after the demotion', () => {
    const state = database([1000, 100, never]);
    const dryRun = new DryRun(state, wallMs);
    const after = state.eventsAfter(0, 1000).length;
    const incarnation = state.member(alpha)?.incarnation ?? 0;
    dryRun.apply({ kind: 'leaving', node: alpha, incarnation, on: true });
    const seen = new Set<string>();
    for (let round = 1; dryRun.hasNews(schedule(dryRun.input())); round += 1) {
      dryRun.doRound(schedule(dryRun.input()), round, new StepLog());
      const report = reportFrom(state);
      const hasPrimary = report.facts.instances.some(({ role }) => role === 'promoted');
      expect(states(report).database === 'no primary').toBe(!hasPrimary);
      if (hasPrimary) continue;
      seen.add(problemLines(report)[0] ?? '');
      const why = explain({ ...report, quorate: true }, resourceId('database'));
      expect(why?.statement).not.toContain('is promoted on');
    }
    expect([...seen]).toEqual([
      'critical: database has no primary: the copy on bravo will be promoted next → holdfast why database',
    ]);
    const steps = state
      .eventsAfter(after, 1000)
      .flatMap(({ what }) =>
        what.kind === 'ordered' || what.kind === 'done'
          ? [`${what.kind} ${what.action} ${what.instance}`]
          : [],
      );
    const demoted = steps.findIndex((step) => step.startsWith('done demote'));
    expect(demoted).toBeGreaterThan(0);
    expect(steps.indexOf('ordered stop primary-address')).toBeGreaterThan(demoted);
    expect(steps.at(-1)).toBe('done start primary-address');
  });

  test('is reported if rules allow no node, but not if it is set to run unpromoted or to stop', () => {
    const first = (text: string): string | undefined =>
      problemsOf(reportFrom(database([100, 100, 100], text))).find(
        ({ code }) => code === 'not-promoted',
      )?.severity;
    const rule = '  - never: { resource: promoted database, when: undefined rack }\n';
    expect(first(example + rule)).toBe('critical');
    for (const wish of ['promoted: false', 'stopped: true']) {
      expect(first(example.replace('notify: true', `notify: true\n    ${wish}`))).toBeUndefined();
    }
  });

  test('is only a warning in the first minutes of a new database', () => {
    const state = database([never, never, never]);
    expect(problemLines(reportFrom(state, startedMs + 30_000))).toEqual([
      expect.stringMatching(
        /^warning: database has no primary yet, because it has just been started/,
      ),
    ]);
    expect(problemLines(reportFrom(state, startedMs + 200_000))[0]).toMatch(/^critical: database/);

    // The same picture after it had a primary.
    for (const score of [100, never]) {
      setScores(state, [score, never, never]);
      untilRest(state);
    }
    expect(problemLines(reportFrom(state, startedMs + 30_000))[0]).toMatch(/^critical: database/);
  });

  test('is critical if a leader with a wrong clock has dated the start far ahead', () => {
    const state = database([never, never, never]);
    expect(problemLines(reportFrom(state, startedMs - 200_000))[0]).toMatch(/^critical: database/);
  });

  test('is no critical problem at any step of the first start', () => {
    const state = freshState(example, ['alpha', 'bravo', 'charlie']);
    const dryRun = new DryRun(state, startedMs);
    for (let round = 1; round <= 3; round += 1) {
      expect(problemLines(reportFrom(state, startedMs)).join()).not.toContain('critical');
      dryRun.doRound(schedule(dryRun.input()), round, new StepLog());
    }
    expect(states(reportFrom(state, startedMs)).database).toBe('no primary');
  });

  test('is no new database after a boot, if the history is incomplete', () => {
    const state = database([never, never, never]);
    const found = (atMs: number): readonly string[] =>
      firstStarts(
        state.config?.resources ?? [],
        state.facts(),
        () => state.eventsAfter(1, 1000),
        atMs,
      );
    expect([found(startedMs), found(startedMs + 100_000)]).toEqual([[], ['database']]);
  });
});

/** The status after alpha has returned, and the starts of its copy have failed. */
function afterFailedStarts(count: number, exitCode: number, reason: string): StatusReport {
  const state = database([never, 1000, 100]);
  const instance = instanceId('postgres:0');
  expect(state.facts().instances).toContainEqual(
    expect.objectContaining({ instance, node: alpha }),
  );
  lose(state, 'down');
  const dryRun = new DryRun(state, wallMs);
  const previous = state.member(alpha)?.incarnation ?? 0;
  const joining = { addresses: [], selfStopMs: 500, version: '0.1.0' };
  dryRun.apply({ kind: 'join', node: alpha, previous, ...joining });
  dryRun.doRound(schedule(dryRun.input()), 1, new StepLog());
  const failure = {
    instance,
    node: alpha,
    action: 'start',
    exitCode,
    reason,
    atMs: wallMs,
  } as const;
  const snapshot = dryRun.input();
  const facts = { ...snapshot.status, failures: Array.from({ length: count }, () => failure) };
  const { assignments, actions, bans } = schedule({ ...snapshot, status: facts });
  return { ...reportFrom(state), facts, assignments, actions, bans };
}

test('a node that cannot run its copy is one warning, and no obstacle to an upgrade or its removal', () => {
  const report = afterFailedStarts(1, 5, 'no pg_ctl');
  expect(problemLines(report)).toEqual([
    expect.stringMatching(/^warning: postgres cannot run on alpha/),
  ]);
  expect(upgradeObstacle(report, problemsOf(report), alpha)).toBeUndefined();
});

describe('the agent pgsql', () => {
  const text =
    'My data may be inconsistent. You have to remove /srv/PGSQL.lock file to force start.';

  test.each([2, 4])(
    'is not quoted with its advice to remove the lock, after %i failed starts',
    (count) => {
      const report = afterFailedStarts(count, 1, text);
      const why = explain({ ...report, quorate: true }, resourceId('postgres'));
      const place = { instance: instanceId('postgres:0'), node: alpha };
      const event: Happening = { kind: 'failed', ...place, action: 'start', exitCode: 1, text };
      const remedy = 'on alpha: holdfast resource reinit postgres';
      expect([why?.command, problemsOf(report)[0]?.next]).toEqual([remedy, remedy]);
      expect(problemLines(report)).toHaveLength(1);
      for (const shown of [problemLines(report).join(), why?.statement, happeningText(event)]) {
        expect(shown).toContain('Do not remove PGSQL.lock');
        expect(shown).not.toContain('You have to remove');
      }
    },
  );

  test('gets a warning about an order that takes the address away before the demotion', () => {
    const remarks = (file: string): readonly string[] =>
      configRemarks(file, configOf(file)).map(({ message }) => message);
    const early = example.replace(/, symmetrical: false }\n[\s\S]*/, ' }\n');
    expect(remarks(example)).toEqual([]);
    expect(remarks(early)).toEqual([
      expect.stringMatching(/^primary-address stops before database is demoted/),
    ]);
  });
});

test.each([
  ['started', 'on alpha: systemctl start haproxy.service'],
  ['promoted', 'holdfast maintenance off'],
])('a copy that is stopped in maintenance beside a %s one gets the advice "%s"', (role, next) => {
  const { options, facts } = calm();
  const failed = failure('haproxy:0', 'alpha', { exitCode: 7 });
  const instances = [
    { ...running('haproxy:0', 'alpha', 1000), assignment: undefined, outside: { run: 1 }, failed },
    { ...running('haproxy:1', 'bravo', 1000), assignment: undefined, outside: { run: 2 }, role },
  ];
  const status = calm({
    options: { ...options, maintenance: true },
    facts: { ...facts, instances },
  });
  expect(problemsOf(status).find(({ about }) => about === 'haproxy:0')).toMatchObject({ next });
});
