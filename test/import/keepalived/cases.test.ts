import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  importKeepalived,
  type KeepalivedFile,
} from '../../../src/import/keepalived/import-keepalived.ts';
import { linesText } from '../../../src/import/notes.ts';
import { addressProblems } from '../../../src/model/config-file/checks/check-addresses.ts';
import { Imported } from './imported.ts';
import { configOf, testdata } from './samples.ts';

const nodes = ['alpha', 'bravo'] as const;
type Edit = (text: string) => string;

/** The pair in a directory of `testdata/cases`, with a change of the file of bravo. */
function pair(name: string, edit: Edit = (text) => text): readonly KeepalivedFile[] {
  return nodes.map((node) => {
    const path = join(testdata, 'cases', name, `${node}.conf`);
    const text = readFileSync(path, 'utf8');
    return { node, path, bytes: Buffer.from(node === 'bravo' ? edit(text) : text) };
  });
}

function both(name: string, edit: Edit): readonly KeepalivedFile[] {
  return pair(name).map((it) => ({ ...it, bytes: Buffer.from(edit(it.bytes.toString())) }));
}

function imported(files: readonly KeepalivedFile[]) {
  const result = importKeepalived(files);
  expect(addressProblems(configOf(result), [])).toEqual([]);
  const lines = (all: typeof result.notes): string =>
    all.map((note) => `${linesText(note)}: ${note.text}`).join('\n');
  return {
    ...parse(result.text),
    notes: lines(result.notes),
    warnings: lines(result.notes.filter(({ needsDecision }) => needsDecision)),
  };
}

test.each(['status', 'text', 'body'])('the script "%s" has no known form, and stays', (name) => {
  const { resources, rules } = imported(pair(name));
  expect(resources.alive.with.command).toBe('/etc/keepalived/check.sh');
  expect(JSON.stringify(resources)).not.toMatch(/health|systemd/);
  expect(rules).toContainEqual({ never: { resource: 'site', when: 'alive != ok' } });
});

describe('a check that needs keepalived', () => {
  const withScript = (line: string, file?: string): readonly KeepalivedFile[] =>
    both('self-check', (text) => text.replace('/usr/bin/pgrep -x keepalived', () => line)).map(
      (it) => ({ ...it, scripts: new Map(file === undefined ? [] : [[line, file]]) }),
    );

  test.each([
    ['/usr/bin/pgrep -x keepalived'],
    ['killall -0 keepalived'],
    ['systemctl is-active keepalived.service'],
    ['/etc/init.d/keepalived status'],
    ['test -f /var/run/keepalived.pid'],
    ['test -f /run/vrrp.pid'],
    ['grep -q MASTER /tmp/keepalived.data'],
    ['/opt/check', 'NAME=keepalived\npidof nginx && pidof $NAME'],
    ['/opt/check', 'ps aux | grep [k]eepalived'],
    ['/opt/check', '#!/usr/bin/python3\nopen("/run/keepalived/keepalived.pid")'],
  ])('is left out with a warning: %s %j', (line, file?: string) => {
    const { resources, warnings } = imported(withScript(line, file));
    expect(Object.keys(resources)).toEqual(['site']);
    expect(warnings).toMatch(/alpha.conf, line 1: vrrp_script alive: it needs keepalived/);
  });

  test('also as a tracked process', () => {
    const block = 'vrrp_track_process alive {\n process keepalived\n}';
    const edit: Edit = (text) =>
      text.replace(/vrrp_script[^}]*\}/, block).replace('track_script', 'track_process');
    expect(Object.keys(imported(both('self-check', edit)).resources)).toEqual(['site']);
  });

  test.each([
    ['test ! -e /etc/keepalived/down'],
    ['test ! -e /run/keepalived-off'],
    ['/opt/check', '# for keepalived\nlogger -t keepalived checked\ntest -e /run/up'],
  ])('is not one that only has its name: %s %j', (line, file?: string) => {
    expect(imported(withScript(line, file)).resources.alive).toBeDefined();
  });
});

