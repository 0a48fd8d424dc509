import { describe, expect, test } from 'vitest';
import type { FenceDevice } from '../../../src/model/fencing/fencing.ts';
import { dummy, fence, imported, pairs } from './support.ts';

const on = { options: pairs({ 'stonith-enabled': 'true' }) };

function deviceOf(
  type: string,
  parameters: Readonly<Record<string, string>>,
  options: Readonly<Record<string, string>> = {},
): FenceDevice | undefined {
  const { config } = imported({
    options: pairs(options),
    resources: fence('power', type, parameters),
  });
  return config.fencing?.devices[0];
}

function plugsOf(map: string): Readonly<Record<string, string | undefined>> {
  const { targets = [] } = deviceOf('fence_apc_snmp', { pcmk_host_map: map }) ?? {};
  return Object.fromEntries(targets.map(({ node, plug }) => [node, plug]));
}

describe('the plugs of nodes', () => {
  test.each([
    ['alpha:1;bravo:2,3', { alpha: '1', bravo: '2,3' }],
    ['alpha=1 bravo=2;', { alpha: '1', bravo: '2' }],
    ['alpha:52\\:54\\:00;bravo:vm\\ two', { alpha: '52:54:00', bravo: 'vm two' }],
    ['alpha:52:54:00', { alpha: '52:54:00' }],
    ['ALPHA:1', { alpha: '1' }],
  ])('%s are read as Pacemaker reads them', (map, plugs) => {
    expect(plugsOf(map)).toEqual(plugs);
  });

  test('of a list beside a map are their names', () => {
    const parameters = { pcmk_host_map: 'alpha:1', pcmk_host_list: 'alpha,bravo' };
    expect(deviceOf('fence_virsh', parameters)?.targets).toEqual([
      { node: 'alpha', plug: '1' },
      { node: 'bravo', plug: 'bravo' },
    ]);
  });

  test('are guessed from the name of a device that says nothing of them', () => {
    const resources = fence('ipmi-bravo', 'fence_ipmilan', { ip: '192.0.2.8' });
    const { config, said } = imported({ ...on, resources });
    expect(config.fencing?.devices[0]?.targets).toEqual([{ node: 'bravo', plug: undefined }]);
    expect(said.join()).toContain('did not say which nodes it can fence: bravo, by its name');
  });
});

describe('the time of a device', () => {
  const ip = { ip: '192.0.2.8', pcmk_host_list: 'alpha' };
  test.each([
    [{}, {}, 60_000],
    [{}, { 'stonith-timeout': '150s' }, 150_000],
    [{ pcmk_off_timeout: '25' }, { 'stonith-timeout': '150s' }, 25_000],
    [{ pcmk_reboot_timeout: '900' }, {}, 600_000],
  ])('%j, with %j for all, becomes %i ms', (own, all, ms) => {
    expect(deviceOf('fence_ipmilan', { ...ip, ...own }, all)?.timeoutMs).toBe(ms);
  });

  test('is not shortened by a delay, which is left out', () => {
    const device = deviceOf('fence_ipmilan', { ...ip, delay: '15' });
    expect(device?.parameters).toEqual({ ip: '192.0.2.8' });
  });
});

