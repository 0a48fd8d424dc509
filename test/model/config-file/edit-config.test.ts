import { describe, expect, test } from 'vitest';
import {
  addRule,
  createResource,
  deleteResource,
  forgetNode,
  setNode,
  setResourceSwitch,
} from '../../../src/model/config-file/edits/edit-config.ts';
import {
  changeSettings,
  readSetting,
  type Setting,
} from '../../../src/model/config-file/edits/edit-parts.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

const text = `# The shop.  Written by hand,   with odd spaces.
cluster: demo

nodes:
    alpha: {standby: false}   # the old one
resources:
    ip:    # floating
        agent: address
        with: {ip: 192.0.2.10/24}

    web: {agent: "systemd:nginx",   monitor: {every: 10s}}   # nginx
    db:
        agent: 'systemd:postgresql'
groups:
    site: {members: [ip, web]}
# what goes where
rules:
    - prefer: {resource: site, node: alpha}   # near the door
    - apart: {dependent: db, with: site}
`;

const lines = (value: string): readonly string[] => value.split('\n');

/** Lines of the old text that are not in the new one. */
function touched(after: string): readonly string[] {
  const left = new Set(lines(after));
  return lines(text).filter((line) => !left.has(line));
}

function detectMin(value: string | undefined): Setting {
  return { key: 'detect.min', path: ['detect', 'min'], value };
}

function expectValid(edited: string): void {
  const read = readConfig(edited);
  expect(read.kind === 'invalid' ? read.problems : []).toEqual([]);
}

