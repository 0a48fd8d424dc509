import { describe, expect, test } from 'vitest';
import {
  type ConfigInput,
  configInput,
} from '../../../../src/core/scheduler/config-input/config-input.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { parseUtc, utcText } from '../../../../src/model/text/utc-time.ts';

const now = parseUtc('2026-11-20T14:30:00Z') ?? 0;

function inputOf(text: string, nowMs: number = now): ConfigInput {
  const read = readConfig(`cluster: demo\n${text}`, undefined, 'simulation');
  if (read.kind === 'invalid') throw new Error(read.problems.map((it) => it.message).join('\n'));
  return configInput(read.config, nowMs);
}

const two = 'resources: { a: { agent: "systemd:a" }, b: { agent: "ocf:x:y" } }\n';

describe('the configured part of the policy’s input', () => {
  test('says what holds where nobody says anything', () => {
    const { options, resources } = inputOf(two).input;
    expect(options).toMatchObject({
      isSymmetric: true,
      fencing: 'off',
      startFailureIsFatal: false,
    });
    expect(resources[0]?.meta).toEqual({});
    expect(resources[0]?.defaults).toEqual({
      stickiness: 1,
      restarts: 3,
      failureWindowMs: 600_000,
    });
  });

  test('gives settings of a group to the group alone, for its members to have them from it', () => {
    const text = `${two}groups: { g: { members: [a, b], stopped: true, restarts: 0 } }\n`;
    const [group] = inputOf(text).input.resources;
    expect(group?.meta).toEqual({ targetRole: 'stopped', restarts: 0 });
    expect(group?.children.map(({ id, meta }) => [id, meta])).toEqual([
      ['a', {}],
      ['b', {}],
    ]);
  });

  test('takes the first default that is for a resource', () => {
    const defaults =
      'defaults: { resources: [{ when: class = ocf, restarts: unlimited }, { restarts: 0 }] }\n';
    const { resources } = inputOf(two + defaults).input;
    expect(resources.map((it) => it.defaults.restarts)).toEqual([0, 1_000_000]);
  });

  test('takes default timeouts and responses for operations that say none', () => {
    const defaults = 'defaults: { operations: { on-fail: block } }\n';
    const monitored = 'resources: { a: { agent: "systemd:a", monitor: { on-fail: ignore } } }\n';
    const [a] = inputOf(monitored + defaults).input.resources;
    const onFail = (name: string) => a?.operations.find((it) => it.name === name)?.onFail;
    expect([onFail('start'), onFail('stop')]).toEqual(['block', 'block']);
    expect(a?.operations.find((it) => it.intervalMs > 0)?.onFail).toBe('ignore');
  });

  test('puts the members of tags and templates in the place of their names', () => {
    const text =
      'templates: { t: { agent: "systemd:t" } }\n' +
      'resources: { a: { template: t }, b: { template: t }, c: { agent: "systemd:c" } }\n' +
      'tags: { edge: [b, c] }\n' +
      'rules: [{ never: { resource: edge, node: n } }, { order: { first: t, then: c } }]\n';
    const [never, order] = inputOf(text).input.constraints;
    expect(never).toMatchObject({ kind: 'location', resources: ['b', 'c'] });
    expect(order).toMatchObject({
      kind: 'order',
      sets: [{ resources: ['a', 'b'], isSequential: false }, { resources: ['c'] }],
    });
  });

  test('leaves out rules that have ended, and says when the next one will', () => {
    const text =
      `${two}rules:\n` +
      '  - never: { resource: a, node: n, until: 2026-11-20T14:00:00Z }\n' +
      '  - never: { resource: b, node: n, until: 2026-11-20T18:00:00Z }\n' +
      '  - prefer: { resource: b, when: date in hours=9-16 }\n';
    const { input, recheckAtMs } = inputOf(text);
    expect(input.constraints.map(({ id }) => id)).toEqual([
      'never-b-n',
      'prefer-b-date-in-hours-9-16',
    ]);
    expect(recheckAtMs === undefined ? undefined : utcText(recheckAtMs)).toBe(
      '2026-11-20T17:00:00Z',
    );
    expect(inputOf(two).recheckAtMs).toBe(undefined);
  });

  test('reads a configuration once between two moments at which time changes it', () => {
    const text = `${two}rules: [never: { resource: b, node: n, until: 2026-11-20T18:00:00Z }]\n`;
    const read = readConfig(`cluster: demo\n${text}`, undefined, 'simulation');
    if (read.kind === 'invalid') throw new Error('invalid');
    const end = parseUtc('2026-11-20T18:00:00Z') ?? 0;
    const first = configInput(read.config, now);
    expect(configInput(read.config, end - 1)).toBe(first);
    expect(configInput(read.config, end).input.constraints).toEqual([]);
    expect(configInput(read.config, now).input).toEqual(first.input);
  });

  test('tells conditions on the time, and leaves those on nodes to the policy', () => {
    const text = `${two}rules: [{ prefer: { resource: a, when: "rack = r1 and date in hours=14" } }]\n`;
    const tests = [now, now + 3_600_000].map((at) => {
      const [rule] = inputOf(text, at).input.constraints;
      return rule?.kind === 'location' ? rule.rules[0]?.test : undefined;
    });
    expect(tests.map((it) => (it?.kind === 'all' ? it.tests[1] : undefined))).toEqual([
      { kind: 'constant', value: true },
      { kind: 'constant', value: false },
    ]);
  });

  test('settings of variants hold at their time', () => {
    const text =
      'resources:\n  a:\n    agent: ocf:x:y\n    with: { port: 1 }\n    variants:\n' +
      '      - { when: date in hours=14, stickiness: 9 }\n';
    const at = (nowMs: number) => inputOf(text, nowMs).input.resources[0];
    expect(at(now)).toMatchObject({
      meta: { stickiness: 9 },
    });
    expect(at(now + 3_600_000)).toMatchObject({ meta: {} });
  });

  test('only means never where it is not said', () => {
    const text = `${two}rules: [{ only: { resource: a, nodes: [n], when: rack = r1 } }]\n`;
    const [rule] = inputOf(text).input.constraints;
    expect(rule).toMatchObject({
      kind: 'location',
      rules: [{ score: -1_000_000, test: { kind: 'not', test: { kind: 'any' } } }],
    });
  });
});
