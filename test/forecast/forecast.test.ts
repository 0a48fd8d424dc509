import { describe, expect, test } from 'vitest';
import { forecastLines } from '../../src/cli/screen/forecast-text.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import { type Forecast, forecast } from '../../src/forecast/forecast.ts';
import { forecastGraph } from '../../src/forecast/graph.ts';
import type { Question } from '../../src/forecast/question.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import {
  configOf,
  freshState,
  nothing,
  runningState,
  savedFrom,
  savedSite,
  siteText,
  untilRest,
  wallMs,
} from './sample.ts';

const names = ['alpha', 'bravo', 'charlie'];
const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');

function ask(question: Partial<Question>, saved = savedSite()): Forecast {
  return forecast(saved, { ...nothing, ...question });
}

function changesOf(found: Forecast): readonly string[] {
  return found.changes.map(({ change, instance, from, to }) => {
    const places = [from, to].map((list) => list.map(({ node }) => node).join('+') || '-');
    return `${change} ${instance} ${places.join('>')}`;
  });
}

function stepsOf(found: Forecast): readonly string[] {
  return found.steps
    .filter(({ action }) => action !== 'probe')
    .map(({ action, instance, node }) => `${action} ${instance ?? node} ${node}`);
}

describe('a forecast', () => {
  test('of a cluster at rest says that nothing would be done', () => {
    const found = ask({});
    expect(found.changes).toEqual([]);
    expect(found.steps).toEqual([]);
    expect(found.end).toEqual({ kind: 'rest', rounds: 0 });
    expect(forecastLines(found, plainPaint)[0]).toBe('nothing would move, start or stop');
  });

  test('of a fresh cluster looks everywhere first, then starts each resource once', () => {
    const found = ask({}, savedFrom(freshState(siteText, names)));
    expect(changesOf(found)).toHaveLength(6);
    expect(found.changes.every(({ change }) => change === 'start')).toBe(true);
    const firstStart = found.steps.findIndex(({ action }) => action === 'start');
    const looks = found.steps.filter(({ action }) => action === 'probe');
    expect(looks).toHaveLength(12);
    expect(looks.every(({ round }) => round === 1)).toBe(true);
    expect(firstStart).toBe(12);
    const lines = forecastLines(found, plainPaint).join('\n');
    expect(lines).toContain(
      'in this order:\n  first probe whether resources are already running: 12 times',
    );
    expect(lines).toMatch(/\n {2}1 {2}start /);
  });

  test('counts neither on the room nor on the vote of a node that is behind', () => {
    const state = runningState(siteText, [...names, 'delta', 'echo']);
    const incarnation = state.member(bravo)?.incarnation ?? 0;
    new DryRun(state, wallMs).apply({ kind: 'behind', node: bravo, incarnation, cause: 'stream' });
    const starts = stepsOf(ask({ fail: [alpha] }, savedFrom(state)));
    expect(starts.filter((step) => step.startsWith('start web'))).toHaveLength(1);
    expect(starts.filter((step) => step.endsWith('bravo'))).toEqual([]);
    expect(ask({ fail: [alpha] }, savedFrom(state, names)).end.kind).toBe('no-quorum');
  });

  test('of a lost node starts nothing elsewhere before the node is proven down', () => {
    const found = ask({ fail: [alpha] });
    expect(changesOf(found)).toEqual([
      'stop haproxy:0 alpha>-',
      'move ip alpha>charlie',
      'move web alpha>charlie',
    ]);
    const down = found.steps.find(({ action }) => action === 'node-down');
    const ip = found.steps.find(({ instance }) => instance === 'ip');
    expect(down?.node).toBe('alpha');
    expect(ip?.after).toEqual([down?.number]);
    expect(found.changes.every(({ reason }) => reason?.rule === 'node-lost')).toBe(true);
  });

  test('of a node that must be fenced starts nothing where no other node can run its device', () => {
    const withDevice = (runners: string): string =>
      siteText.replace(
        'resources:',
        `options: { takeover: fencing }
fencing:
  devices:
    power:
      agent: /usr/sbin/fence_dummy
      nodes: { alpha: "1", bravo: "2", charlie: "3" }
      run-on: [${runners}]
resources:`,
      );
    const fenced = runningState(withDevice('alpha, bravo'), names);
    const found = ask({ fail: [alpha] }, savedFrom(fenced));
    expect(found.steps[0]).toMatchObject({ action: 'node-down', proof: 'fencing' });
    expect(found.after.web).toEqual([{ node: 'charlie', role: 'started' }]);
    const alone = ask({ fail: [alpha] }, savedFrom(runningState(withDevice('alpha'), names)));
    expect(alone.end.kind).toBe('rest');
    expect(alone.steps).toEqual([]);
    expect(alone.after.web).toEqual([{ node: 'alpha', role: 'started' }]);
    expect(alone.unfulfilled.map(({ instance }) => instance)).toContain('ip');
  });

  test('of a standby node takes what can migrate live away without a stop', () => {
    const text = siteText.replace('systemd:backup', 'ocf:heartbeat:VirtualDomain, migrate: true');
    const state = runningState(text, names);
    const from = nodeId(forecast(savedFrom(state), nothing).after.backup?.[0]?.node ?? '');
    const found = ask({ standby: [from] }, savedFrom(state));
    expect(found.end.kind).toBe('rest');
    const own = found.steps.filter(({ instance }) => instance === 'backup');
    expect(own.map(({ action }) => action)).toEqual(['migrate-to', 'migrate-from', 'stop']);
    expect(found.changes.find(({ instance }) => instance === 'backup')?.change).toBe('migrate');
  });

  test('of the loss of a promoted copy promotes another one', () => {
    const text = siteText.replace(
      'proxy: { of: haproxy }',
      'proxy: { of: haproxy, promotable: true }',
    );
    const state = freshState(text, names);
    for (const { node, incarnation } of state.members()) {
      const score = node === 'alpha' ? '20' : '10';
      const name = 'promotion-haproxy';
      state.apply(
        { kind: 'attribute', node, incarnation, name, value: score, by: 'test', atMs: wallMs },
        state.index + 1,
      );
    }
    untilRest(state);
    const found = ask({ fail: [alpha] }, savedFrom(state));
    expect(found.before['haproxy:0']).toEqual([{ node: 'alpha', role: 'promoted' }]);
    const promoted = found.changes.filter(({ change }) => change === 'promote');
    expect(promoted).toHaveLength(1);
    expect(promoted[0]?.to[0]?.role).toBe('promoted');
    expect(forecastLines(found, plainPaint).join('\n')).toMatch(/bravo → bravo\* +is promoted/);
  });

  test('of too many lost voters stops what may run once, and starts nothing', () => {
    const found = ask({ fail: [alpha, bravo] });
    expect(found.end).toEqual({ kind: 'no-quorum', voters: names, left: ['charlie'] });
    expect(found.steps).toEqual([]);
    expect(found.after).toEqual({ 'haproxy:2': [{ node: 'charlie', role: 'started' }] });
    expect(found.changes.every(({ reason }) => reason?.rule === 'node-lost')).toBe(true);
    const other = ask({ fail: [bravo, charlie] });
    const web = other.changes.find(({ instance }) => instance === 'web');
    expect(web).toMatchObject({ change: 'stop', reason: { rule: 'no-quorum' } });
  });

  test('of a standby node moves everything away and stops before it starts', () => {
    const found = ask({ standby: [alpha] });
    expect(changesOf(found)).toContain('move web alpha>charlie');
    const steps = stepsOf(found);
    expect(steps.indexOf('stop web alpha')).toBeLessThan(steps.indexOf('stop ip alpha'));
    expect(steps.indexOf('stop ip alpha')).toBeLessThan(steps.indexOf('start ip charlie'));
    expect(steps.indexOf('start ip charlie')).toBeLessThan(steps.indexOf('start web charlie'));
    expect(found.unfulfilled).toEqual([]);
  });

  test('of a failed resource restarts it in place, and what depends on it', () => {
    const web = { resource: resourceId('web'), node: undefined };
    expect(changesOf(ask({ failResources: [web] }))).toEqual(['restart web alpha>alpha']);
    const ip = { resource: resourceId('ip'), node: alpha };
    expect(changesOf(ask({ failResources: [ip] }))).toEqual([
      'restart ip alpha>alpha',
      'restart web alpha>alpha',
    ]);
  });

  test('of a revoked ticket names it as the cause', () => {
    const text = `${siteText}  - ticket: { id: where, name: berlin, resource: site }\n`;
    const state = freshState(text, names);
    const granted = { kind: 'ticket', ticket: 'berlin', granted: true, standby: false } as const;
    new DryRun(state, wallMs - 3_600_000).apply({ ...granted, by: 'test' });
    const saved = savedFrom(untilRest(state));
    const found = ask({ tickets: [{ ticket: 'berlin', granted: false }] }, saved);
    expect(stepsOf(found)).toEqual(['stop web alpha', 'stop ip alpha']);
    const lines = forecastLines(found, plainPaint).join('\n');
    expect(lines).toContain('ip needs ticket berlin, which is revoked');
  });

  test('of another configuration does what apply would do', () => {
    const text = siteText.replace('score: 200', 'score: -infinity').replace('prefer', 'never');
    const config = configOf(text.replace(/, score: -infinity/, ''));
    expect(changesOf(ask({ config }))).toEqual(['move ip alpha>charlie', 'move web alpha>charlie']);
    const stopped = configOf(siteText.replace('systemd:backup', 'systemd:backup, stopped: true'));
    expect(changesOf(ask({ config: stopped }))).toEqual(['stop backup bravo>-']);
  });

  test('of another time heeds what has ended by then', () => {
    const until = '2026-11-20T15:00:00Z';
    const rule = `  - never: { resource: site, node: alpha, until: ${until} }`;
    const text = siteText.replace(/ {2}- prefer.*/, `$&\n${rule}`);
    const saved = savedFrom(runningState(text, names));
    expect(ask({}, saved).after.ip?.[0]?.node).not.toBe('alpha');
    const later = ask({ atMs: wallMs + 2 * 3_600_000 }, saved);
    expect(later.after.ip).toEqual([{ node: 'alpha', role: 'started' }]);
  });

  test('says what cannot be done, and why', () => {
    const text = siteText.replace(/ {2}- prefer.*/, (line) =>
      [line, ...names.map((node) => `  - never: { resource: backup, node: ${node} }`)].join('\n'),
    );
    const found = ask({ config: configOf(text) });
    expect(found.unfulfilled).toMatchObject([{ instance: 'backup', reason: { rule: 'no-node' } }]);
  });

  test('finishes what was under way when the state was saved', () => {
    const state = runningState(siteText, names);
    const incarnation = state.member(bravo)?.incarnation ?? 0;
    const order = {
      instance: 'backup',
      node: 'bravo',
      incarnation,
      action: 'stop',
      takeover: false,
      reason: { rule: 'should-run', resource: 'backup' },
    };
    state.apply(
      { kind: 'order', decision: 9, orders: [order], atMs: wallMs } as never,
      state.index + 1,
    );
    const found = ask({}, savedFrom(state));
    expect(found.steps[0]).toMatchObject({ action: 'stop', instance: 'backup', underWay: true });
    expect(changesOf(found)).toEqual(['restart backup bravo>bravo']);
  });

  test('names what a question asks for and is not there, with the nearest name', () => {
    expect(() => ask({ fail: [nodeId('alfa')] })).toThrow("there is no node 'alfa'");
    const wrong = { resource: resourceId('bakup'), node: undefined };
    expect(() => ask({ failResources: [wrong] })).toThrow("there is no resource 'bakup'");
    const elsewhere = { resource: resourceId('web'), node: charlie };
    expect(() => ask({ failResources: [elsewhere] })).toThrow('does not run on charlie');
  });
});

