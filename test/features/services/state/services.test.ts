import { beforeEach, describe, expect, test } from 'vitest';
import { OverdueChecks } from '../../../../src/features/services/state/overdue-checks.ts';
import { services } from '../../../../src/features/services/state.ts';
import type { Happening } from '../../../../src/model/event.ts';
import { happeningText } from '../../../../src/model/event-text.ts';
import { alpha, beta } from '../../../core/store/store-world.ts';
import { heartbeat, ServicesWorld } from './services-world.ts';

const cart = { node: 'beta', id: 'cart-1', service: 'cart', port: 7000 };

const askHealth = {
  kind: 'http',
  url: 'http://127.0.0.1:9990/',
  headers: {},
  everyMs: 1000,
  timeoutMs: 1000,
} as const;

let world: ServicesWorld;
beforeEach(() => {
  world = new ServicesWorld();
});

function lastText(): string {
  return happeningText(world.lastEvent() as Happening);
}

describe('a registration', () => {
  test('replaces the one with the same id, and makes a log entry only where it differs', () => {
    expect(world.ask('register', cart)).toBe(true);
    expect(world.ask('register', cart)).toBe(false);
    expect(world.ask('register', { ...cart, port: 7001 })).toBe(true);
    expect(world.instancesOf('cart')).toMatchObject([{ port: 7001 }]);
    expect(world.ask('deregister', cart)).toBe(true);
    expect(world.ask('deregister', cart)).toBe('beta has registered no instance cart-1');
  });

  test.each([
    [{ service: 'my cart' }, "'my cart' cannot name a service"],
    [{ id: 'a b' }, 'id must be a text without blanks, at most 255 characters'],
    [{ id: 'holdfast:web' }, 'an id that begins with holdfast: belongs to the cluster'],
    [{ port: 70_000 }, 'port must be a whole number from 0 to 65535'],
    [{ address: 'a b' }, 'address must be an IP address or a host name'],
    [{ tags: ['a\nb'] }, 'tags.0 must be a text without control characters, at most 255'],
    [{ tags: Array.from({ length: 65 }, String) }, 'tags: at most 64 are possible'],
    [{ meta: { a: 1 } }, 'meta.a must be a text without control characters'],
    [{ checks: [{}] }, 'checks.0.status must be one of passing, warning, critical'],
    [
      { checks: [heartbeat({ kind: { kind: 'script' } as never })] },
      'checks.0.kind.everyMs must be a whole number from 100 to 86400000',
    ],
    [{ checks: [heartbeat(), heartbeat()] }, 'checks: two have the id ttl'],
    [
      { meta: { a: 'x'.repeat(16_300) } },
      /^the registration has \d+ characters, and may have 16384$/,
    ],
    [
      { checks: [heartbeat({ kind: { ...askHealth, method: 'DELETE' } })] },
      'checks.0.kind.method must be one of GET, HEAD, OPTIONS: checks change nothing',
    ],
    [{ node: 'omega' }, 'there is no node omega'],
    [
      { service: 'web' },
      'the cluster itself runs the service web, so programs cannot register instances of it',
    ],
  ])('with %j is refused: %s', (over, message) => {
    const refused = world.ask('register', { ...cart, ...over });
    if (typeof message === 'string') expect(refused).toBe(message);
    else expect(refused).toMatch(message);
    expect(services.save(world.state.sections.of(services))).toEqual([]);
  });

  test('is refused beyond the limits of its node, which the message says', () => {
    for (let i = 0; i < 1000; i += 1) world.ask('register', { ...cart, id: `cart-${i}` });
    expect(world.ask('register', { ...cart, id: 'more' })).toBe(
      'beta has 1000 registered instances, and may have 1000',
    );
    expect(world.ask('register', { ...cart, id: 'cart-5', port: 1 })).toBe(true);
    expect(world.ask('register', { ...cart, node: 'alpha' })).toBe(true);
  });

  test('is gone with its node', () => {
    world.ask('register', cart);
    world.apply({ kind: 'leave', node: beta, incarnation: world.incarnation(beta) });
    world.apply({ kind: 'remove-node', node: beta, newDatagramSecret: undefined, by: 'ann' });
    expect(world.instancesOf('cart')).toEqual([]);
  });

  test('is the same after a snapshot', () => {
    world.ask('register', { ...cart, checks: [heartbeat()] });
    world.ask('maintenance', { service: 'cart', reason: 'new disk' });
    const state = world.state.sections.of(services);
    const copy = services.empty();
    services.load(copy, JSON.parse(JSON.stringify(services.save(state))));
    expect(services.save(copy)).toEqual(services.save(state));
  });
});

