import { beforeEach, describe, expect, test } from 'vitest';
import { instanceId, type NodeId } from '../../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../../../core/store/store-world.ts';
import { heartbeat, ServicesWorld } from './services-world.ts';

const ip = instanceId('ip');
const web = instanceId('web');
const asked = { rule: 'intended-stop', resource: 'web' } as never;

let world: ServicesWorld;
beforeEach(() => {
  world = new ServicesWorld();
});

describe('a service that the cluster runs', () => {
  test('is at the floating address of its group when all members run', () => {
    world.start(ip, alpha);
    expect(world.linesOf('web')).toEqual(['alpha critical: web does not run']);
    world.start(web, alpha);
    expect(world.instancesOf('web')).toEqual([
      {
        service: 'web',
        id: 'holdfast:web',
        node: alpha,
        address: '192.0.2.10',
        port: 80,
        tags: ['http'],
        meta: {},
        weights: { passing: 5, warning: 1 },
        status: 'passing',
        checks: [{ id: 'holdfast', name: 'state in the cluster', status: 'passing', output: '' }],
        source: 'cluster',
        createdAt: expect.any(Number),
      },
    ]);
  });

  test('has an instance with the address of its node for each copy of a clone', () => {
    world.start(instanceId('app:0'), alpha);
    world.start(instanceId('app:1'), beta);
    const places = world.instancesOf('app').map(({ node, address }) => `${node} ${address}`);
    expect(places).toEqual(['alpha 10.0.0.1', 'beta 10.0.0.2']);
  });

  test('is not available while it starts, stops or has failed, with the reason', () => {
    world.start(ip, alpha);
    world.answer(world.order('probe', web, alpha), 7);
    const start = world.order('start', web, alpha);
    expect(world.linesOf('web')).toEqual(['alpha critical: web is starting: alpha is lost']);
    world.answer(start);
    const stop = world.orderBecause('stop', web, alpha, asked);
    expect(world.linesOf('web')[0]).toMatch(/^alpha critical: web is being stopped: /);
    world.answer(stop);
    expect(world.linesOf('web')).toEqual(['alpha critical: web does not run']);
    const assignment = world.start(web, alpha) ?? 0;
    world.apply({
      kind: 'failure',
      node: alpha,
      incarnation: world.incarnation(alpha),
      instance: web,
      assignment,
      action: 'exit',
      exitCode: 7,
      reason: 'killed by SIGKILL',
    });
    expect(world.linesOf('web')).toEqual(['alpha critical: web failed: killed by SIGKILL']);
  });

  test('is degraded as long as its agent reports a problem', () => {
    world.start(ip, alpha);
    const assignment = world.start(web, alpha) ?? 0;
    const incarnation = world.incarnation(alpha);
    const report = {
      kind: 'degraded',
      node: alpha,
      incarnation,
      instance: web,
      assignment,
    } as const;
    world.apply({ ...report, reason: 'slow' });
    expect(world.linesOf('web')).toEqual(['alpha warning: slow']);
  });

  test('does not offer a copy that is not fit, unless no other one is left', () => {
    const reportOn = (copy: string, node: NodeId, reason: string | undefined): void => {
      const instance = instanceId(copy);
      const assignment = world.state.instance(instance, node)?.assignment ?? 0;
      const unfit = reason === undefined ? undefined : { reason };
      const incarnation = world.incarnation(node);
      world.apply({ kind: 'fitness', node, incarnation, instance, assignment, unfit });
    };
    world.start(instanceId('app:0'), alpha);
    world.start(instanceId('app:1'), beta);
    reportOn('app:0', alpha, 'slow');
    expect(world.linesOf('app')).toEqual([
      'alpha critical: app:0 is not fit: slow',
      'beta passing',
    ]);
    reportOn('app:1', beta, 'full');
    expect(world.linesOf('app')).toEqual([
      'alpha critical: app:0 is not fit: slow',
      'beta warning: app:1 is not fit: full',
    ]);
    reportOn('app:0', alpha, undefined);
    expect(world.linesOf('app')).toEqual([
      'alpha passing',
      'beta critical: app:1 is not fit: full',
    ]);
  });

  test('is not available on a lost node', () => {
    world.start(instanceId('app:0'), alpha);
    world.apply({ kind: 'lost', node: alpha, incarnation: world.incarnation(alpha) });
    expect(world.linesOf('app')).toEqual(['alpha critical: alpha is lost']);
    expect(world.catalog.nodes[0]).toMatchObject({
      isMember: false,
      attributes: { site: 'north' },
    });
  });

  test('marks promoted copies, and one of them alone is a service too', () => {
    const first = instanceId('db:0');
    const second = instanceId('db:1');
    world.start(first, alpha);
    world.start(second, beta);
    expect(world.linesOf('primary')).toEqual([]);
    const promotion = world.order('promote', first, alpha);
    expect(world.linesOf('primary')).toEqual(['alpha critical: it is being promoted']);
    expect(world.linesOf('db')).toEqual(['alpha passing', 'beta passing']);
    world.answer(promotion);
    expect(world.linesOf('primary')).toEqual(['alpha passing']);
    expect(world.instancesOf('db').map(({ tags }) => tags)).toEqual([['promoted'], ['unpromoted']]);
    world.orderBecause('demote', first, alpha, asked);
    expect(world.linesOf('primary')[0]).toMatch(/critical: db:0 is being demoted/);
  });
});

