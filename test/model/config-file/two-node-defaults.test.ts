import { describe, expect, test } from 'vitest';
import type { ClusterConfig, ClusterOptions } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';

const device = (node: string, more = ''): string =>
  `    ipmi-${node}: { agent: fence_ipmilan, nodes: [${node}], with: { ip: 192.0.2.9 }${more} }\n`;
const both = `cluster: shop
resources: { web: { agent: "systemd:nginx" } }
fencing:
  devices:
${device('alpha')}${device('bravo')}`;

function configOf(text: string, defaults: 'present' | 'former' = 'present'): ClusterConfig {
  const read = readConfig(text, undefined, 'cluster', defaults);
  if (read.kind === 'valid') return read.config;
  throw new Error(JSON.stringify(read.problems));
}

type Mode = Pick<ClusterOptions, 'twoNode' | 'takeover' | 'onLeaseLost'>;
const modeOf = ({ options: { twoNode, takeover, onLeaseLost } }: ClusterConfig): Mode => ({
  twoNode,
  takeover,
  onLeaseLost,
});
const on: Mode = { twoNode: true, takeover: 'fencing', onLeaseLost: 'keep' };
const off: Mode = { twoNode: false, takeover: 'lease', onLeaseLost: 'stop' };

describe('two nodes that can switch each other off', () => {
  test('use the two-node mode', () => {
    expect(modeOf(configOf(both))).toEqual(on);
    expect(modeOf(configOf(`${both}nodes: { alpha: {}, bravo: {} }\n`))).toEqual(on);
  });

  test('with fence_kdump as a level only if the file says so, and never by it alone', () => {
    const dump = '    dump: { agent: fence_kdump, nodes: [alpha, bravo] }\n';
    expect(modeOf(configOf(both + dump))).toEqual(off);
    const asked = configOf(`${both}${dump}options: { two-node: true }\n`);
    expect(modeOf(asked)).toEqual(on);
    expect(modeOf(configOf(writeConfig(asked)))).toEqual(on);
    expect(modeOf(configOf(both.replace(device('bravo'), dump)))).toEqual(off);
  });

  test.each([
    ['two-node: false', off],
    ['takeover: lease', off],
    ['two-node: false, takeover: fencing', { ...off, takeover: 'fencing' }],
    ['takeover: fencing', on],
    ['two-node: true', on],
    ['on-lease-lost: stop', { ...on, onLeaseLost: 'stop' }],
  ] as const)('unless the file says otherwise: %s', (options, mode) => {
    expect(modeOf(configOf(`${both}options: { ${options} }\n`))).toEqual(mode);
  });

  test.each([
    ['only one of them has a device', both.replace(device('bravo'), '')],
    ['a device does not prove that a node is off', both.replace('fence_ipmilan', 'fence_sbd')],
    ['an agent only informs OpenStack', both.replace('fence_ipmilan', 'fence_evacuate')],
    ['nothing is known of a program', both.replace('fence_ipmilan', '/usr/local/bin/power')],
    ['a device only cuts off storage', both.replace('fence_ipmilan', 'fence_scsi')],
    [
      'a node is the only one that may run its own device',
      both.replace(device('bravo'), device('bravo', ', run-on: [bravo]')),
    ],
    ['there is a witness', `${both}nodes: { witness: { role: witness } }\n`],
    ['there is a third node', `${both}${device('charlie')}`],
  ])('not if %s', (_, text) => {
    expect(modeOf(configOf(text))).toEqual(off);
  });

  test.each(['on-lease-lost: keep', 'needs: quorum'])(
    'stop without a lease if a resource has a rule of its own: %s',
    (setting) => {
      const text = both.replace('"systemd:nginx"', `"systemd:nginx", ${setting}`);
      expect(modeOf(configOf(text))).toEqual({ ...on, onLeaseLost: 'stop' });
    },
  );
});

test.each([
  ['the present defaults', 'present'],
  ['the former defaults', 'former'],
] as const)('a configuration with %s is the same after it was written and read', (_, defaults) => {
  for (const options of [
    '',
    'options: { takeover: fencing }\n',
    'options: { on-lease-lost: stop }\n',
  ]) {
    const config = configOf(`${both}${options}`, defaults);
    expect(configOf(writeConfig(config))).toEqual(config);
  }
});

describe('a cluster of the first release', () => {
  const text = `${both}options: { takeover: fencing }\n`;
  const present = { config: configOf(text, 'former'), source: text, level: 5, size: 2 };
  const read = (changed: string, cluster = present): Mode => {
    const found = readForCluster(changed, cluster);
    return found.kind === 'valid' ? modeOf(found.config) : expect.fail('it is not valid');
  };
  const former: Mode = { ...off, takeover: 'fencing' };

  test('keeps its mode when something else is changed', () => {
    expect(modeOf(present.config)).toEqual(former);
    expect(read(text.replace('nginx', 'apache2'))).toEqual(former);
  });

  test('uses the two-node mode as soon as the file asks for it, and then has the present defaults', () => {
    const asked = text.replace('takeover: fencing', 'takeover: fencing, two-node: true');
    expect(read(asked)).toEqual({ ...on, onLeaseLost: 'stop' });
    const whole = asked.replace('two-node: true', 'two-node: true, on-lease-lost: keep');
    const next = { config: configOf(whole), source: whole, level: 5, size: 2 };
    expect(read(text, next)).toEqual(on);
  });

  test('has the present defaults if both nodes get their devices after the upgrade', () => {
    const before = both.slice(0, both.indexOf('fencing:'));
    const config = configOf(before, 'former');
    expect(read(both, { config, source: before, level: 5, size: 2 })).toEqual(on);
    // While some nodes have the former version, they would switch the mode off again with their next change.
    expect(read(both, { config, source: before, level: 4, size: 2 })).toEqual(off);
  });
});

test('a cluster of three nodes, of which only two have a device, does not wait for a device', () => {
  const config = configOf('cluster: shop\n');
  const read = readForCluster(both, { config, source: 'cluster: shop\n', level: 5, size: 3 });
  expect(read.kind === 'valid' && modeOf(read.config)).toEqual(off);
});