describe('the levels', () => {
  const nodes = ['alpha', 'bravo', 'charlie']
    .map((name, i) => {
      const site = `<instance_attributes id="${name}-a">${pairs({ site: i === 0 ? 'north' : 'south' })}</instance_attributes>`;
      return `<node id="${i}" uname="${name}">${site}</node>`;
    })
    .join('');
  const two = fence('left', 'fence_apc', { ip: 'l' }) + fence('right', 'fence_apc', { ip: 'r' });
  const levels = (text: string) => `<fencing-topology>${text}</fencing-topology>`;

  test('for a pattern and for an attribute stand at each node that they fit; a name goes first', () => {
    const { config } = imported({
      ...on,
      nodes,
      resources: two,
      more: levels(`
        <fencing-level id="a" index="1" target-pattern="^(alpha|bravo)$" devices="left,right"/>
        <fencing-level id="b" index="2" target="alpha" devices="right"/>
        <fencing-level id="c" index="1" target="alpha" devices="left"/>
        <fencing-level id="d" index="1" target-attribute="site" target-value="south" devices="right"/>`),
    });
    expect(config.fencing?.levels).toEqual({
      alpha: [['left'], ['right']],
      bravo: [['left', 'right']],
      charlie: [['right']],
    });
  });

  test('with the same index are one, of which all devices must succeed', () => {
    const { config } = imported({
      ...on,
      nodes,
      resources: two,
      more: levels(`
        <fencing-level id="a" index="1" target="alpha" devices="left"/>
        <fencing-level id="b" index="1" target="alpha" devices="right,left"/>
        <fencing-level id="c" index="2" target="alpha" devices="right"/>
        <fencing-level id="d" index="1" target="bravo" devices="left"/>
        <fencing-level id="e" index="1" target="bravo" devices="gone"/>`),
    });
    expect(config.fencing?.levels).toEqual({ alpha: [['left', 'right'], ['right']] });
    const targets = config.fencing?.devices.map((device) => device.targets.map(({ node }) => node));
    expect(targets).toEqual([
      ['alpha', 'charlie'],
      ['alpha', 'charlie'],
    ]);
  });

  test('with an index that Pacemaker ignores are left out', () => {
    const { config, said } = imported({
      ...on,
      nodes,
      resources: two,
      more: levels(`
        <fencing-level id="a" index="0" target="alpha" devices="left"/>
        <fencing-level id="b" index="9" target="alpha" devices="right"/>`),
    });
    expect(config.fencing?.levels).toEqual({ alpha: [['right']] });
    expect(said.join()).toContain('level left: Pacemaker ignores it, because its index (0)');
  });

  test('that lack a device keep a device that lists its nodes itself from fencing the node', () => {
    const { config, said } = imported({
      ...on,
      nodes,
      resources: fence('left', 'fence_apc', { ip: 'l', pcmk_host_check: 'dynamic-list' }),
      more: levels('<fencing-level id="a" index="1" target="alpha" devices="left,right"/>'),
    });
    expect(config.fencing?.devices).toMatchObject([
      {
        id: 'left',
        targets: [
          { node: 'bravo', plug: 'bravo' },
          { node: 'charlie', plug: 'charlie' },
        ],
      },
    ]);
    expect(said.join()).toContain('They are named here, without alpha');
  });

  test('of which a device is missing leave no single outlet as a proof', () => {
    const { config, said } = imported({
      ...on,
      nodes,
      resources: two.replace(
        'class="stonith" type="fence_apc"',
        'class="stonith" type="external/nut"',
      ),
      more: levels('<fencing-level id="a" index="1" target="alpha" devices="left,right"/>'),
    });
    expect(
      config.fencing?.devices.map(({ id, targets }) => [id, targets.map(({ node }) => node)]),
    ).toEqual([['right', ['bravo', 'charlie']]]);
    expect(said.join()).toContain('level left,right: there is no fence device left here');
  });
});

describe('devices of cluster-glue', () => {
  test('become those of fence-agents, with their parameters', () => {
    expect(deviceOf('external/sbd', { sbd_device: '/dev/shared' })).toMatchObject({
      disks: ['/dev/shared'],
      targets: [{ node: 'alpha' }, { node: 'bravo' }],
    });
    const ipmi = {
      hostname: 'bravo',
      ipaddr: '192.0.2.8',
      userid: 'admin',
      passwd: 'x',
      interface: 'lanplus',
    };
    expect(deviceOf('external/ipmi', ipmi)).toMatchObject({
      agent: 'fence_ipmilan',
      parameters: { ip: '192.0.2.8', username: 'admin', lanplus: 'true' },
      secrets: { password: '/etc/holdfast/fence/power-password' },
      targets: [{ node: 'bravo' }],
    });
    expect(deviceOf('external/vcenter', { HOSTLIST: 'alpha=vm1;bravo=vm2' })?.targets).toEqual([
      { node: 'alpha', plug: 'vm1' },
      { node: 'bravo', plug: 'vm2' },
    ]);
  });

  test('without a successor are named, and fencing is off without any', () => {
    const { config, said } = imported({ ...on, resources: fence('x', 'external/nut', {}) });
    expect(config.options.takeover).toBe('lease');
    expect(said.join()).toContain('x: external/nut is not in the fence-agents packages');
    expect(said.join()).toContain('fencing was on without a device that can be taken over');
  });
});

test('the watchdog device of Pacemaker is left out', () => {
  const { config, said } = imported({
    ...on,
    resources: fence('dog', 'fence_watchdog', { pcmk_host_list: 'alpha bravo' }),
  });
  expect(config.fencing?.devices ?? []).toEqual([]);
  expect(config.options.takeover).toBe('lease');
  expect(said.join()).toContain('dog: only Pacemaker can fence with fence_watchdog');
});

test('a device that was disabled does not come back', () => {
  const off = `<meta_attributes id="m">${pairs({ 'target-role': 'Stopped' })}</meta_attributes>`;
  const resources = fence('power', 'fence_apc', { ip: 'x' }).replace(
    '</primitive>',
    `${off}</primitive>`,
  );
  expect(imported({ ...on, resources }).config.fencing?.devices ?? []).toEqual([]);
});

test('a node from which a rule bans a device does not run it', () => {
  const { config } = imported({
    ...on,
    resources: fence('pdu', 'fence_apc', { pcmk_host_map: 'alpha:1;bravo:2' }),
    constraints: '<rsc_location id="l" rsc="pdu" node="alpha" score="-INFINITY"/>',
  });
  expect(config.fencing?.devices[0]?.runners).toEqual(['bravo']);
});