describe('a report of a check', () => {
  test('makes a log entry only if it changes something', () => {
    const incarnation = world.incarnation(beta);
    world.ask('register', { ...cart, checks: [heartbeat({ incarnation })] });
    const report = { node: 'beta', id: 'cart-1', check: 'ttl', status: 'passing', incarnation };
    expect(world.ask('status', report)).toBe(false);
    expect(world.ask('status', { ...report, status: 'critical', output: 'no\nheartbeat' })).toBe(
      true,
    );
    expect(world.linesOf('cart')).toEqual(['beta critical: no heartbeat']);
    expect(world.ask('status', { ...report, check: 'x' })).toBe('cart-1 has no check x');
  });
});

describe('an instance that is critical for too long', () => {
  test('is removed by the leader, whose clock begins when it sees that', () => {
    const checks = [heartbeat({ incarnation: world.incarnation(beta), removeAfterMs: 60_000 })];
    world.ask('register', { ...cart, checks });
    const state = world.state.sections.of(services);
    const leader = new OverdueChecks();
    expect(leader.advance(state, world.around(0))).toEqual([]);
    expect(leader.deadline()).toBeUndefined();
    // A lost node reports nothing, and its instances do not stay for ever either.
    world.apply({ kind: 'lost', node: beta, incarnation: world.incarnation(beta) });
    expect(leader.advance(state, world.around(1000))).toEqual([]);
    expect(leader.deadline()).toBe(61_000);
    expect(leader.advance(state, world.around(60_999))).toEqual([]);
    const [effect] = leader.advance(state, world.around(61_000));
    if (effect?.kind !== 'append') throw new Error('nothing is removed');
    const { command } = effect;
    world.apply({ kind: 'section', section: 'services', command, by: 'alpha' });
    expect(world.instancesOf('cart')).toEqual([]);
    expect(lastText()).toBe(
      'cart-1 (cart) on beta was removed from the services: ttl was critical for 60 s',
    );
    expect(leader.advance(state, world.around(61_001))).toEqual([]);
    expect(leader.deadline()).toBeUndefined();
  });
});

describe('maintenance', () => {
  test('takes instances off the list until it ends', () => {
    world.ask('register', cart);
    world.ask('register', { ...cart, node: 'alpha' });
    expect(world.ask('maintenance', { service: 'cart', node: 'beta', reason: 'new disk' })).toBe(
      true,
    );
    expect(world.linesOf('cart')).toEqual(['alpha passing', 'beta critical: new disk']);
    expect(lastText()).toBe('ann put service cart on beta into maintenance: new disk');
    expect(world.ask('maintenance', { service: 'cart', node: 'beta', off: true })).toBe(true);
    expect(world.linesOf('cart')).toEqual(['alpha passing', 'beta passing']);
    expect(world.ask('maintenance', { service: 'cart', node: 'beta', off: true })).toBe(false);
    world.ask('maintenance', { node: alpha, reason: 'reboot' });
    expect(world.linesOf('cart')).toEqual(['alpha critical: reboot', 'beta passing']);
  });

  test('needs a reason and something that is in maintenance', () => {
    expect(world.ask('maintenance', { reason: 'x' })).toMatch(/^service, node or id is missing/);
    expect(world.ask('maintenance', { service: 'web' })).toMatch(/^reason is missing/);
    expect(world.ask('maintenance', { node: 'omega', reason: 'x' })).toBe('there is no node omega');
  });
});
