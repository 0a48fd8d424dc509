import { describe, expect, it } from 'vitest';
import type { Reaction } from '../../../src/features/exposed/host/knock.ts';
import type { Listening } from '../../../src/features/exposed/host/listening.ts';
import { healthLine } from '../../../src/features/exposed/model/health-line.ts';
import { watchedServers } from '../../../src/features/exposed/model/watched-servers.ts';
import type { ExposedPort } from '../../../src/features/exposed/model.ts';
import type { Service } from '../../../src/features/exposed/node/services.ts';
import { dueQuestions } from '../../../src/features/exposed/port/due-questions.ts';
import { FarPort } from '../../../src/features/exposed/port/far-port.ts';
import { heldSockets } from '../../../src/features/exposed/port/held-sockets.ts';
import { OwnPorts } from '../../../src/features/exposed/port/own-ports.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { DECLARED_LEVEL } from '../../../src/model/levels.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const address = '192.0.2.10';
const site = (web = '', more = ''): string => `cluster: shop
resources:
  ip: { agent: address, with: { ip: "${address}/24 192.0.2.11/24" } }
  web: { agent: "systemd:nginx"${web} }
  db: { agent: "systemd:mariadb" }
  far: { agent: "systemd:cron" }
groups:
  site: { members: [ip, web] }
rules:
  - together: { dependent: db, with: ip }
${more}`;
const alpha = nodeId('alpha');
const beta = nodeId('beta');
const gamma = nodeId('gamma');
const watchedIn = (text: string, level = DECLARED_LEVEL) =>
  watchedServers({ config: configOf(text), level });
const web = resourceId('web');
const server = watchedIn(site()).get(web) ?? expect.fail('web is not watched');
const service: Service = {
  server,
  holder: alpha,
  addresses: [address],
  run: 7,
  observers: [beta, gamma],
  mustBeOpen: false,
};
const known: ExposedPort = { address, port: 80, server: web, wasOpen: true, faults: [] };

describe('the watched resources', () => {
  it.each([
    [site(), ['web', 'db']],
    [site(', health: http'), ['db']],
    [site(', health: killall -0 nginx'), ['web', 'db']],
    [site(', health: "unix:/run/web.sock"'), ['web', 'db']],
    [site(', health: off'), ['db']],
    [site('', 'options: { watch-ports: false }'), []],
  ])('are those that are placed with an address and have no check of a port (%#)', (text, ids) => {
    expect([...watchedIn(text).keys()]).toEqual(ids);
  });

  it.each([
    [address, 80, '80'],
    ['192.0.2.11', 443, '192.0.2.11:443'],
    [address, 53, 'dns'],
    ['192.0.2.11', 53, 'dns://192.0.2.11:53'],
    [address, 3306, 'mariadb-admin ping || mysqladmin ping'],
  ])('get a line for %s port %i that the configuration accepts', (at, port, line) => {
    expect(healthLine({ address: at, port }, server)).toBe(line);
    expect(watchedIn(site(`, health: "${line}"`)).has(web)).toBe(port === 3306);
  });
});

describe('a farm', () => {
  const farm = (mode: string) => `cluster: shop
farms:
  shop: { mode: ${mode}, listen: ["${address}/24:80", "[2001:DB8:0::1]/64:443"], on: [alpha, beta], to: ["192.0.2.20:80"] }`;

  it('is watched at each entry of `listen`', () => {
    const [balancer] = watchedIn(farm('tcp')).values();
    expect(balancer?.declared?.map(({ port }) => port)).toEqual([80, 443]);
  });

  it('is not watched with `watch-ports: false`', () => {
    expect(watchedIn(farm('tcp, watch-ports: false')).size).toBe(0);
  });

  it('is not watched for UDP, nor beside nodes that would ignore its ports in the log', () => {
    expect(watchedIn(farm('udp').replace(/, "\[.*443"/, '')).size).toBe(0);
    expect(watchedIn(farm('tcp'), DECLARED_LEVEL - 1).size).toBe(0);
  });
});

