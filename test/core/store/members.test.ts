import { describe, expect, it } from 'vitest';
import { type ClusterConfig, defaultMeta } from '../../../src/model/config.ts';
import { instanceId, type NodeId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { datagramBytesMax, sealBytes } from '../../../src/runtime/net/datagram-seal.ts';
import { packetBytesMax } from '../../../src/runtime/net/packet-codec.ts';
import { tokens } from '../../../src/sections/tokens/tokens.ts';
import { alpha, beta, configOf, gamma, primitive, StoreWorld } from './store-world.ts';

const web = instanceId('web');

function world(): StoreWorld {
  const made = new StoreWorld();
  made.join(alpha, beta);
  return made;
}

function token(made: StoreWorld, untilMs: number): void {
  made.apply({ kind: 'token', id: 'one', secretHash: 'hash', untilMs, by: 'ann' });
}

function clone(id: string): ClusterConfig {
  return {
    ...configOf(),
    resources: [
      {
        kind: 'clone',
        id: resourceId(`${id}s`),
        of: primitive(id),
        max: undefined,
        maxPerNode: 1,
        interleave: true,
        meta: defaultMeta,
      },
    ],
  };
}

describe('a node that is admitted', () => {
  it('is known and absent until it joins; its number is never given again', () => {
    const made = world();
    made.apply({
      kind: 'add-node',
      node: gamma,
      addresses: [],
      fingerprint: 'ff',
      tokenId: undefined,
    });
    const first = made.state.member(gamma);
    expect(first).toMatchObject({ presence: 'absent', incarnation: 0, fingerprint: 'ff' });
    made.apply({ kind: 'remove-node', node: gamma, newDatagramSecret: undefined, by: 'ann' });
    made.apply({ kind: 'add-node', node: gamma, addresses: [], tokenId: undefined });
    expect(made.state.member(gamma)?.number).toBe((first?.number ?? 0) + 1);
  });

  it.each([
    [11, 500],
    [12, 1000],
  ])(
    'is refused at level %i beyond the %i nodes that a heartbeat has room for, and keeps its token',
    (level, limit) => {
      const made = world();
      for (const node of [alpha, beta]) made.apply({ kind: 'program', node, version: '2', level });
      made.apply({ kind: 'raise-level', level, by: 'ann' });
      for (let number = 3; number <= limit; number += 1) {
        made.apply({
          kind: 'add-node',
          node: nodeId(`n${number}`),
          addresses: [],
          tokenId: undefined,
        });
      }
      expect(made.state.members()).toHaveLength(limit);
      expect(sealBytes + packetBytesMax(limit)).toBeLessThanOrEqual(datagramBytesMax);
      token(made, 9e12);
      const admit = { kind: 'add-node', node: gamma, addresses: [], tokenId: 'one' } as const;
      expect(made.apply(admit)).toMatchObject({
        kind: 'refused',
        message: expect.stringContaining(`at most ${limit} nodes`),
      });
      made.apply({
        kind: 'remove-node',
        node: nodeId('n3'),
        newDatagramSecret: undefined,
        by: 'ann',
      });
      expect(made.apply(admit)).toEqual({ kind: 'applied', changed: true });
    },
  );

  it('uses up its token, which then admits nobody else', () => {
    const made = world();
    token(made, 5_000);
    const admit = { kind: 'add-node', node: gamma, addresses: [], tokenId: 'one' } as const;
    expect(made.apply(admit)).toEqual({ kind: 'applied', changed: true });
    expect(made.state.sections.of(tokens).get('one')).toMatchObject({ usedBy: gamma });
    made.apply({ kind: 'remove-node', node: gamma, newDatagramSecret: undefined, by: 'ann' });
    const message = `the join token was used by ${gamma}: it works once`;
    expect(made.apply(admit)).toMatchObject({ kind: 'refused', code: 'bad-token', message });
  });

  it('admits as many nodes as its token says, and counts no refused one', () => {
    const made = world();
    made.apply({ kind: 'token', id: 'one', secretHash: 'hash', untilMs: 9e9, uses: 2, by: 'ann' });
    const admit = (name: string) =>
      made.apply({ kind: 'add-node', node: nodeId(name), addresses: [], tokenId: 'one' });
    expect(admit('n1')).toMatchObject({ kind: 'applied' });
    expect(admit('n1')).toMatchObject({ kind: 'refused', code: 'exists' });
    expect(admit('n2')).toMatchObject({ kind: 'applied' });
    const message = 'the join token was used by 2 nodes, last by n2: it admits no more';
    expect(admit('n3')).toMatchObject({ kind: 'refused', code: 'bad-token', message });
  });

  it('gets a token for several nodes only when all nodes can count its uses', () => {
    const request = tokens.requests['create-token'];
    if (request?.kind !== 'write') throw new Error('no such request');
    const ask = (uses: number, level: number) =>
      request.write(
        new Map(),
        { tokenId: 'one', secretHash: 'ab'.repeat(32), lifetimeMs: 60_000, uses },
        { leader: undefined, config: configOf(), level, wallMs: 0, by: 'ann' },
      );
    expect(ask(2, 11)).toMatchObject({ kind: 'refuse', code: 'conflict' });
    expect(ask(2, 12)).toMatchObject({ command: { uses: 2 } });
    expect(ask(1, 11)).toMatchObject({ kind: 'append' });
    expect(ask(1, 11)).not.toHaveProperty('command.uses');
    expect(ask(0, 12)).toMatchObject({ kind: 'refuse' });
  });

  it('is in the history once where its token is good no more', () => {
    const made = world();
    token(made, 900);
    const admit = { kind: 'add-node', node: gamma, addresses: [], tokenId: 'one' } as const;
    made.apply(admit);
    made.apply(admit);
    const refusals = made.state
      .eventsAfter(0, 1000)
      .filter(({ what }) => what.kind === 'join-refused');
    expect(refusals).toMatchObject([{ what: { node: gamma, text: 'the join token has expired' } }]);
  });

  it('is told apart from others whose token nobody has made', () => {
    const made = new StoreWorld();
    const strange = { kind: 'add-node', node: gamma, addresses: [], tokenId: 'none' } as const;
    const message = 'this cluster has made no such join token';
    expect(made.apply(strange)).toMatchObject({ code: 'bad-token', message });
  });

  it('is refused with an expired token, and with the name of a member, which keeps the token', () => {
    const made = world();
    token(made, 900);
    expect(
      made.apply({ kind: 'add-node', node: gamma, addresses: [], tokenId: 'one' }),
    ).toMatchObject({ code: 'bad-token', message: 'the join token has expired' });
    token(made, 5_000);
    expect(
      made.apply({ kind: 'add-node', node: beta, addresses: [], tokenId: 'one' }),
    ).toMatchObject({ code: 'exists' });
    expect(made.state.sections.of(tokens).get('one')).toBeDefined();
  });
});

describe('a node that joins', () => {
  it('gets the index of its join as its incarnation, and nothing that it owned before', () => {
    const made = world();
    made.start(web, beta);
    const before = made.incarnation(beta);
    made.join(beta);
    expect(made.incarnation(beta)).toBe(made.state.index);
    expect(made.incarnation(beta)).toBeGreaterThan(before);
    expect(made.state.instance(web, beta)).toBeUndefined();
    expect(made.state.definition(web, beta)).toBeUndefined();
  });

  it('still runs the copy of a clone that is taken out of the configuration before anybody has looked for it', () => {
    const made = new StoreWorld(clone('copy'));
    made.join(alpha, beta);
    const copy = instanceId('copy:0');
    made.start(copy, beta);
    made.apply({ kind: 'lost', node: beta, incarnation: made.incarnation(beta) });
    made.join(beta);
    expect(made.state.instance(copy, beta)).toBeUndefined();
    const { configVersion: ifVersion } = made.state;
    made.apply({ kind: 'configure', config: configOf(), ifVersion, source: '', by: '', what: '' });
    expect(made.state.instance(copy, beta)).toMatchObject({ role: 'started' });
    made.answer(made.order('stop', copy, beta));
    expect(made.state.instance(copy, beta)).toBeUndefined();
    expect(made.state.definition(copy, beta)).toBeUndefined();
  });

  it('still runs the copy of a clone that was taken out of the configuration while it was away', () => {
    const made = new StoreWorld(clone('copy'));
    made.join(alpha, beta);
    const known = instanceId('copy:0');
    const underWay = instanceId('copy:1');
    made.start(known, alpha);
    made.answer(made.order('probe', underWay, beta), 7);
    expect(made.order('start', underWay, beta)).toBeDefined();
    const anew = (): void => {
      for (const node of [alpha, beta]) {
        const incarnation = made.incarnation(node);
        made.apply({ kind: 'lost', node, incarnation });
        made.join(node);
      }
    };
    anew();
    expect(made.state.instance(known, alpha)).toBeUndefined();
    expect(made.state.instance(underWay, beta)).toBeUndefined();
    made.start(known, alpha);
    made.answer(made.order('probe', underWay, beta), 7);
    expect(made.order('start', underWay, beta)).toBeDefined();
    const other = { config: clone('other'), source: undefined, by: 'test', what: 'test' } as const;
    made.apply({ kind: 'configure', ifVersion: made.state.configVersion, ...other });
    anew();
    expect(made.state.instance(known, alpha)).toMatchObject({ role: 'started' });
    expect(made.state.definition(known, alpha)?.id).toBe('copy');
    expect(made.state.instance(underWay, beta)).toMatchObject({ role: 'started' });
  });

  it('is refused where it follows an older incarnation, or is not known', () => {
    const made = world();
    const join = { kind: 'join', addresses: [], selfStopMs: 500, version: '1' } as const;
    const before = made.state.facts().members;
    expect(made.apply({ ...join, node: beta, previous: 1 })).toMatchObject({ code: 'stale' });
    expect(made.apply({ ...join, node: gamma, previous: 0 })).toMatchObject({ code: 'not-found' });
    expect(made.state.facts().members).toEqual(before);
  });
});

describe('a node that is lost', () => {
  it('owns what it ran until it is down; then an unanswered start counts as run', () => {
    const made = world();
    made.answer(made.order('probe', web, beta), 7);
    const order = made.order('start', web, beta);
    const incarnation = made.incarnation(beta);
    made.apply({ kind: 'lost', node: beta, incarnation });
    expect(made.state.member(beta)?.presence).toBe('lost');
    expect(made.state.order(order ?? 0)).toBeDefined();
    made.apply({ kind: 'down', node: beta, incarnation, proof: 'lease' });
    expect(made.state.member(beta)?.presence).toBe('down');
    expect(made.state.order(order ?? 0)).toBeUndefined();
    expect(made.state.instance(web, beta)).toMatchObject({ role: 'started', assignment: order });
  });

  it('is remembered to have been lost, over all its joins, until somebody cleans it up', () => {
    const world = new StoreWorld();
    for (const atMs of [2000, 3000]) {
      world.join(alpha, beta);
      world.atMs = atMs;
      world.apply({ kind: 'lost', node: beta, incarnation: world.incarnation(beta) });
    }
    const lossesOf = (node: NodeId): unknown => world.state.member(node)?.lossesMs;
    expect(lossesOf(beta)).toEqual([2000, 3000]);
    const cleanup = { kind: 'cleanup', resource: undefined, node: alpha, by: 'ann' } as const;
    expect(world.apply(cleanup)).toMatchObject({ changed: false });
    expect(world.apply({ ...cleanup, resource: resourceId('web'), node: beta })).toMatchObject({
      changed: false,
    });
    expect(world.apply({ ...cleanup, node: beta })).toMatchObject({ changed: true });
    expect(lossesOf(beta)).toBeUndefined();
  });

  it('is not lost twice, nor by an older incarnation, nor down before it is lost', () => {
    const made = world();
    const incarnation = made.incarnation(beta);
    expect(made.apply({ kind: 'lost', node: beta, incarnation: 1 })).toMatchObject({
      code: 'stale',
    });
    expect(made.apply({ kind: 'down', node: beta, incarnation, proof: 'lease' })).toMatchObject({
      code: 'stale',
    });
    made.apply({ kind: 'lost', node: beta, incarnation });
    expect(made.apply({ kind: 'lost', node: beta, incarnation })).toMatchObject({ code: 'stale' });
  });
});

describe('a node that leaves', () => {
  it('says so once, may take it back, and owns nothing when it has left', () => {
    const made = world();
    made.start(web, beta);
    const incarnation = made.incarnation(beta);
    const leaving = { kind: 'leaving', node: beta, incarnation } as const;
    expect(made.apply({ ...leaving, on: true })).toMatchObject({ changed: true });
    expect(made.apply({ ...leaving, on: true })).toMatchObject({ changed: false });
    expect(made.state.leaving).toEqual([beta]);
    made.apply({ ...leaving, on: false });
    expect(made.state.leaving).toEqual([]);
    made.apply({ kind: 'leave', node: beta, incarnation });
    expect(made.state.member(beta)?.presence).toBe('left');
    expect(made.state.instance(web, beta)).toBeUndefined();
    expect(made.apply({ kind: 'leave', node: beta, incarnation })).toMatchObject({
      code: 'stale',
    });
  });
});

describe('a node that is removed', () => {
  const remove = { kind: 'remove-node', newDatagramSecret: 'second', by: 'ann' } as const;

  it('must not be able to run anything any more', () => {
    const made = world();
    const incarnation = made.incarnation(beta);
    expect(made.apply({ ...remove, node: gamma })).toMatchObject({ code: 'not-found' });
    expect(made.apply({ ...remove, node: beta })).toMatchObject({ code: 'unsafe' });
    made.apply({ kind: 'lost', node: beta, incarnation });
    expect(made.apply({ ...remove, node: beta })).toMatchObject({ code: 'unsafe' });
    made.apply({ kind: 'down', node: beta, incarnation, proof: 'lease' });
    expect(made.apply({ ...remove, node: beta })).toMatchObject({ kind: 'applied' });
    expect(made.state.member(beta)).toBeUndefined();
  });

  it('takes the datagram key with it; only the one before it stays beside the new one', () => {
    const made = world();
    for (const [at, secret] of ['second', 'third'].entries()) {
      made.apply({ kind: 'add-node', node: gamma, addresses: [], tokenId: undefined });
      made.apply({ ...remove, node: gamma, newDatagramSecret: secret });
      expect(made.state.secrets.datagramKeys[0]).toEqual({
        generation: at + 2,
        secretBase64: secret,
      });
      expect(made.state.secrets.datagramKeys).toHaveLength(2);
    }
  });
});
