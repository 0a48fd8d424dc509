import { describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { resourceDetail } from '../../src/cli/screen/detail.ts';
import { coordinationText } from '../../src/features/coordination/problems.ts';
import { instanceId, nodeId } from '../../src/model/ids.ts';
import { colourPaint, paintFor, plainPaint } from '../../src/screen/paint.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import { expectGolden } from './support/golden.ts';
import {
  calm,
  failedResource,
  failure,
  maintenance,
  member,
  noQuorum,
  oneNodeLost,
  running,
} from './support/status-fixture.ts';

const screens: Readonly<Record<string, () => StatusReport>> = {
  calm,
  'one-node-lost': oneNodeLost,
  'no-quorum': noQuorum,
  'failed-resource': failedResource,
  maintenance,
};

const screen = { width: 80, paint: plainPaint };

describe('status', () => {
  for (const [name, report] of Object.entries(screens)) {
    test(`shows the cluster: ${name}`, () => {
      expectGolden(import.meta.dirname, `status-${name}`, statusScreen(report(), screen));
    });

    test(`fits 80 columns and 24 lines: ${name}`, () => {
      const lines = statusScreen(report(), screen).split('\n');
      expect(lines.length).toBeLessThanOrEqual(24);
      expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    });
  }

  test('puts the worst problem directly under the head line', () => {
    const lines = statusScreen(failedResource(), screen).split('\n');
    expect(lines[0]).toContain('2 problems');
    expect(lines[1]).toMatch(/^! /);
  });

  test('prints names and reasons of strangers without their control characters', () => {
    const evil = '\u{1b}[2Jgone\u{202e}';
    const base = calm({ cluster: evil });
    const bad = {
      ...running('web', 'bravo', 10),
      failed: failure('web', 'bravo', { reason: evil }),
    };
    const facts = { ...base.facts, instances: [bad], members: [member(evil)] };
    const text = statusScreen({ ...base, facts }, screen);
    expect(text).not.toContain('\u{1b}');
    expect(text).not.toContain('\u{202e}');
    expect(text).toContain('gone');
  });

  test('uses colours only where they are wanted', () => {
    expect(paintFor(true, {})).toBe(colourPaint);
    expect(paintFor(true, { NO_COLOR: '1' })).toBe(plainPaint);
    expect(paintFor(true, { TERM: 'dumb' })).toBe(plainPaint);
    expect(paintFor(false, {})).toBe(plainPaint);
    expect(statusScreen(calm(), { width: 80, paint: colourPaint })).toContain('\u{1b}[32m');
  });

  test('with --all every problem is there, without it the first four and how many more', () => {
    const base = calm();
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    const instances = names.map((name) => ({
      ...running(name, 'bravo', 10),
      blocked: failure(name, 'bravo', { action: 'stop' }),
      instance: instanceId(name),
      node: nodeId('bravo'),
    }));
    const report = { ...base, facts: { ...base.facts, instances } };
    const short = statusScreen(report, screen);
    expect(short).toContain('2 more problems');
    expect(short).not.toContain('f is blocked');
    expect(statusScreen(report, { ...screen, all: true })).toContain('f is blocked');
  });

  test('says where a resource is promoted, that node first', () => {
    const base = calm();
    const copy = (name: string, node: string) => ({
      ...running('haproxy', node, 10_000),
      instance: instanceId(name),
    });
    const instances = [
      copy('haproxy:0', 'alpha'),
      { ...copy('haproxy:1', 'bravo'), role: 'promoted' as const },
    ];
    const text = statusScreen({ ...base, facts: { ...base.facts, instances } }, screen);
    expect(text).toMatch(/^ {2}haproxy +running +bravo \(promoted\) alpha/m);
    expect(text).toMatch(/^bravo .*haproxy \(promoted\) {2}/m);
  });

  test('of one resource shows where it is, and nothing of nodes that are down', () => {
    const base = calm();
    const instances = [
      { ...running('web', 'alpha', 10_000) },
      { ...running('web', 'bravo', 20_000), role: 'stopped' as const },
      { ...running('web', 'charlie', 30_000) },
    ];
    const members = [member('alpha'), member('bravo'), member('charlie', { presence: 'down' })];
    const text = resourceDetail(
      { ...base, facts: { ...base.facts, instances, members } },
      'web',
      screen,
    );
    expect(text).toContain('started on alpha for 10 s');
    expect(text).not.toContain('stopped on bravo');
    expect(text).not.toContain('charlie');
  });

  test('without a lease this node runs nothing that must run only once, whatever the log says', () => {
    const base = noQuorum();
    const instances = [
      running('web', 'alpha', 10_000),
      { ...running('haproxy', 'alpha', 10_000), instance: instanceId('haproxy:0') },
    ];
    const text = statusScreen({ ...base, facts: { ...base.facts, instances } }, screen);
    expect(text).toMatch(/^ {2}web +unknown +-/m); // The other nodes may have started it.
    expect(text).toMatch(/^alpha \(here\) .*min {2}haproxy {2}/m);
  });

  test('while one copy of a clone starts, the others are shown as well', () => {
    const base = calm();
    const start = { instance: instanceId('haproxy:0'), node: nodeId('alpha'), action: 'start' };
    const others = base.facts.instances.filter(({ instance }) => instance !== start.instance);
    const facts = { ...base.facts, instances: others, orders: [start as never] };
    expect(statusScreen({ ...base, facts }, screen)).toMatch(
      /^ {2}haproxy +starting +alpha \(starting\) bravo charlie/m,
    );
  });

  test.each([
    [['stop web'], 'web is stopping on bravo'],
    [['start web', 'probe ip'], 'web is starting on bravo'],
    [['stop web', 'stop ip'], '2 resources are changing'],
    [['probe web'], 'no problems'],
  ])('with the orders %j the first line says "%s"', (texts, state) => {
    const base = calm();
    const orders = texts.map((text) => {
      const [action, name = ''] = text.split(' ');
      return { instance: instanceId(name), node: nodeId('bravo'), action } as never;
    });
    const text = statusScreen({ ...base, facts: { ...base.facts, orders } }, screen);
    expect(text.split(' (')[0]).toBe(`demo: ${state}`);
  });
});

test('without a quorum the last report of the coordination service is not shown as its state', () => {
  const servers = [{ node: nodeId('bravo'), votes: true, state: 'leads' } as const];
  const coordination = { port: 2181, sinceMs: 0, servers };
  expect(coordinationText({ ...calm(), coordination })).toContain('1 of 1 node, leader bravo');
  expect(coordinationText({ ...noQuorum(), coordination })).toBe(
    'coordination service: unknown without a quorum, port 2181',
  );
});
