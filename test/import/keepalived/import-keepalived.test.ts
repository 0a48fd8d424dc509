import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { configOf, importSample, sampleFiles, samples, testdata, textFile } from './samples.ts';

const rewrites = process.env.HOLDFAST_REWRITE === '1';

describe.each(Object.keys(samples))('the sample %s', (name) => {
  test('becomes the configuration in its golden file, which has no problem', () => {
    const result = importSample(name);
    expect(result.problems).toEqual([]);
    expect(configRemarks(result.text, configOf(result))).toEqual([]);
    const file = join(testdata, `${name}.yaml`);
    if (rewrites) writeFileSync(file, result.text);
    else expect(result.text).toBe(readFileSync(file, 'utf8'));
  });

  test('has no line that could be missing or different without a trace', () => {
    const [file] = sampleFiles(name);
    if (file === undefined) throw new Error('the sample has no file');
    const lines = file.bytes.toString('latin1').split('\n');
    const outcome = (changed: readonly string[]): string => {
      const bytes = Buffer.from(changed.join('\n'), 'latin1');
      try {
        return JSON.stringify(importKeepalived([{ ...file, bytes }]));
      } catch (error) {
        return String(error);
      }
    };
    const whole = outcome(lines);
    const leftOut = insideLeftOut(lines);
    const lost = lines.filter((line, i) => {
      const setting = line.replace(/[#!].*/s, '').trim();
      if (/^[{}]?$/.test(setting) || leftOut.has(i)) return false;
      const others = ['', `${setting}x`, setting.replace(/\d+/, '77'), 'frobnicate'];
      return others.every((other) => outcome(lines.with(i, other)) === whole);
    });
    expect(lost).toEqual([]);
  });
});

/** Lines inside blocks that are left out as a whole. */
function insideLeftOut(lines: readonly string[]): ReadonlySet<number> {
  const inside = new Set<number>();
  let depth = 0;
  for (const [i, line] of lines.entries()) {
    if (depth > 0) inside.add(i);
    const begins = /^\s*(?:authentication|unicast_peer)\b/.test(line);
    if (depth === 0 && !begins) continue;
    depth += line.split('{').length - line.split('}').length;
  }
  return inside;
}

const instance = (settings: string): string =>
  `vrrp_instance VI_1 {\n interface eth0\n virtual_ipaddress {\n 192.0.2.1/24\n }\n${settings}\n}\n`;

test('only a comment may be in another encoding than UTF-8', () => {
  const file = textFile(instance('priority 150'));
  const imported = (lines: string) =>
    importKeepalived([{ ...file, bytes: Buffer.from(instance(lines), 'latin1') }]);
  expect(imported('priority 150 # Gr\u00fc\u00dfe')).toEqual(importKeepalived([file]));
  expect(() => imported('notify_master /opt/gr\u00fc\u00dfe')).toThrow('not a text in UTF-8');
});

test.each([
  ['/etc/keepalived/check_nginx.sh', true],
  ['pidof nginx || /usr/sbin/nginx', true],
  ['/usr/bin/killall -0 nginx', false],
  ['curl -s http://localhost/ | grep -q ok', false],
])('the check script %s gets a note about the programs that it starts: %s', (script, isNoted) => {
  const text = `vrrp_script chk {\n script "${script}"\n}\n${instance('track_script {\n chk\n}')}`;
  expect(importKeepalived([textFile(text)]).text.includes('belongs to the check')).toBe(isNoted);
});

test('the script for routes that earlier versions wrote gets a warning', () => {
  const text = `cluster: shop
resources:
  VI_1-routes:
    agent: process
    with:
      command: |
        ip route add 198.51.100.0/24 via 192.0.2.254 || exit
        ip rule add from 10.1.0.0/16 table 100 || exit
        while :; do sleep 3600 & wait $!; done
      shell: yes
`;
  const remarks = configRemarks(text, configOf({ ...importSample('pair'), text }));
  expect(remarks).toMatchObject([{ message: expect.stringContaining('its routes are lost') }]);
});

test.each([
  ['use_vmac', '192.0.2.2', { mac: '00:00:5e:00:01:33', 'mac-device': 'vrrp.51' }],
  ['use_vmac gw 02:AA:00:00:00', '192.0.2.2', { mac: '02:aa:00:00:00:33', 'mac-device': 'gw' }],
  ['use_vmac', '192.0.2.2 label eth0:gw', { 'mac-device': 'vrrp.51', label: 'eth0:gw' }],
  ['use_vmac', '198.51.100.2 dev eth1', { device: 'eth1' }],
  [
    'use_vmac\nuse_vmac_addr',
    '198.51.100.2 dev eth1',
    { device: 'eth1', 'mac-device': 'vrrp1.51' },
  ],
  ['use_vmac', '2001:db8::2 use_vmac', { mac: '00:00:5e:00:02:33', 'mac-device': 'vrrp6.51' }],
])('with %j, the further address %s has %j', (setting, address, expected) => {
  const more = `virtual_router_id 51\n${setting}\nvirtual_ipaddress_excluded {\n${address}\n}`;
  const { parameters = {} } =
    allPrimitives(configOf(importKeepalived([textFile(instance(more))]))).at(-1) ?? {};
  expect(parameters).toMatchObject(expected);
  expect('mac' in parameters).toBe('mac-device' in expected);
});

test.each([
  ['preempt_delay 30', 30_000],
  ['preempt_delay 30\nstate MASTER', undefined],
  ['preempt_delay 30\nnopreempt', undefined],
])('the failback with %j waits for %s ms', (settings, ms) => {
  const [address] = configOf(importKeepalived([textFile(instance(settings))])).resources;
  expect(address?.meta.returnAfterMs).toBe(ms);
});

test('scripts that differ between the nodes do not leak to the other node', () => {
  const files = Object.entries({ alpha: 'notify_master /a nobody', bravo: 'notify_backup /b' }).map(
    ([node, settings]) => ({ ...textFile(instance(settings), node), node }),
  );
  expect(parse(importKeepalived(files).text).resources['VI_1-notify'].variants).toEqual([
    { when: 'node = bravo', with: { master: '', user: 'root', backup: '/b' } },
  ]);
});

test('a password is never repeated', () => {
  expect(JSON.stringify(importSample('pair'))).not.toContain('s3cret');
});

test('an instance with another name is the same on two nodes by its router id', () => {
  const [alpha, bravo] = ['first', 'second'].map((name, i) => ({
    ...textFile(instance(`virtual_router_id 5\npriority ${200 - i}`).replace('VI_1', name), name),
    node: name,
  }));
  if (alpha === undefined || bravo === undefined) throw new Error('two files are needed');
  const result = importKeepalived([alpha, bravo]);
  expect(configOf(result).resources).toHaveLength(1);
  expect(configOf(result).rules).toMatchObject([{ node: 'first', score: 10 }]);
});

test('parameters may contain each other and several lines', () => {
  const text = `$BASE=192.0.\${PART}
$PART=2
$VIP= \\
virtual_ipaddress { \\
  \${BASE}.7/24 \\
  @bravo 192.0.2.8/24 \\
}
vrrp_instance VI_1 {
  interface eth0
  $VIP
}`;
  expect(configOf(importKeepalived([textFile(text)])).resources).toMatchObject([
    { parameters: { ip: '192.0.2.7/24' } },
  ]);
});

describe('a mistake is named with its file and line', () => {
  test.each([
    [
      'vrrp_instance VI_1 {\n priority 100\nvrrp_instance VI_2 {\n priority 90\n}',
      "line 1: the '{' of 'vrrp_instance VI_1' is never closed: add a '}' before 'vrrp_instance VI_2' in line 3",
    ],
    [
      'vrrp_instance VI_1 {\n authentication {\n virtual_ipaddress {\n 192.0.2.1\n }\n}',
      "line 2: the '{' of 'authentication' is never closed: add a '}' before 'virtual_ipaddress' in line 3",
    ],
    ['\n{\n}', "line 2: '{' belongs to no setting"],
    ['\n\ninclude gone.conf\n', 'line 3: there is no file gone.conf to include'],
    ['', 'line 1: the file has no settings'],
    ['! nothing but a comment\n', 'line 1: the file has no settings'],
    ['\x7fELF\0\0', 'line 1: this is not a text in UTF-8'],
    ['cluster: demo\n', "line 1: 'cluster:' is no setting of keepalived"],
    [`$A=\${A}x\nglobal_defs {\n router_id $A\n}`, 'line 3: a parameter contains itself'],
    ['~SEQ(A, 1, 3) vrrp_instance x', 'line 1: ~SEQ is not supported'],
  ])('%j', (text, words) => {
    expect(() => importKeepalived([textFile(text)])).toThrow(`keepalived.conf, ${words}`);
  });
});
