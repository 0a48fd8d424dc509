import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Imported } from '../../../src/import/import-text.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';

// What crmsh 5.0 and pcs 0.10, 0.11 and 0.12 print for everything.xml; pcs knows no templates.
const testdata = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'testdata', name), 'utf8');
const xml = testdata('everything.xml');
const withoutTemplate = xml
  .replace(/<template[\s\S]*?<\/template>/, '')
  .replace('template="any"', 'class="ocf" provider="pacemaker" type="Dummy"');

function read(text: string): Imported {
  return importConfig(parseCib(text), 1_795_000_000, 'cluster');
}

type Item = { readonly id: string };

/** The names of what is not the same, among resources, rules, fence devices and alerts. */
function differences(text: string, original: string): readonly string[] {
  const one = read(original).config;
  const other = read(text).config;
  const compare = (a: readonly Item[] = [], b: readonly Item[] = []): readonly string[] => {
    const known = new Map(b.map((item) => [item.id, JSON.stringify(item)]));
    const names = new Set([...a, ...b].map(({ id }) => id));
    const own = new Map(a.map((item) => [item.id, JSON.stringify(item)]));
    return [...names].filter((id) => own.get(id) !== known.get(id));
  };
  return [
    ...compare(one.resources, other.resources),
    ...compare(one.rules, other.rules),
    ...compare(one.fencing?.devices, other.fencing?.devices),
    ...compare(one.alerts, other.alerts),
    ...(JSON.stringify(one.options) === JSON.stringify(other.options) ? [] : ['options']),
    ...(JSON.stringify(one.defaults) === JSON.stringify(other.defaults) ? [] : ['defaults']),
  ];
}

describe('the text of crmsh', () => {
  test('means what the XML means, except for a reference that it leaves open and a type', () => {
    expect(differences(testdata('everything.crm'), xml)).toEqual(['ip', 'again']);
    const { notes } = read(testdata('everything.crm'));
    expect(notes.map(({ text }) => text)).toContain(
      'a reference to ip-m, which is not in the file',
    );
  });

  test('is read as people type it', () => {
    const { config, notes } = read(`
      crm(live)configure# # moved in March
      \u001b[32mprimitive\u001b[0m web ocf:heartbeat:nginx params configfile='/etc/my site.conf' \\
        op monitor interval=10s OCF_CHECK_LEVEL=10
      # the addresses
      primitive ip IPaddr2 ip="192.0.2.10" meta target-role=Stopped
      ms data db meta master-max=2
      primitive db pgsql
      colocation together inf: ip data:Master
      order later 0: data:promote ip
      order sets ( web ip ) data
      location home web rule -inf: not_defined pingd or pingd number:lte 0
      fencing_topology power
      verify
    `);
    expect(config.resources).toMatchObject([
      {
        id: 'web',
        parameters: { configfile: '/etc/my site.conf' },
        operations: { monitors: [{ depth: 10 }] },
      },
      { id: 'ip', parameters: { ip: '192.0.2.10' }, meta: { targetRole: 'stopped' } },
      { id: 'data', of: { id: 'db' }, promotable: { max: 2 } },
    ]);
    expect(config.rules).toMatchObject([
      {
        id: 'together',
        dependent: 'ip',
        primary: 'data',
        primaryRole: 'promoted',
        score: 1_000_000,
      },
      { id: 'later', strength: 'optional', firstAction: 'promote' },
      {
        id: 'sets',
        sets: [{ resources: ['web', 'ip'], sequential: false }, { resources: ['data'] }],
      },
      { id: 'home', when: { kind: 'any' }, score: -1_000_000 },
    ]);
    const said = notes.map(({ kind, path, text }) => `${kind} ${path.join('.')}: ${text}`);
    expect(said).toContain('comment resources.ip: the addresses');
    expect(said).toContain('left-out : <verify> has no place in <configuration>');
  });

  const outlets = (topology: string): string => `
    primitive left stonith:fence_apc params ip=192.0.2.1 pcmk_host_list="alpha bravo"
    primitive right stonith:fence_apc params ip=192.0.2.2 pcmk_host_list="alpha bravo"
    fencing_topology ${topology}`;

  test('without its nodes keeps the fencing levels for all nodes', () => {
    const both = [['left', 'right']];
    expect(read(outlets('left,right')).config.fencing?.levels).toEqual({
      alpha: both,
      bravo: both,
    });
  });

  test('names fencing levels that no node uses', () => {
    const { notes } = read('fencing_topology power');
    expect(notes.map(({ text }) => text)).toContain('level for nodes that fit .*: no node uses it');
  });

  test.each([
    ['primitive web nginx params a="b', 'line 1: a quote has no end'],
    ['primitive web nginx \\', 'it is cut off: its last line ends with a backslash'],
    ['\nprimitive web nginx params a=\u201cb c\u201d', 'line 2: typographic quotes'],
    ['location l web alpha', 'line 1: SCORE: NODE or a rule is expected here'],
    ['colocation c web db', 'line 1: SCORE: is expected here'],
    ['order o extra=1 web', 'line 1: extra=1 stands outside of a set'],
  ])('%j is refused with its line', (text, words) => {
    expect(() => read(`${text}`)).toThrow(words);
  });
});