test.each([
  ['alpha', ['alpha'], 'rule not-alpha: not needed, because a node never fences itself'],
  ['alpha,bravo', ['alpha'], 'rule not-alpha has become `run-on`'],
  ['alpha', ['alpha', 'bravo'], 'rule not-bravo: with it no node could run power'],
])('a rule that bans a device for %s from %j gets a comment', (list, banned, words) => {
  const { said } = imported({
    ...on,
    resources: fence('power', 'fence_ipmilan', { pcmk_host_list: list }),
    constraints: banned
      .map(
        (node) => `<rsc_location id="not-${node}" rsc="power" node="${node}" score="-INFINITY"/>`,
      )
      .join(''),
  });
  expect(said).toContainEqual(expect.stringContaining(words));
});

describe('two nodes', () => {
  const boards = ['alpha', 'bravo']
    .map((name) => fence(`ipmi-${name}`, 'fence_ipmilan', { pcmk_host_list: name }))
    .join('');

  test('with a device for each go on alone, as before', () => {
    const { options } = imported({ ...on, resources: boards }).config;
    expect(options).toMatchObject({ takeover: 'fencing', twoNode: true, onLeaseLost: 'keep' });
  });

  const delayed = (alpha: Readonly<Record<string, string>>): string =>
    fence('ipmi-alpha', 'fence_ipmilan', { pcmk_host_list: 'alpha', ...alpha }) +
    fence('ipmi-bravo', 'fence_ipmilan', { pcmk_host_list: 'bravo' });

  test.each([
    [{}, {}, 5000, ''],
    [{ 'priority-fencing-delay': '15s' }, {}, 15_000, 'was priority-fencing-delay=15s'],
    [{ 'priority-fencing-delay': '3' }, { pcmk_delay_base: '1s' }, 3000, 'pcmk_delay_base=1s is'],
    [{}, { pcmk_delay_base: '20s' }, 20_000, 'pcmk_delay_base=20s is `two-node-delay`'],
    [{}, { pcmk_delay_base: 'alpha:0s;bravo:10s' }, 10_000, 'alpha:0s;bravo:10s is'],
    [{}, { delay: '10' }, 10_000, 'delay=10 is `two-node-delay`'],
    [{}, { pcmk_delay_max: '30s' }, 5000, 'pcmk_delay_max=30s: instead of a random delay'],
  ])(
    'with %j and a device with %j wait %i ms before they fence each other',
    (options, alpha, ms, note) => {
      const { config, said } = imported({
        options: pairs({ 'stonith-enabled': 'true', ...options }),
        resources: delayed(alpha),
      });
      expect(config.options.twoNodeDelayMs).toBe(ms);
      expect(said.join()).toContain(note);
    },
  );

  test('and a third need no delay, since only a majority fences', () => {
    const { config, said } = imported({
      options: pairs({ 'stonith-enabled': 'true', 'priority-fencing-delay': '15s' }),
      nodes: ['alpha', 'bravo', 'charlie']
        .map((name, i) => `<node id="${i}" uname="${name}"/>`)
        .join(''),
      resources: delayed({ pcmk_delay_base: '20s' }),
    });
    expect(config.options.twoNodeDelayMs).toBe(5000);
    expect(said.join()).toContain(
      'options: priority-fencing-delay=15s is needed in the two-node mode only',
    );
    expect(said.join()).toContain('pcmk_delay_base=20s is needed in the two-node mode only');
  });

  test('with sbd continue alone by its disks, which have to be initialized', () => {
    const resources = fence('sbd', 'fence_sbd', { devices: '/dev/a,/dev/b;/dev/c' });
    const { config, said } = imported({ ...on, resources });
    expect(config.options).toMatchObject({ takeover: 'fencing', twoNode: true });
    expect(config.fencing?.devices).toMatchObject([{ disks: ['/dev/a', '/dev/b', '/dev/c'] }]);
    expect(said.join()).toContain('holdfast fence init sbd --overwrite');
  });

  test('with sbd as on SUSE are asked for the disks, which Pacemaker does not know', () => {
    const { said } = imported({ ...on, resources: fence('sbd', 'external/sbd', {}) });
    expect(said.join()).toContain('SBD_DEVICE in /etc/sysconfig/sbd');
  });

  test('without are warned of the loss that stops everything, and told the ways out', () => {
    const { config, said } = imported({ resources: dummy('web') });
    expect(config.options.twoNode).toBe(false);
    expect(said.join()).toMatch(/when that one is lost, the other stops everything.*role: witness/);
  });

  test('that ignored the quorum are told that they cannot here', () => {
    const options = pairs({ 'stonith-enabled': 'false', 'no-quorum-policy': 'ignore' });
    expect(imported({ options }).said.join()).toContain('`without-quorum: ignore` has no effect');
  });
});

test('two nodes with fence_kdump and a power device are asked to use the two-node mode', () => {
  const both = { pcmk_host_list: 'alpha,bravo' };
  const resources = fence('dump', 'fence_kdump', both) + fence('power', 'fence_virsh', both);
  const { config, text } = imported({ ...on, resources });
  expect(text).toContain('two-node: true');
  expect(config.options).toMatchObject({ twoNode: true, takeover: 'fencing' });
});