describe('a registered instance', () => {
  const registration = { node: 'beta', id: 'shop/1', service: 'cart', port: 7000 };

  test('is at the address of its node, with the worst status of its checks', () => {
    const incarnation = world.incarnation(beta);
    const checks = [
      heartbeat({ incarnation }),
      heartbeat({ id: 'b', incarnation, status: 'warning' }),
    ];
    expect(world.ask('register', { ...registration, checks })).toBe(true);
    expect(world.instancesOf('cart')).toMatchObject([
      { id: 'shop/1', address: '10.0.0.2', status: 'warning', source: 'program' },
    ]);
  });

  test('does not count as working after its node has joined again, until it reports', () => {
    const incarnation = world.incarnation(beta);
    world.ask('register', { ...registration, checks: [heartbeat({ incarnation })] });
    world.apply({ kind: 'lost', node: beta, incarnation });
    expect(world.instancesOf('cart')[0]?.status).toBe('critical');
    world.apply({ kind: 'down', node: beta, incarnation, proof: 'lease' });
    world.join(beta);
    expect(world.linesOf('cart')).toEqual([
      'beta critical: no report since beta joined the cluster again',
    ]);
    const report = { node: 'beta', id: 'shop/1', check: 'ttl', status: 'passing', output: '' };
    world.ask('status', { ...report, incarnation: world.incarnation(beta) });
    expect(world.linesOf('cart')).toEqual(['beta passing']);
    world.ask('status', { ...report, status: 'critical', incarnation });
    expect(world.linesOf('cart')).toEqual(['beta passing']);
  });
});

describe('an address outside the cluster', () => {
  test('is not available before its first check, and then as two nodes agree', () => {
    const [probe] = world.catalog.probes ?? [];
    expect(probe).toMatchObject({ service: 'ldap', address: '192.0.2.31', port: 389 });
    const [first, second] = probe?.nodes ?? [];
    expect(world.linesOf('ldap')).toEqual(['outside critical: not checked yet']);
    const verdict = (node: string | undefined, status: string): void => {
      const output = status === 'passing' ? '' : 'connection refused';
      world.ask('verdict', { node, service: 'ldap', address: '192.0.2.31:389', status, output });
    };
    verdict(first, 'passing');
    expect(world.linesOf('ldap')).toEqual(['outside critical: not checked yet']);
    verdict(second, 'passing');
    expect(world.linesOf('ldap')).toEqual(['outside passing']);
    verdict(first, 'critical');
    expect(world.linesOf('ldap')).toEqual(['outside passing']);
    verdict(second, 'critical');
    expect(world.linesOf('ldap')).toEqual(['outside critical: connection refused']);
    expect(world.lastEvent()).toMatchObject({
      kind: 'service-address',
      text: 'connection refused',
    });
  });

  test('is checked by another node when one is lost', () => {
    const before = world.catalog.probes?.[0]?.nodes ?? [];
    const [gone = gamma] = before;
    world.apply({ kind: 'lost', node: gone, incarnation: world.incarnation(gone) });
    const after = world.catalog.probes?.[0]?.nodes ?? [];
    expect(after).toHaveLength(2);
    expect(after).not.toContain(gone);
    expect(after).toContain(before[1]);
  });
});
