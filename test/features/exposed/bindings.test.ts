import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { Listening } from '../../../src/features/exposed/host/listening.ts';
import { readBinding } from '../../../src/features/exposed/model/binding.ts';
import { watchedServers } from '../../../src/features/exposed/model/watched-servers.ts';
import { companyOf } from '../../../src/features/exposed/node/company.ts';
import { heldSockets } from '../../../src/features/exposed/port/held-sockets.ts';
import { OwnBinding } from '../../../src/features/exposed/port/own-binding.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { BINDING_LEVEL } from '../../../src/model/levels.ts';
import { readAddressPort } from '../../../src/model/network/address-port.ts';
import { configOf, running } from '../../cli/support/status-fixture.ts';

const app = resourceId('app');

interface Site {
  readonly ip?: string;
  readonly front?: string;
  /** The resources that run on the holder. */
  readonly runs?: readonly string[];
  /** The time that `app` has needed to listen after earlier starts. */
  readonly answerMs?: number;
}

/** `app udp 0.0.0.0:53`: the holder, the protocol and the place. */
function socketOf(line: string): Listening {
  const [holder, protocol, place = ''] = line.split(' ');
  const at = readAddressPort(place) ?? expect.fail(line);
  return { holder, protocol: protocol === 'udp' ? 'udp' : 'tcp', ...at, waiting: 0 };
}

/** The value of the attribute after each of these lists, which come once a second. */
function course(lists: readonly (readonly string[])[], site: Site = {}): readonly unknown[] {
  const { ip = '', front = 'agent: "systemd:nginx"', runs = ['ip', 'app', 'front'] } = site;
  const config = configOf(`cluster: shop
resources:
  ip: { agent: address, with: { ip: "192.0.2.10/24 192.0.2.11/24" }${ip} }
  other: { agent: address, with: { ip: 192.0.2.12/24 } }
  app: { agent: "systemd:app" }
  front: { ${front} }
groups:
  site: { members: [ip, app, front] }`);
  const server = watchedServers({ config, level: BINDING_LEVEL }).get(app) ?? expect.fail('app');
  const addresses = ['192.0.2.10', '192.0.2.11'];
  const service = {
    server,
    holder: nodeId('alpha'),
    addresses,
    run: 7,
    observers: [],
    mustBeOpen: false,
  };
  const state: Pick<ClusterState, 'config' | 'costs' | 'instancesOn'> = {
    config,
    costs: [{ resource: app, answer: [site.answerMs ?? 0] }],
    instancesOn: () => runs.map((name) => running(name, 'alpha', 0)),
  };
  const binding = new OwnBinding(0);
  return lists.map((lines, second) => {
    const all = lines.map(socketOf);
    const socketsOf = heldSockets(all, () => []);
    binding.listed(
      service,
      { all, socketsOf, company: () => companyOf(state, service) },
      second * 1000,
    );
    return binding.decided?.value;
  });
}

const times = (count: number, ...lines: readonly string[]) =>
  Array.from({ length: count }, () => lines);
const verdict = (lines: readonly string[], site?: Site) => course(times(6, ...lines), site).at(-1);
const own = 'app tcp 192.0.2.1:8080';

describe('a server that does not listen at its floating address', () => {
  it.each([
    [[own, 'ssh.service tcp 0.0.0.0:22'], 'tcp/192.0.2.1:8080'],
    [['app udp 192.0.2.1:1194', 'app tcp 127.0.0.1:7505'], 'udp/192.0.2.1:1194'],
    [[own, 'app tcp 192.0.2.12:8080'], 'tcp/192.0.2.1:8080 tcp/192.0.2.12:8080'],
    [['app udp 192.0.2.1:53', 'app udp 0.0.0.0:20417'], 'udp/192.0.2.1:53'],
    [
      [own, 'ntp.service udp 192.0.2.10:123', 'ntp.service udp 127.0.0.1:123'],
      'tcp/192.0.2.1:8080',
    ],
  ])('is reported with %j', (lines, sockets) => {
    expect(verdict(lines)).toBe(`elsewhere 7 ${sockets}`);
  });

  it('is reported after 5 s, and no longer as soon as it listens', () => {
    const values = course([...times(6, own), [own, 'app udp 192.0.2.10:53']]);
    expect(values.map(Boolean)).toEqual([false, false, false, false, false, true, false]);
  });

  it('is reported when it has closed its UDP socket', () => {
    expect(course([...times(6, 'app udp 0.0.0.0:1194'), ...times(6)]).at(-1)).toBe('elsewhere 7');
  });

  it('gets the time that it has needed at earlier starts', () => {
    expect(course(times(30, own), { answerMs: 20_000 }).findIndex(Boolean)).toBe(25);
  });

  it('is told apart if it listens at loopback alone', () => {
    expect(verdict(['app tcp 127.0.0.1:6379'])).toBe('loopback 7 tcp/127.0.0.1:6379');
  });
});

describe('nothing is reported about', () => {
  it.each<[string, readonly string[], Site?]>([
    ['a worker', []],
    [
      'a server at loopback behind another member',
      ['app tcp 127.0.0.1:9000', 'front tcp 0.0.0.0:80'],
    ],
    ['a server at the own address behind another member', [own, 'nginx.service tcp [::]:80']],
    ['a server behind a program outside the cluster', [own, 'haproxy.service tcp 192.0.2.10:80']],
    ['a server at one of two floating addresses', [own, 'app tcp 192.0.2.11:80']],
    ['a server at the floating address of another resource', ['app tcp 192.0.2.12:80']],
    ['a server on a high port', [own, 'app tcp 0.0.0.0:50000']],
    ['a server whose group is still starting', [own], { runs: ['ip', 'app'] }],
    [
      'a server behind a member with a health check',
      [own],
      { front: 'agent: "systemd:nginx", health: 80' },
    ],
    [
      'a server beside a container',
      [own],
      { front: 'agent: container, with: { image: docker.io/library/nginx:1 }' },
    ],
    ['a gateway', [own], { ip: ', keep-connections: true' }],
    ['conntrackd', ['app udp 192.0.2.1:3780']],
    ['a member of a multicast group', ['app udp 239.1.1.1:5405']],
  ])('%s', (_, lines, site) => {
    expect(verdict(lines, site)).toBeUndefined();
  });
});

describe('the UDP sockets at a floating address', () => {
  it('are published once, whatever ports a resolver uses for its own questions', () => {
    const lists = Array.from({ length: 6 }, (_, at) => [
      ...['app udp 0.0.0.0:53', 'app udp 0.0.0.0:53', 'app tcp 0.0.0.0:53'],
      `app udp 0.0.0.0:${2000 + at}`,
    ]);
    expect(course(lists).at(-1)).toBe('udp 7 udp/0.0.0.0:53');
  });

  it('count only for their run, and a value that a user has set is ignored', () => {
    const sockets = [{ protocol: 'udp', address: '::', port: 53 }];
    expect(readBinding('udp 7 udp/[::]:53', 7)).toEqual({ kind: 'udp', run: 7, sockets });
    expect(readBinding('udp 7 udp/[::]:53', 8)).toBeUndefined();
    expect(readBinding('yes', 7)).toBeUndefined();
  });
});
