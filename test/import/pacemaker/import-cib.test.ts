import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';
import { NotCib } from '../../../src/import/pacemaker/not-cib.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { dummy, fence, imported, pairs } from './support.ts';

const folder = join(import.meta.dirname, 'testdata');
const cib = readFileSync(join(folder, 'whole.xml'), 'utf8');

function problemsOf(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map(problemText);
}

/** The whole again, with one part of it replaced. */
function changed(from: string, to: string): string {
  if (!cib.includes(from)) throw new Error(`there is no ${from}`);
  return cib.replace(from, to);
}

describe('the import of a Pacemaker configuration', () => {
  test('gives a text of our own, with a comment beside what is not the same', () => {
    const file = join(folder, 'whole.yaml');
    const { text } = importCib(cib, 0);
    if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(file, text);
    expect(text).toBe(readFileSync(file, 'utf8'));
    expect(problemsOf(text)).toEqual([]);
  });

  test('gives a text from which the scheduler decides the same', () => {
    expect(importCib(cib, 0).decidesTheSame).toBe(true);
  });

  test('lets a service move as before, but not a database', () => {
    const { text } = importCib(cib, 0);
    expect(text).toMatch(/two: \{.*data: disposable/);
    expect(text).not.toMatch(/pgsql[^}]*data: disposable[^}]*monitor/);
  });

  test('shows no secret', () => {
    expect(importCib(cib, 0).text).not.toContain('hunter2');
  });

  test('has devices list their nodes, and let nodes in, as they did before', () => {
    const named = 'name="pcmk_host_map" value="alpha:10;bravo:11"';
    const asked = importCib(changed(named, 'name="pcmk_host_check" value="dynamic-list"'), 0);
    expect(asked.text).toMatch(/^ {6}nodes: ask$/m);
    expect(asked.text).not.toContain('pcmk_host_check');
    const disks = importCib(changed('fence_ipmilan', 'fence_scsi'), 0);
    expect(disks.text).toMatch(/^ {6}unfence: true$/m);
    for (const { text } of [asked, disks]) expect(problemsOf(text)).toEqual([]);
  });

  test('changes names that cannot be names here, wherever they stand', () => {
    const long = 'x'.repeat(70);
    const text = importCib(cib.replaceAll('"site"', `"${long}"`), 0).text;
    expect(text).toContain(`was named '${long}'`);
    expect(problemsOf(text)).toEqual([]);
  });

  test('tells that an agent with a path cannot be taken over', () => {
    const { text, decidesTheSame } = importCib(changed('type="pgsql"', 'type="/opt/pgsql"'), 0);
    expect(text).toContain('agent ocf:/opt/pgsql is unknown');
    expect(decidesTheSame).toBe(true);
  });

  test('tries with all nodes online where a file does not say which are', () => {
    const result = importCib(cib, 0);
    expect(result).toMatchObject({ decidesTheSame: true, nextActions: undefined });
    const state = '<node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member"/>';
    const settled = importCib(changed('<status/>', `<status>${state}</status>`), 0);
    expect(settled.nextActions).toBeGreaterThan(0);
  });

  test('refuses what is no such configuration, and says why', () => {
    expect(() => importCib('', 0)).toThrow('it is empty');
    expect(() => importCib('cluster: demo', 0)).toThrow('it is not XML');
    expect(() => importCib('<html><body/></html>', 0)).toThrow('it begins with <html>, not <cib>');
    expect(() => importCib('<cib/>', 0)).toThrow('there is no <configuration> in it');
  });

  test.each([
    [cib.slice(0, 300), 'it is cut off: it ends in line 6'],
    [cib.slice(0, cib.indexOf('</configuration>')), 'it is cut off'],
    [changed('</group>', ''), "line 63: expected closing tag 'group' (opened in line 32"],
    [changed('id="power"', 'id=\u201dpower\u201d'), 'line 21: typographic quotes (\u201d)'],
    [changed('id="power"', 'id="power" id="power"'), "line 21: attribute 'id' is repeated"],
  ])('names the line of a mistake in the XML (%#)', (text, words) => {
    expect(() => importCib(text, 0)).toThrow(words);
  });
});

test.each([
  [
    changed('<resources>', '<resources><constructor/>'),
    /^line \d+: 'constructor' is not an element or attribute/,
  ],
  [changed('<primitive', '<primitive __proto__="x"'), /^line \d+: '__proto__' is not an element/],
  [
    changed('<configuration>', `<configuration>${'<a>'.repeat(500)}${'</a>'.repeat(500)}`),
    /^its elements are nested too deeply$/,
  ],
  [
    `<?xml version="1.0"?><!DOCTYPE cib [<!ENTITY a SYSTEM "other.xml">]>${cib}`,
    /^its XML is not supported: external entities are not supported \(delete the DOCTYPE\)$/,
  ],
])('XML that the parser refuses is a mistake of the file (%#)', (text, words) => {
  expect(() => importCib(text, 0)).toThrow(NotCib);
  expect(() => importCib(text, 0)).toThrow(words);
});