describe('the output of pcs config', () => {
  // `again` has its settings by reference, `ip` some under a condition; alerts do not say what they are for.
  const always = ['ip', 'again'];

  test.each([
    // Its resources do not say what they use.
    ['0.10', ['plain', ...always, 'l2', 'l5', 'mail', 'mail-2']],
    ['0.11', [...always, 'l2', 'l5', 'mail', 'mail-2']],
    // Its sets are sorted, and colocations do not say their node attribute.
    ['0.12', [...always, 'l2', 'l5', 'k1', 'k2', 's2', 'mail', 'mail-2']],
  ])('of version %s means what the XML means, as far as it says it', (version, missing) => {
    const text = testdata(`everything.pcs-${version}`);
    expect(differences(text, withoutTemplate)).toEqual(missing);
    const [first] = read(text).notes;
    expect(first).toMatchObject({ kind: 'left-out', path: [] });
    expect(first?.text).toMatch(
      /^pcs config does not print attributes, standby and capacity of nodes/,
    );
  });

  test.each([
    ['0.10', 'Target: alpha', 'Level 1 - left,right'],
    ['0.12', 'Target (node): alpha', 'Level 1: left right'],
  ])('of version %s names several devices of one fencing level', (_version, target, level) => {
    const { config } = read(`Cluster Name: shop
Pacemaker Nodes:
 alpha bravo

Stonith Devices:
  Resource: left (class=stonith type=fence_apc)
    Attributes: left-a
      pcmk_host_list=alpha
  Resource: right (class=stonith type=fence_apc)
    Attributes: right-a
      pcmk_host_list=alpha

Fencing Levels:
  ${target}
    ${level}
`);
    expect(config.fencing?.levels).toEqual({ alpha: [['left', 'right']] });
  });

  test('with places in one line, as version 0.9 has them, is read', () => {
    const { config } = read(`Cluster Name: shop
Pacemaker Nodes:
 alpha bravo
Resources:
 Resource: web (class=ocf provider=heartbeat type=nginx)
  Operations: monitor interval=10s (web-monitor)
Stonith Devices:
Location Constraints:
  Resource: web
    Enabled on: alpha (score:50) (id:home)
    Disabled on: bravo (score:-INFINITY) (id:away)
Resources Defaults:
 resource-stickiness: 100
Cluster Properties:
 stonith-enabled: false
`);
    expect(config).toMatchObject({
      name: 'shop',
      nodes: { alpha: {}, bravo: {} },
      rules: [
        { id: 'home', node: 'alpha', score: 50 },
        { id: 'away', node: 'bravo', score: -1_000_000 },
      ],
      defaults: { resources: [{ meta: { stickiness: 100 } }] },
    });
  });
});