describe('what keepalived ignores is left out', () => {
  test('a script that is defined after its instance', () => {
    const { resources, notes } = imported(pair('defined-later'));
    expect(Object.keys(resources)).toEqual(['site']);
    expect(notes).toMatch(/line 9: track_script alive: keepalived ignores it, because it is def/);
  });

  test('a script whose file the node does not have', () => {
    const files = pair('status').map((it) => ({ ...it, included: new Map(), scripts: new Map() }));
    const { resources, notes } = imported(files);
    expect(Object.keys(resources)).toEqual(['site']);
    expect(notes).toMatch(/line 1: vrrp_script alive: keepalived ignores it, because .* missing/);
  });

  test('but not a script whose file was only not copied', () => {
    const { resources, notes } = imported(both('status', (text) => text.replace('check', 'gone')));
    expect(resources.alive).toBeDefined();
    expect(notes).toContain('/etc/keepalived/gone.sh was not read');
  });

  test('a second block with the same name', () => {
    const more = 'vrrp_script alive {\nscript /bin/false\n}\nvrrp_instance site {\npriority 7\n}\n';
    const { resources, notes } = imported(both('status', (text) => `${text}${more}`));
    expect(resources.alive.with.command).toBe('/etc/keepalived/check.sh');
    expect(notes).toMatch(/lines 15, 18: vrrp_script, vrrp_instance: keepalived ignores it/);
  });
});

describe('names mean nothing to VRRP', () => {
  test('sync groups are the same by their members', () => {
    const { groups, resources, rules } = imported(pair('group-names'));
    expect(Object.keys(groups)).toEqual(['FIRST']);
    expect(resources['FIRST-notify'].with.master).toBe('/etc/keepalived/tunnel up');
    expect(rules).toEqual([{ prefer: { resource: 'FIRST', node: 'alpha', score: 500 } }]);
  });

  test('a group with other members on one node is named', () => {
    const { groups, notes } = imported(pair('group-names', (text) => text.replace('  wan\n', '')));
    expect(groups.FIRST.members).toEqual(['lan-ip', 'wan-ip']);
    expect(notes).toMatch(/bravo.conf, line 1: SECOND has other members/);
  });

  test('one router id on two networks gives two addresses that both fail over', () => {
    const cluster = new Imported(pair('same-id'));
    const places = (): unknown => ['lan_a', 'wan_a'].map((name) => cluster.placeOf(name));
    expect(places()).toEqual(['alpha', 'alpha']);
    cluster.fail('alpha');
    expect(places()).toEqual(['bravo', 'bravo']);
  });

  test('each node keeps the instance that it calls its own', () => {
    const cluster = new Imported(pair('crossed-names'));
    expect(['mine', 'other'].map((name) => cluster.placeOf(name))).toEqual(['alpha', 'bravo']);
    expect(imported(pair('crossed-names')).notes).not.toMatch(/other addresses|none is preferred/);
  });

  test('instances that have only their name in common stay apart', () => {
    const edit: Edit = (text) => text.replace('id 1', 'id 9').replace('2.10/', '2.99/');
    const cluster = new Imported(pair('defined-later', edit));
    expect(['site', 'site-2'].map((name) => cluster.placeOf(name))).toEqual(['alpha', 'bravo']);
  });
});

describe.each(['link-local', 'link-local-instances'])('fe80::1 on two devices in "%s"', (name) => {
  const on = (device: string) => ({ agent: 'address', with: { ip: 'fe80::1/64', device } });

  test('becomes two resources', () => {
    const { resources, warnings } = imported(pair(name));
    expect(Object.values(resources)).toMatchObject([on('eth1'), on('eth2')]);
    expect(JSON.stringify(resources)).not.toContain('variants');
    expect(warnings).toBe('');
  });

  test('may have other names of the devices on the second node', () => {
    const edit: Edit = (text) => text.replace('eth2', 'eth3').replace('eth1', 'eth2');
    const { resources, warnings } = imported(pair(name, edit));
    expect(Object.values(resources)).toMatchObject(
      ['eth2', 'eth3'].map((device) => ({ variants: [{ with: { device } }] })),
    );
    expect(warnings).toBe('');
  });

  test('has notify scripts that follow one device', () => {
    const edit: Edit = (text) => text.replaceAll('priority', 'notify_master /bin/up\npriority');
    expect(Object.values(imported(both(name, edit)).resources).at(-1)).toMatchObject({
      with: { follows: 'fe80::1', 'follows-device': 'eth2' },
    });
    const single = imported(both(name, (text) => edit(text).replace('::1', '::2')));
    expect(JSON.stringify(single.resources)).not.toContain('follows-device');
  });

  test('differs from a global address, whose second use gets a warning', () => {
    const { resources, warnings } = imported(both(name, (text) => text.replaceAll('fe80', 'fd00')));
    expect(Object.values(resources)).toMatchObject([{ with: { device: 'eth1' } }]);
    expect(warnings).toMatch(/line \d+: virtual_ipaddress fd00::1\/64 on eth2: .* on eth1/);
  });
});