describe('a configuration is read', () => {
  const inside = /<configuration>[\s\S]*<\/configuration>/.exec(cib)?.[0] ?? '';

  test.each([
    ['without its status', inside],
    ['after the prompt of a terminal', `root@alpha:~# cibadmin -Q\n${cib}root@alpha:~# `],
    ['with an XML declaration', `<?xml version="1.0"?>\n${cib}`],
  ])('%s', (_, text) => {
    expect(importCib(text, 1_795_183_200).resources).toBe(importCib(cib, 0).resources);
  });

  test('as one section, as cibadmin --scope prints it', () => {
    const section = /<resources>[\s\S]*<\/resources>/.exec(cib)?.[0] ?? '';
    expect(importCib(section, 0)).toMatchObject({ resources: 6, rules: 0 });
  });
});

describe('what people wrote', () => {
  test('comes along: descriptions and comments stand beside what they are about', () => {
    const web = dummy('web').replace('id="web"', 'id="web" description="billing: call Anna first"');
    const { text } = imported({ resources: `<!-- moved in March -->${web}` });
    expect(text).toContain('  # moved in March\n  # billing: call Anna first\n  web:');
  });

  test('in numbers of characters is read as characters', () => {
    const subject = pairs({ subject: 'St&#246;rung: it&#x27;s down', to: 'ann&#10;ben' });
    const set = `<instance_attributes id="a">${subject}</instance_attributes>`;
    const { config } = imported({ resources: dummy('mail', set) });
    expect(config.resources[0]).toMatchObject({
      parameters: { subject: "St\u00f6rung: it's down", to: 'ann\nben' },
    });
  });
});

describe('resources', () => {
  test('with one id both come along, and rules mean the first', () => {
    const resources = `${dummy('vip')}<group id="site">${dummy('vip')}${dummy('web')}</group>`;
    const constraints = '<rsc_location id="l" rsc="vip" node="alpha" score="5"/>';
    const { config, said } = imported({ resources, constraints });
    expect(config.resources.map(({ id }) => id)).toEqual(['vip', 'site']);
    expect(config.resources[1]).toMatchObject({ members: [{ id: 'vip-2' }, { id: 'web' }] });
    expect(config.rules).toMatchObject([{ resource: 'vip' }]);
    expect(said.join()).toContain(
      "the id 'vip' occurs twice; rules refer to the one in line 4, this one is now vip-2",
    );
  });

  test('whose long ids begin alike keep names of their own', () => {
    const long = 'x'.repeat(70);
    const { config } = imported({ resources: dummy(`${long}1`) + dummy(`${long}2`) });
    const names = config.resources.map(({ id }) => id);
    expect(names).toEqual(['x'.repeat(64), `${'x'.repeat(62)}-2`]);
  });

  test('that cannot be are left out, with a word', () => {
    const { config, said } = imported({
      resources: `<clone id="none"/><group id="empty"/><primitive id="p" template="gone"/>${dummy('web')}`,
    });
    expect(config.resources.map(({ id }) => id)).toEqual(['web']);
    expect(said.filter((text) => !/^(?:options|resources:)/.test(text))).toEqual([
      ': clone none: there is nothing to be cloned',
      ': group empty: it has no members',
      ": resource p: there is no template 'gone'",
    ]);
  });

  test('of monitoring plugins stay what they are', () => {
    const set = `<instance_attributes id="a">${pairs({ port: '80', expect: 'a b' })}</instance_attributes>`;
    const plugin = `<primitive id="port" class="nagios" type="check_tcp">${set}</primitive>`;
    expect(imported({ resources: plugin }).config.resources[0]).toMatchObject({
      agent: { kind: 'check', program: 'check_tcp' },
      parameters: { arguments: "--port 80 --expect 'a b'" },
    });
  });

  test('that no cluster runs yet are marked', () => {
    const remote = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
    const { said } = imported({ resources: remote });
    expect(said.join()).toContain(
      'resources.far: remote nodes are not supported yet, except in simulations',
    );
  });

  test('keep the time that their copies have for notices, and name times that are none', () => {
    const operations = `<operations><op id="o1" name="notify" interval="0" timeout="90"/>
      <op id="o2" name="start" interval="0" timeout="INFINITY"/></operations>`;
    const { config, said } = imported({ resources: dummy('mq', operations) });
    expect(config.resources[0]).toMatchObject({ operations: { notifyTimeoutMs: 90_000 } });
    expect(said.join()).toContain('timeout=INFINITY of start is not a time');
  });

  test('keep parameters that are called like a setting', () => {
    const set = `<instance_attributes id="a">${pairs({ 'master-max': '1' })}</instance_attributes>`;
    const { config, said } = imported({ resources: dummy('x', set) });
    expect(config.resources[0]).toMatchObject({ parameters: { 'master-max': '1' } });
    expect(said.join()).toContain('a setting belongs in meta_attributes');
  });
});