describe('editing a configuration text', () => {
  test('a deleted resource takes along the rules that name it in any way, and leaves tags', () => {
    const written = `cluster: demo
resources: { a: { agent: "systemd:a" }, b: { agent: "systemd:b" }, c: { agent: "systemd:c" } }
clones: { k: { of: b, promotable: true } }
tags:
  both: [a, c]
  single: [c]
rules:
  - prefer: { resource: promoted k, node: c }
  - order: { first: promote k, then: start a }
  - order: { sets: [[a], { resources: [c] }] }
  - never: { resource: single, node: alpha }
  - ticket: { name: c, resource: [a, started c] }
  - never: { resource: both, node: alpha }
`;
    const { text: left, removed } = deleteResource(written, 'c');
    expectValid(left);
    expect(removed).toEqual([
      'c',
      'rule { never: { resource: single, node: alpha } }',
      'rule { order: { sets: [[a], { resources: [c] }] } }',
    ]);
    expect(left).toContain('both: [a]');
    expect(left).not.toContain('single');
    expect(left.match(/^ {2}- .*/gm)).toEqual([
      '  - prefer: { resource: promoted k, node: c }',
      '  - order: { first: promote k, then: start a }',
      '  - ticket: { name: c, resource: [a] }',
      '  - never: { resource: both, node: alpha }',
    ]);
  });

  test('a name leaves the lists of rules and alerts that speak of others as well', () => {
    const written = `cluster: demo
resources: { a: { agent: "systemd:a" }, b: { agent: "systemd:b" }, c: { agent: "systemd:c" } }
rules:
  - order: { sets: [[a, b, c]] }
  - ticket: { name: west, resource: [a, b] }
  - ticket: { name: west, resource: [b] }
alerts:
  all: { syslog: daemon, resources: [a, b] }
  one: { syslog: daemon, resources: [a] }
  two: { syslog: daemon, resources: [a] }
`;
    const { text: left, removed } = deleteResource(written, 'a');
    expectValid(left);
    expect(removed).toEqual([
      'a',
      'rule { ticket: { name: west, resource: [a, b] } }',
      'alert one',
      'alert two',
    ]);
    expect(left).toContain('sets: [[b, c]]');
    expect(left).toContain('resources: [b]');
  });

  test('a resource is switched on its own, whatever its group says', () => {
    const stopped = text.replace('members: [ip, web]', 'members: [ip, web], stopped: true');
    const started = setResourceSwitch(stopped, 'web', 'stopped', false);
    expect(started).toContain('stopped: false');
    expect(setResourceSwitch(started, 'web', 'stopped', false)).toBe(started);
  });

  test('an added resource leaves every other line as it was written', () => {
    const edited = createResource(text, {
      name: 'mail',
      agent: 'systemd:postfix',
      parameters: {},
      startTimeout: '90s',
      stopped: true,
    });
    expectValid(edited);
    expect(touched(edited)).toEqual([]);
    expect(edited).toContain('mail:');
  });

  test('a new member of a group changes the line of the group only', () => {
    const edited = createResource(text, {
      name: 'log',
      agent: 'process',
      parameters: { command: 'sleep 1' },
      stopped: false,
      group: 'site',
    });
    expectValid(edited);
    expect(touched(edited)).toEqual(['    site: {members: [ip, web]}']);
    expect(edited).toContain('[ip, web, log]');
  });

  test('a switch that a comment hangs on is set and not taken out', () => {
    const on = setNode(text, 'alpha', { standby: true });
    expectValid(on);
    expect(on).toContain('standby: true');
    expect(touched(on)).toHaveLength(1);
    expect(on).toContain('# the old one');
    const stopped = setResourceSwitch(text, 'db', 'stopped', true);
    expect(touched(stopped)).toEqual([]);
    expect(setResourceSwitch(stopped, 'db', 'stopped', false)).toBe(text);
  });

  test('a command that begins with `!` keeps it', () => {
    const setting = readSetting('fit.check', '! cat /run/trouble');
    if (typeof setting === 'string') throw new Error(setting);
    const changed = changeSettings('clones:\n  c: { of: a }\n', ['clones', 'c'], [setting]);
    expect(changed).toBe('clones:\n  c: { of: a, fit: { check: "! cat /run/trouble" } }\n');
  });

  test.each(['*.example.org', '*.example.org,a.example', '*/5 * * * *'])(
    'the value %s is a text, and no alias of YAML',
    (value) => expect(readSetting('key', value)).toMatchObject({ value }),
  );

  test('setting what is so already gives the very same text', () => {
    expect(setNode(text, 'alpha', { standby: false, maintenance: false })).toBe(text);
    expect(setNode(text, 'bravo', { standby: false })).toBe(text);
    expect(setResourceSwitch(text, 'web', 'stopped', false)).toBe(text);
    expect(setResourceSwitch(text, 'nobody', 'stopped', true)).toBe(text);
    expect(deleteResource(text, 'nobody')).toEqual({ text, removed: [] });
  });

  test('a deleted resource takes its rules and an emptied group with it', () => {
    const { text: edited, removed } = deleteResource(text, 'site');
    expectValid(edited);
    expect(removed.slice(0, 3)).toEqual(['site', 'ip', 'web']);
    expect(edited).not.toContain('rules:');
    expect(edited).toContain('# The shop.  Written by hand,   with odd spaces.');
    const last = deleteResource(deleteResource(text, 'ip').text, 'web');
    expect(last.removed.slice(0, 2)).toEqual(['web', 'site']);
    expectValid(last.text);
  });

  test('lists that are not indented stay so', () => {
    const flat =
      'cluster: x\nresources:\n  a: {agent: "systemd:a"}\nrules:\n- prefer: {resource: a, node: n, score: infinity}\n';
    const edited = addRule(flat, { never: { resource: 'a', node: 'm' } });
    expect(edited).toBe(`${flat}- never: {resource: a, node: m}\n`);
  });

  test('a forgotten node takes the rules about it with it, but not what keeps things on it', () => {
    const only = '    - only: {resource: db, nodes: [alpha]}\n';
    const edited = forgetNode(text + only, 'alpha');
    expectValid(edited);
    expect(edited.match(/.*alpha.*/g)).toEqual([only.trimEnd()]);
    expect(edited).toContain('apart:');
  });

  test('options and rules are added in the form that the file has', () => {
    const edited = addRule(changeSettings(text, ['options'], [detectMin('300ms')]), {
      never: { resource: 'db', node: 'alpha' },
    });
    expectValid(edited);
    expect(touched(edited)).toEqual([]);
    expect(edited).toContain('{min: 300ms}');
    expect(edited).toContain('- never: {resource: db, node: alpha}');
    expect(changeSettings(edited, ['options'], [detectMin(undefined)])).not.toContain('options');
  });
});