describe('a line of the second node that is not in the result has a note', () => {
  test.each([
    ['a further address', '2.10/24', '2.10/24\n192.0.2.11/24', 10],
    ['a virtual MAC', 'priority 100', 'use_vmac', 9],
    ['a setting that is repeated', 'priority 100', 'priority 90\npriority 100', 7],
    ['a block under a setting', 'priority 100', 'priority 100 {\nweight 5\n}', 8],
    ['nopreempt without the highest priority', 'priority 100', 'priority 100\nnopreempt', 8],
    ['a script that nothing tracks', /$/, 'vrrp_script idle {\nscript /bin/true\n}', 15],
    ['a group of unknown instances', /$/, 'vrrp_sync_group G {\ngroup {\ngone\n}\n}', 15],
    ['a setting that the first node has too', 'priority 100', '\n\n\nvirtual_router_id 1', 10],
  ])('%s', (_, old, changed, line) => {
    const named = new RegExp(`bravo.conf, lines? (?:\\d+, )*${line}\\b`);
    expect(imported(pair('status', (text) => text.replace(old, changed))).notes).toMatch(named);
    expect(imported(pair('status')).notes).not.toMatch(named);
  });
});

test('another interval on the second node gets a warning', () => {
  const files = pair('status', (text) => text.replace('check.sh', 'check.sh\ninterval 9'));
  expect(imported(files).warnings).toMatch(/^bravo.conf, line 1: vrrp_script alive: its interval/);
  expect(imported(pair('status')).warnings).toBe('');
});

test('the user of a script on the first node does not count on the second one', () => {
  const files = pair('status', (text) => text.replace('check.sh', 'check.sh\nuser nobody\nrise 3'));
  expect(imported(files.toReversed()).resources.alive.variants).toEqual([
    { when: 'node = alpha', with: { user: 'root', rise: '1' } },
  ]);
});

test('a file with more than 1000 instances is refused', () => {
  const more = Array.from({ length: 1000 }, (_, i) => `vrrp_instance v${i} {\n}\n`).join('');
  expect(() => importKeepalived(pair('status', (text) => `${text}${more}`))).toThrow(
    /bravo.conf, line 2013: .* more than 1000 /,
  );
});

test('an instance with a very long name has rules with different ids', () => {
  const edit: Edit = (text) =>
    text.replace('site', 'x'.repeat(80)).replace('check.sh', 'check.sh\nweight 60');
  expect(imported(both('status', edit)).rules).toHaveLength(2);
});

test.each<[string, Edit, RegExp]>([
  ['lacks its last brace', (text) => text.replace(/\}\s*$/, ''), /site' is never closed/],
  ['lacks its last two', (text) => text.replace(/\}\s*\}\s*$/, ''), /site' is never closed/],
  ['has a brace too many', (text) => `${text}}\n`, /line 15: '}' closes nothing/],
])('a file that %s works with keepalived, and is imported with a warning', (_, edit, warning) => {
  const { resources, rules } = imported(pair('status'));
  const warnings = expect.stringMatching(warning);
  expect(imported(both('status', edit))).toMatchObject({ resources, rules, warnings });
});

test.each([
  ['/usr/bin/pgrep -x nginx', [], true],
  ['/usr/bin/curl -sf http://127.0.0.1/', undefined, true],
  ['/usr/bin/pgrep -x nginx', undefined, false],
  ['/usr/bin/pgrep -x redis-server', undefined, false],
  ['/usr/bin/nc -z 127.0.0.1 3306', undefined, false],
])('drain is proposed only for a web server outside the cluster: %s %j', (line, services, is) => {
  const files = both('self-check', (text) => text.replace('/usr/bin/pgrep -x keepalived', line));
  const { notes, resources, groups } = imported(files.map((it) => ({ ...it, services })));
  expect(notes.includes('add `drain: 30s`')).toBe(is);
  expect(JSON.stringify([resources, groups])).not.toContain('drain');
});