test('times without a zone are named: they were local, and are UTC here', () => {
  const rule = (date: string): string =>
    `<rsc_location id="l" rsc="web"><rule id="r" score="9">${date}</rule></rsc_location>`;
  const said = (date: string): string =>
    imported({ resources: dummy('web'), constraints: rule(date) }).said.join();
  const hours =
    '<date_expression id="d" operation="date_spec"><date_spec id="s" hours="8-17"/></date_expression>';
  expect(said(hours)).toContain('hours=8-17 was the local time of the nodes');
  const end = (time: string): string => `<date_expression id="d" operation="lt" end="${time}"/>`;
  expect(said(end('2026-12-24 18:00'))).toContain('end=2026-12-24 18:00 was the local time');
  expect(said(end('2026-12-24T18:00:00+01:00'))).not.toContain('local time');
});

test('a pattern is for resources, not for the templates of others', () => {
  const template = '<template id="web-base" class="ocf" provider="pacemaker" type="Dummy"/>';
  const { config } = imported({
    resources: `${template}<primitive id="mail" template="web-base"/>${dummy('web-shop')}`,
    constraints: '<rsc_location id="l" rsc-pattern="^web" node="alpha" score="5"/>',
  });
  expect(config.rules).toMatchObject([{ resource: 'web-shop', node: 'alpha', score: 5 }]);
});

describe('settings of clones', () => {
  const clone = (id: string, meta: string): string =>
    `<clone id="${id}">${meta}${dummy(`${id}-one`)}</clone>`;
  const metas = (id: string, texts: Readonly<Record<string, string>>, rule: string = ''): string =>
    `<meta_attributes id="${id}">${rule}${pairs(texts)}</meta_attributes>`;
  const rule = (id: string): string =>
    `<rule id="${id}" score="0"><date_expression id="${id}d" operation="gt" start="2020-01-01"/></rule>`;

  test('among the defaults count for each clone that does not set them itself', () => {
    const { config, said } = imported({
      resources: clone('web', '') + clone('db', metas('m', { interleave: 'false' })),
      more: `<rsc_defaults>${metas('d', { interleave: 'true', 'clone-max': '2' })}</rsc_defaults>`,
    });
    expect(config.resources).toMatchObject([
      { id: 'web', interleave: true, max: 2 },
      { id: 'db', interleave: false, max: 2 },
    ]);
    expect(said.join()).toContain('interleave=true is a setting of each clone now');
  });

  test('that depend on a condition are named', () => {
    const { said } = imported({
      resources: clone('web', metas('m', { interleave: 'true' }, rule('r'))),
      more: `<rsc_defaults>${metas('d', { notify: 'true' }, rule('s'))}</rsc_defaults>`,
    });
    expect(said).toContain('clones.web: interleave=true cannot depend on a condition');
    expect(said).toContain('defaults.resources: notify=true cannot depend on a condition');
  });
});

describe('options of the cluster', () => {
  test.each([
    { 'fencing-enabled': 'true', 'stonith-enabled': 'false' },
    { 'stonith-enabled': 'false', 'fencing-enabled': 'true' },
  ])('count by their names of today before the older ones: %j', (texts) => {
    const resources = fence('power', 'fence_apc', { pcmk_host_list: 'alpha bravo' });
    const { config, said } = imported({ options: pairs(texts), resources });
    expect(config.options.takeover).toBe('fencing');
    expect(said).toContain('options: stonith-enabled=false: fencing-enabled counts instead');
  });

  test.each(['stop-orphan-actions', 'cancel-removed-actions', 'cluster-ipc-limit'])(
    'that have no counterpart, such as %s, are known as options of Pacemaker',
    (name) => {
      const options = pairs({ 'stonith-enabled': 'false', [name]: '700' });
      expect(imported({ options }).said.join()).toContain(`${name}=700 has no counterpart: `);
    },
  );
});
