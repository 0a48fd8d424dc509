import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import {
  optionOf,
  withIncluded,
} from '../../../../src/features/adopt/provision/keepalived-files.ts';
import { withLeasedAddresses } from '../../../../src/features/adopt/provision/leased-addresses.ts';
import {
  cibDigest,
  disturbances,
  hasRemoteNodes,
  heldNodes,
  nodesOf,
  withoutHold,
} from '../../../../src/features/adopt/provision/pacemaker-cib.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { allPrimitives } from '../../../../src/model/resources/resources.ts';
import { runOrThrow } from '../../../lab/command.ts';

describe('the files of keepalived', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-sources-'));
  afterAll(() => rmSync(directory, { recursive: true }));
  const remote = {
    readOrThrow: (_what: string, script: string) => runOrThrow(['sh', '-c', script]),
  };

  test('includes are followed: relative, absolute, with patterns and in a circle', async () => {
    const files = {
      'keepalived.conf': `include conf.d/{a,b}*.conf # two\n  includer "${directory}/it's $(here).conf"\ninclude missing.conf`,
      'conf.d/a1.conf': 'include ../keepalived.conf\ninclude deep/*/x.conf',
      'conf.d/b.conf': '',
      'conf.d/deep/one/x.conf': 'x',
      "it's $(here).conf": 'y',
      'conf.d/other.conf': 'z',
    };
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    const read = [...(await withIncluded(remote, join(directory, 'keepalived.conf')))];
    const { 'conf.d/other.conf': _other, ...wanted } = files;
    expect(
      Object.fromEntries(
        read.map(([path, bytes]) => [path.slice(directory.length + 1), String(bytes)]),
      ),
    ).toEqual(wanted);
  });

  test.each([
    ['-f /a'],
    ['-f/a'],
    ['-Df /a'],
    ['--use-file /a'],
    ['--use-file=/a'],
    ['-f /b -D -f /a'],
  ])('%s names the file', (line) => {
    expect(optionOf(['keepalived', '--dont-fork', ...line.split(' '), '-D'], 'f', 'use-file')).toBe(
      '/a',
    );
  });

  test('other options name no file', () => {
    expect(optionOf(['keepalived', '--dont-fork', '-ifoo'], 'f', 'use-file')).toBeUndefined();
  });
});

describe('the CIB', () => {
  const cib = `<cib epoch="7">
  <configuration>
    <crm_config>
      <nvpair id="a" name="last-lrm-refresh" value="1"/>
      <nvpair id="b" name="stonith-enabled" value="false"/>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha.example.org">
        <nvpair id="c" name="postgres-data-status" value="LATEST"/>
        <nvpair id="d" name="maintenance" value="off"/>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="systemd" type="nginx"/>
    </resources>
  </configuration>
  <status>
    <node_state id="1" uname="alpha.example.org">
      <nvpair id="status-1-maintenance" name="maintenance" value="true"/>
    </node_state>
  </status>
</cib>`;

  test('its digest follows the administrator, and not the agents', () => {
    const differs = ([from, to]: readonly [string, string]) =>
      cibDigest(cib.replace(from, to)) !== cibDigest(cib);
    const byPrograms = [
      ['"7"', '"8"'],
      ['LATEST', 'DISCONNECT'],
      ['value="1"', 'value="2"'],
      ['"true"', '"no"'],
    ] as const;
    const byPeople = [
      ['nginx', 'apache2'],
      ['"off"', '"on"'],
      ['"false"', '"true"'],
    ] as const;
    expect(byPrograms.filter(differs)).toEqual([]);
    expect(byPeople.filter(differs)).toEqual(byPeople);
  });

  test('only the transient maintenance is a hold', () => {
    expect([heldNodes(cib), heldNodes(withoutHold(cib))]).toEqual([1, 0]);
    expect(cibDigest(withoutHold(cib))).toBe(cibDigest(cib));
  });

  test('its nodes and remote nodes are found', () => {
    expect(nodesOf(cib)).toEqual(['alpha.example.org']);
    const remote = cib.replace(
      'class="systemd" type="nginx"',
      'type="remote" class="ocf" provider="pacemaker"',
    );
    expect([cib, remote].map(hasRemoteNodes)).toEqual([false, true]);
  });

  test('a start disturbs nothing, a move does', () => {
    const simulation = `Current cluster status:
  * Node List:

Transition Summary:
  * Start      mail     (          bravo )
  * Move       web      ( bravo -> alpha )
  * Stop       ip       (          bravo )  due to node availability
`;
    expect(disturbances(simulation)).toEqual([
      'Move web (bravo -> alpha)',
      'Stop ip (bravo) due to node availability',
    ]);
  });
});

test('IPaddr2 becomes the agent address, unless that would lose a parameter', () => {
  const text = `cluster: shop
resources:
  plain: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 192.0.2.1, cidr_netmask: "24", nic: eth0 }, monitor: { every: 5s } }
  dotted: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 192.0.2.2, cidr_netmask: 255.255.255.0 } }
  lvs: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 192.0.2.3, lvs_support: "true" } }
  cloned: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 192.0.2.4 } }
clones: { all: { of: cloned } }
`;
  const configOf = (yaml: string) => {
    const read = readConfig(yaml);
    if (read.kind !== 'valid') throw new Error(JSON.stringify(read.problems));
    return read.config;
  };
  const result = withLeasedAddresses(text, configOf(text));
  expect(result.changed).toEqual(['plain']);
  const plain = allPrimitives(configOf(result.text)).find(({ id }) => id === 'plain');
  expect([plain?.agent, plain?.parameters]).toEqual([
    { kind: 'address' },
    { ip: '192.0.2.1/24', device: 'eth0' },
  ]);
});
