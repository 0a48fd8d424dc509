import { describe, expect, test } from 'vitest';
import { checkSpanMs } from '../../../../src/features/adopt/provision/aftermath.ts';
import { actionsOnBystanders } from '../../../../src/features/adopt/provision/bystanders.ts';
import { unsavedProtocols } from '../../../../src/features/adopt/provision/next-boot.ts';
import {
  endedResources,
  keepsQuorum,
} from '../../../../src/features/adopt/provision/pacemaker-losses.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { resourceId } from '../../../../src/model/ids.ts';

describe('the protocols that a firewall forgets at a boot', () => {
  const open = 'present tcp dport 7400 accept\n';
  test.each([
    ['present tcp dport 22 accept', []],
    ['present tcp dport 17400 accept', []],
    [open, ['tcp', 'udp']],
    [`${open}saved # tcp dport 7400 accept`, ['tcp', 'udp']],
    [`${open}saved tcp dport { 22, 7400 } accept`, ['udp']],
    [`${open}saved meta l4proto { tcp, udp } th dport 7400 accept`, []],
    [`${open}saved define cluster = 7400`, []],
    ['present   services: holdfast ssh\nsaved   services: holdfast-sites ssh', ['tcp', 'udp']],
    ['present   services: ssh holdfast\nsaved   ports: 7400/tcp 7400/udp', []],
  ])('%j', (rules, missing) => {
    expect(unsavedProtocols(rules, 7400)).toEqual(missing);
  });
});

test.each([
  ['web', 'Recover web (alpha)', true],
  ['web', 'Move ip (alpha -> bravo)', true],
  ['web', 'Move db (alpha -> bravo)', false],
  ['web', 'Move gateway (alpha -> bravo)', false],
  ['web', "Fence (reboot) bravo 'web failed there'", false],
  ['dump', 'Restart db (alpha)', false],
  ['dump', 'Move db-ip (alpha -> bravo)', false],
  ['cache', 'Demote cache:0 (Promoted -> Unpromoted alpha)', false],
])('for a broken %s, finish allows "%s" by itself: %s', (broken, action, isAllowed) => {
  const read = readConfig(`cluster: shop
resources:
  ip: { agent: address, with: { ip: 192.0.2.1/24 } }
  db-ip: { agent: address, with: { ip: 192.0.2.2/24 } }
  gateway: { agent: address, with: { ip: 192.0.2.3/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:mariadb" }
  dump: { agent: "systemd:dump" }
  cache: { agent: "systemd:redis" }
groups: { data: { members: [db-ip, db, dump] } }
clones: { caches: { of: cache } }
rules: [together: { dependent: web, with: ip }]
`);
  if (read.kind !== 'valid') expect.fail(JSON.stringify(read.problems));
  const harmful = actionsOnBystanders([action], [resourceId(broken)], read.config);
  expect(harmful).toEqual(isAllowed ? [] : [action]);
});

describe('the failure of a node under Pacemaker', () => {
  test.each([
    [2, 1, '2Node Quorate WaitForAll', true],
    [3, 2, 'Quorate Qdevice', true],
    [2, 2, 'Quorate', false],
    [2, 2, 'Quorate AutoTieBreaker', undefined],
  ])('with %i votes, a quorum of %i and %s', (total, needed, flags, isQuorate) => {
    const report = `Total votes:      ${total}\nQuorum:           ${needed}  \nFlags:            ${flags}\n`;
    expect(keepsQuorum(report)).toBe(isQuorate);
  });

  test('ends the resources that are not active or not promoted afterwards', () => {
    const resource = (id: string, role: string, agent = 'ocf:heartbeat:Dummy'): string =>
      `<resource id="${id}" resource_agent="${agent}" role="${role}" active="${role !== 'Stopped'}"/>`;
    const before = [
      resource('ip', 'Started'),
      resource('web', 'Started'),
      resource('off', 'Stopped'),
    ];
    const copies = [resource('db:0', 'Promoted'), resource('db:1', 'Unpromoted')];
    const device = resource('ipmi', 'Started', 'stonith:fence_ipmilan');
    const after = [
      resource('ip', 'Started'),
      resource('web', 'Stopped'),
      resource('db:1', 'Unpromoted'),
    ];
    expect(endedResources([...before, ...copies, device].join(''), after.join(''))).toEqual([
      'web',
      'db',
    ]);
  });

  test('is unknown if corosync does not answer', () => {
    expect(keepsQuorum('')).toBeUndefined();
  });
});

describe('the time in which each check could have failed', () => {
  test.each([
    ['{ agent: systemd:nginx, monitor: { every: 30s, timeout: 4min } }', 32_000],
    [
      '{ agent: check, with: { command: "true", fall: "5" }, monitor: { every: 3s, timeout: 2s } }',
      27_000,
    ],
    ['{ agent: systemd:nginx, health: { check: 80, every: 10s, timeout: 1s, fall: 4 } }', 46_000],
  ])('%s', (resource, spanMs) => {
    const read = readConfig(`cluster: shop\nresources:\n  one: ${resource}\n`);
    expect(
      checkSpanMs(read.kind === 'valid' ? read.config : expect.fail(JSON.stringify(read))),
    ).toBe(spanMs);
  });
});
