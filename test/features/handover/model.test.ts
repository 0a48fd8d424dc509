import { describe, expect, it } from 'vitest';
import { isBusy } from '../../../src/features/handover/host/open-connections.ts';
import { handedAddresses } from '../../../src/features/handover/model/handed-addresses.ts';
import { quietMsOf } from '../../../src/features/handover/model/protocol.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const together = 'rules: [{ together: { dependent: ip, with: webs } }]';

it.each([
  ['groups: { site: { members: [ip, web], warm-standby: true } }', '', 'pass 30000 web'],
  [
    'groups: { site: { members: [ip, web], warm-standby: true, drain: 5min } }',
    '',
    'pass 300000 web',
  ],
  ['groups: { site: { members: [ip, web], warm-standby: true, drain: 0s } }', '', ''],
  ['groups: { site: { members: [ip, web], overlap: allowed } }', '', 'hold 2000 web'],
  [`clones: { webs: { of: web } }\n${together}`, '', 'pass 30000 web'],
  [`clones: { webs: { of: web, promotable: true } }\n${together}`, '', 'hold 2000 web'],
  ['rules: [{ together: { dependent: web, with: ip } }]', '', 'hold 2000 web'],
  ['rules: [{ order: { first: web, then: ip } }]', '', ''],
  ['', ', overlap: allowed', 'pass 30000'],
  ['', ', drain: 10s', 'pass 10000'],
  ['', ', overlap: allowed, keep-connections: true', ''],
  ['clones: { ips: { of: web } }', '', ''],
])('an address with "%s%s" moves by: %s', (rest, own, expected) => {
  const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.9.0.1/16 }${own} }
  web: { agent: "ocf:pacemaker:Stateful" }
${rest}`);
  const found = [...handedAddresses(config).values()];
  expect(found.flatMap((it) => [it.mode, it.drainMs, ...it.servers]).join(' ')).toBe(expected);
});

describe('two servers have clients at the same time only by consent', () => {
  const obstacleWith = (server: string, rest: string, own = ''): string | undefined => {
    const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.9.0.1/16 }${own} }
  web: { agent: ${server} }
${rest}`);
    const [address] = handedAddresses(config).values();
    return (address ?? expect.fail('the store would refuse its handover')).obstacle;
  };
  const warm = 'groups: { site: { members: [ip, web], overlap: allowed, warm-standby: true } }';
  const cloned = `clones: { webs: { of: web } }\n${together}`;

  it.each([
    ['"systemd:nginx"', ''],
    ['check, with: { command: /bin/true }', cloned],
    ['"ocf:pacemaker:ping", with: { host_list: 10.9.0.2 }', cloned],
  ])('an address without a server needs drain, whatever its overlap: %s', (other, rest) => {
    expect(obstacleWith(other, rest, ', overlap: allowed')).toMatch(
      /no server in the configuration, so its clients are reset.*resource set ip drain=30s/,
    );
    expect(obstacleWith(other, rest, ', drain: 30s')).toBeUndefined();
  });

  it.each([
    ['"systemd:redis-server@6380"', 'database'],
    ['"lsb:mysql"', 'database'],
    ['"ocf:heartbeat:galera", with: { wsrep_cluster_address: "gcomm://a" }', 'database'],
    ['"systemd:mosquitto"', 'broker'],
    ['container, with: { image: "docker.io/library/eclipse-mosquitto:2" }', 'broker'],
    ['process, with: { command: /usr/sbin/nats-server -js }', 'broker'],
  ])('%s is a %s, and needs drain', (server, kind) => {
    expect(obstacleWith(server, cloned)).toContain(`web is a ${kind}, so its clients are reset`);
    expect(obstacleWith(server, cloned, ', drain: 5s')).toBeUndefined();
    expect(obstacleWith(`${server}, drain: 5s`, cloned)).toBeUndefined();
  });

  it('a warm standby needs drain for a broker, and not for a web server', () => {
    expect(obstacleWith('"systemd:mosquitto"', warm)).toContain('web is a broker');
    expect(obstacleWith('"systemd:nginx"', warm)).toBeUndefined();
  });

  it('a database that runs only once finishes its requests without drain', () => {
    const group = 'groups: { site: { members: [ip, web] } }';
    expect(obstacleWith('"systemd:mariadb"', group)).toBeUndefined();
  });
});

it('a farm has its own limit', () => {
  const config = configOf(`cluster: demo
farms:
  shop: { on: [alpha, bravo], listen: ["10.9.0.1/16:80"], to: ["10.9.0.2:80"], drain: 10s }`);
  expect([...handedAddresses(config).values()]).toMatchObject([
    { mode: 'pass', drainMs: 10_000, obstacle: undefined },
  ]);
});

it.each([
  ['has got its answer a while ago', 0, 0, 900, 904, false],
  ['has never said anything', 0, 0, 900, 900, false],
  ['waits for a slow answer', 0, 0, 5000, 900, true],
  ['has just got an answer', 0, 0, 0, 4, true],
  ['reads slowly', 0, 4096, 900, 904, true],
  ['is not read by the server', 80, 0, 900, 900, true],
])('a client that %s', (_, receiveQueue, sendQueue, sentAgoMs, receivedAgoMs, expected) => {
  const socket = { receiveQueue, sendQueue, sentAgoMs, receivedAgoMs };
  expect(isBusy(socket, quietMsOf(2000))).toBe(expected);
});

it('a longer drain waits for an answer that comes in bursts', () => {
  const socket = { receiveQueue: 0, sendQueue: 0, sentAgoMs: 900, receivedAgoMs: 9000 };
  expect(isBusy(socket, quietMsOf(15_000))).toBe(true);
  expect(quietMsOf(3_600_000)).toBe(5000);
});

it('an address without a drain of its own has that of its server', () => {
  const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx", drain: 5s }
groups: { site: { members: [ip, web] } }`);
  expect([...handedAddresses(config).values()]).toMatchObject([{ drainMs: 5000 }]);
});