describe('the holder', () => {
  const socket = (port: number, waiting = 0, holder = 'nginx.service'): Listening => {
    return { protocol: 'tcp', address: '0.0.0.0', port, holder, waiting };
  };
  /** The news after one list a second. */
  function newsOf(lists: readonly (readonly Listening[])[]): readonly object[] {
    const own = new OwnPorts(alpha, 0);
    const held = (list: readonly Listening[]) => heldSockets(list, () => [])(server.primitive);
    return (
      lists.map((list, at) => own.listed(service, list, held(list), [known], at * 1000)).at(-1) ??
      []
    );
  }
  const queues = (...lengths: number[]) => lengths.map((waiting) => [socket(80, waiting)]);

  it('learns a port of the unit that it has seen twice, and none of another program', () => {
    const list = [
      socket(80),
      socket(22, 0, 'ssh.service'),
      { ...socket(443), protocol: 'udp' } as const,
    ];
    expect(newsOf([list])).toMatchObject([{ kind: 'fine' }]);
    expect(newsOf([list, list])[0]).toEqual({
      kind: 'listens',
      server: web,
      places: [{ address, port: 80 }],
    });
  });

  it('warns of a queue that never shrinks, and not of a busy one', () => {
    expect(newsOf(queues(1, 1, 2, 2, 2, 9)).at(-1)).toMatchObject({ cause: 'not-accepting' });
    expect(newsOf(queues(1, 1, 3, 2, 2, 9, 9)).at(-1)).toMatchObject({ kind: 'listens' });
  });

  it('warns of a server that has closed all its ports, and forgets one port of two', () => {
    expect(newsOf(Array(6).fill([]))).toMatchObject([{ cause: 'not-listening' }]);
    expect(newsOf([[socket(443)], [socket(443)]])).toMatchObject([{ places: [{ port: 443 }] }]);
  });
});

describe('another node', () => {
  /** In five minutes with the same reaction. */
  function course(self: typeof beta, port: ExposedPort, reaction: Reaction, asked = service) {
    const far = new FarPort(self);
    const result = { asked: 0, firstFaultMs: Infinity };
    for (let nowMs = 0; nowMs < 300_000; nowMs += 1000) {
      if (!far.isDue(port, asked, nowMs)) continue;
      far.asked(nowMs);
      result.asked += 1;
      const isFault = far.reacted(reaction, port, asked, nowMs).some((it) => it.kind === 'fault');
      if (isFault) result.firstFaultMs = Math.min(result.firstFaultMs, nowMs);
    }
    return result;
  }
  const database = { ...known, port: 5432 };

  it('asks a database once a minute, and only if it is the first observer', () => {
    expect(course(beta, database, 'open').asked).toBe(5);
    expect(course(gamma, database, 'open').asked).toBe(0);
  });

  it('gives a port up that was never open, without a warning', () => {
    for (const reaction of ['dropped', 'unknown'] as const) {
      const closed = { ...database, wasOpen: false };
      expect(course(beta, closed, reaction)).toEqual({ asked: 3, firstFaultMs: Infinity });
    }
  });

  it('reports the port of a farm even if it was never open, unless it cannot ask', () => {
    const closed = { ...database, wasOpen: false };
    const farm = { ...service, mustBeOpen: true };
    expect(course(beta, closed, 'dropped', farm).firstFaultMs).toBe(6000);
    expect(course(beta, closed, 'unknown', farm)).toEqual({ asked: 3, firstFaultMs: Infinity });
  });

  it('reports a fault that lasts, and confirms that of another node immediately', () => {
    expect(course(beta, database, 'dropped').firstFaultMs).toBe(6000);
    const faults = [{ node: beta, run: 7, cause: 'dropped' } as const];
    expect(course(gamma, { ...database, faults }, 'dropped').firstFaultMs).toBe(0);
  });
});

describe('the observer of 34 ports that have started one after the other', () => {
  /** The number of questions in each second of the last two of five minutes. */
  function countsOf(port: ExposedPort): readonly number[] {
    const all = Array.from({ length: 34 }, () => ({ service, port, far: new FarPort(beta) }));
    return Array.from({ length: 300 }, (_, second) => {
      const due = dueQuestions(all.slice(0, second), second * 1000);
      for (const { far } of due) far.asked(second * 1000);
      return due.length;
    }).slice(180);
  }
  const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b);

  it('visits each one every 8 s, and at most ten at once', () => {
    const counts = countsOf(known);
    expect([sum(counts), Math.max(...counts)]).toEqual([34 * 15, 10]);
  });

  it('visits every 2 s those that another node cannot reach', () => {
    const faults = [{ node: gamma, run: 7, cause: 'dropped' } as const];
    expect(sum(countsOf({ ...known, faults }))).toBe(34 * 60);
  });

  it('knocks at all of them together', () => {
    expect(countsOf({ ...known, port: 5432 }).filter(Boolean)).toEqual([34, 34]);
  });
});