describe('an image of the state', () => {
  test('decides as the state itself does, and holds no secrets', () => {
    const state = runningState(siteText, names);
    const text = JSON.stringify(state.image());
    const again = ClusterState.fromImage(JSON.parse(text));
    expect(JSON.stringify(again.schedulerInput(wallMs))).toBe(
      JSON.stringify(state.schedulerInput(wallMs)),
    );
    expect(text).not.toContain('only for members');
    expect(text).not.toContain('secretBase64');
  });

  test('that lacks a part is refused', () => {
    expect(() => ClusterState.fromImage({ members: [] })).toThrow("'instances' is missing");
  });
});

describe('the graph of a forecast', () => {
  test('has a node for each step and an arrow for each wait', () => {
    const found = ask({ fail: [alpha] });
    expect(forecastGraph(found)).toBe(
      [
        'digraph "demo" {',
        '  rankdir=LR;',
        '  node [shape=box, style="filled,rounded", fontname="sans-serif"];',
        '  s1 [label="down\\nalpha", fillcolor="#f4cccc"];',
        '  s2 [label="start ip\\ncharlie", fillcolor="#d9ead3"];',
        '  s3 [label="start web\\ncharlie", fillcolor="#d9ead3"];',
        '  s1 -> s2;',
        '  s2 -> s3;',
        '}',
        '',
      ].join('\n'),
    );
  });
});
