import { beforeEach, describe, expect, it } from 'vitest';
import type { ApiRequest } from '../../../src/api/requests.ts';
import { instant } from '../../../src/base/instant.ts';
import { SectionController } from '../../../src/core/node/leader/section-controller.ts';
import { Requests } from '../../../src/core/node/requests/requests.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import type { PassedOn } from '../../../src/model/command.ts';
import { INFINITY_SCORE } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, gamma, primitive } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const restart: ApiRequest = {
  kind: 'restart',
  together: undefined,
  resource: resourceId('web'),
  by: 'ann',
};
const applied = { kind: 'applied', changed: true } as const;

function entry(index: number, term: number): Entry {
  return { index, term, kind: 'command', command: undefined };
}

let fake: FakeContext;
let requests: Requests;
beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha, beta, gamma);
  requests = new Requests(1, new SectionController(1));
});

function wakeAt(ms: number): void {
  fake.now = instant(ms);
  requests.wake(fake.context);
}

/** An entry with a command that the state took. */
function apply(entryOf: Entry, passedOn?: PassedOn): void {
  const command = { kind: 'fence-check', by: 'ann', atMs: 1, passedOn } as const;
  requests.applied({ entry: entryOf, done: { command, outcome: applied } }, fake.context);
}

describe('a request to the leader', () => {
  it('is answered when its command was applied, and not before', () => {
    requests.fromClient(1, restart, fake.context);
    expect(fake.appended).toHaveLength(1);
    expect(fake.answers).toEqual([]);
    apply(entry(101, 3));
    expect(fake.answers).toMatchObject([{ kind: 'done', changed: true, index: 101 }]);
    expect(requests.deadline()).toBeUndefined();
  });

  it('is made again where a later term took its place in the log', () => {
    requests.fromClient(1, restart, fake.context);
    requests.applied({ entry: entry(101, 4), done: undefined }, fake.context);
    expect(fake.answers).toEqual([]);
    wakeAt(Number(requests.deadline()));
    expect(fake.appended).toHaveLength(2);
    apply(entry(102, 3));
    expect(fake.answers).toMatchObject([{ kind: 'done', index: 102 }]);
  });

  it('is not made again where the state came as a snapshot: it may be in there', () => {
    requests.fromClient(1, restart, fake.context);
    requests.restored();
    requests.applied({ entry: entry(101, 4), done: undefined }, fake.context);
    wakeAt(10_000);
    expect(fake.appended).toHaveLength(1);
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'timeout' }]);
  });

  it('is told that nothing is known when it takes too long, once', () => {
    requests.fromClient(1, restart, fake.context);
    wakeAt(Number(requests.deadline()));
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'timeout' }]);
    apply(entry(101, 3));
    expect(fake.answers).toHaveLength(1);
  });

  it('waits while leadership is handed over', () => {
    fake.takes = false;
    requests.fromClient(1, restart, fake.context);
    expect(fake.answers).toEqual([]);
    fake.leader = beta;
    requests.roleChanged({ leader: fake.leader }, fake.context);
    expect(fake.sent).toMatchObject([{ to: beta, message: { kind: 'request', term: 3 } }]);
  });

  it('cleans up what could not be stopped and was taken out of the configuration', () => {
    const web = instanceId('web');
    const { world } = fake;
    world.start(web, beta);
    world.answer(world.order('stop', web, beta), 1);
    const config = configOf(primitive('other'));
    world.apply({
      kind: 'configure',
      config,
      source: '',
      ifVersion: world.state.configVersion,
      by: 'ann',
      what: '',
    });
    const resource = resourceId('web');
    const cleanup = { kind: 'cleanup', resource, node: undefined, by: 'ann' } as const;
    requests.fromClient(1, cleanup, fake.context);
    expect(fake.appended).toMatchObject([{ kind: 'cleanup', resource: 'web' }]);
  });

  it.each<readonly [string, ApiRequest, string]>([
    [
      'a move of what does not exist',
      { kind: 'move', resource: resourceId('nothing'), to: beta, by: 'ann' },
      'not-found',
    ],
    [
      'a clean-up of what does not exist',
      { kind: 'cleanup', resource: resourceId('nothing'), node: undefined, by: 'ann' },
      'not-found',
    ],
    [
      'a configuration for another version',
      {
        kind: 'configure',
        config: configOf(primitive('web')),
        source: '',
        ifVersion: 99,
        by: 'ann',
        what: '',
        dryRun: false,
      },
      'conflict',
    ],
    [
      'a newcomer without a known token',
      {
        kind: 'admit',
        tokenId: 'x',
        secretHash: 'y',
        node: beta,
        addresses: [],
        fingerprint: 'ff',
      },
      'bad-token',
    ],
  ])('is refused immediately: %s', (_what, request, code) => {
    requests.fromClient(1, request, fake.context);
    expect(fake.appended).toEqual([]);
    expect(fake.answers).toMatchObject([{ kind: 'error', code }]);
  });

  it('to move to a node that does not work is refused', () => {
    fake.world.apply({ kind: 'lost', node: beta, incarnation: fake.world.incarnation(beta) });
    const move: ApiRequest = { kind: 'move', resource: resourceId('web'), to: beta, by: 'ann' };
    requests.fromClient(1, move, fake.context);
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'unsafe' }]);
  });

  it('to move to where a rule does not let it stay is refused with that rule', () => {
    const web = resourceId('web');
    const never = { kind: 'location', id: 'not-there', resource: web, node: beta } as const;
    const config = configOf(primitive('web'));
    fake.world.apply({
      kind: 'configure',
      config: { ...config, rules: [{ ...never, score: -INFINITY_SCORE }] },
      ifVersion: fake.world.state.configVersion,
      source: '',
      by: 'ann',
      what: '',
    });
    requests.fromClient(1, { kind: 'move', resource: web, to: beta, by: 'ann' }, fake.context);
    expect(fake.appended).toEqual([]);
    const message = expect.stringContaining('not-there');
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'unsafe', message }]);
    requests.fromClient(2, { kind: 'move', resource: web, to: gamma, by: 'ann' }, fake.context);
    expect(fake.appended).toMatchObject([{ kind: 'wish', wish: { kind: 'move', to: gamma } }]);
  });

  it('with a token that is good no more is for the history the first time, and refused immediately after that', () => {
    fake.world.apply({ kind: 'token', id: 'x', secretHash: 'y', untilMs: 0, by: 'ann' });
    const rest = { node: gamma, addresses: [], fingerprint: 'ff' };
    const admit: ApiRequest = { kind: 'admit', tokenId: 'x', secretHash: 'y', ...rest };
    requests.fromClient(1, admit, fake.context);
    expect(fake.appended).toMatchObject([{ kind: 'add-node', tokenId: 'x' }]);
    fake.world.apply({ kind: 'add-node', tokenId: 'x', ...rest });
    requests.fromClient(2, admit, fake.context);
    expect(fake.appended).toHaveLength(1);
    expect(fake.answers).toMatchObject([
      { code: 'bad-token', message: 'the join token has expired' },
    ]);
  });

  it('refuses a newcomer that a former CA has signed', () => {
    fake.world.apply({ kind: 'token', id: 'x', secretHash: 'y', untilMs: 9e9, by: 'ann' });
    const command = { generation: 1, certificatePem: '' };
    fake.world.apply({ kind: 'section', section: 'authority', command });
    const rest = { node: gamma, addresses: [], fingerprint: 'ff', generation: 0 };
    requests.fromClient(1, { kind: 'admit', tokenId: 'x', secretHash: 'y', ...rest }, fake.context);
    expect(fake.answers).toMatchObject([{ code: 'bad-token' }]);
  });

  it('carries the certificate of a newcomer into the log', () => {
    fake.world.apply({ kind: 'token', id: 'x', secretHash: 'y', untilMs: 9e9, by: 'ann' });
    const admit: ApiRequest = {
      kind: 'admit',
      tokenId: 'x',
      secretHash: 'y',
      node: gamma,
      addresses: [],
      fingerprint: 'ff',
    };
    requests.fromClient(1, admit, fake.context);
    expect(fake.appended).toMatchObject([{ kind: 'add-node', node: gamma, fingerprint: 'ff' }]);
  });
});

describe('a request to another node', () => {
  beforeEach(() => {
    fake.leader = beta;
  });

  it('is passed on to the leader, and its answer back', () => {
    requests.fromClient(7, restart, fake.context);
    expect(fake.sent).toMatchObject([{ to: beta, message: { kind: 'request', id: 1 } }]);
    const response = { kind: 'done', changed: true, index: 9, plan: undefined } as const;
    requests.response(1, response, fake.context);
    expect(fake.effects).toEqual([{ kind: 'respond', id: 7, response }]);
    requests.response(1, response, fake.context);
    expect(fake.effects).toHaveLength(1);
  });

  it('is told that nothing is known where the leader does not answer', () => {
    requests.fromClient(7, restart, fake.context);
    wakeAt(10_000);
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'timeout' }]);
  });

  it('is answered by its mark in the log where the leader died before it could answer', () => {
    requests.fromClient(7, restart, fake.context);
    apply(entry(50, 3), { node: alpha, id: 1 });
    expect(fake.answers).toMatchObject([{ kind: 'done', changed: true, index: 50 }]);
    requests.applied({ entry: entry(51, 4), done: undefined }, fake.context);
    expect(requests.deadline()).toBeUndefined();
  });

  it('is made again with the next leader once the log shows that the one before did not', () => {
    requests.fromClient(7, restart, fake.context);
    apply(entry(50, 3), { node: gamma, id: 1 });
    requests.applied({ entry: entry(50, 3), done: undefined }, fake.context);
    expect(fake.sent).toHaveLength(1);
    fake.leader = gamma;
    requests.applied({ entry: entry(51, 4), done: undefined }, fake.context);
    wakeAt(Number(requests.deadline()));
    expect(fake.sent).toMatchObject([
      { to: beta, message: { id: 1 } },
      { to: gamma, message: { id: 2 } },
    ]);
    expect(fake.answers).toEqual([]);
  });

  it('is asked again of a leader that could not take it', () => {
    requests.fromClient(7, restart, fake.context);
    const response = { kind: 'error', code: 'no-leader', message: '', hint: undefined } as const;
    requests.response(1, response, fake.context);
    wakeAt(Number(requests.deadline()));
    expect(fake.sent).toHaveLength(2);
  });

  it('that hands leadership over is never made twice', () => {
    requests.fromClient(7, { kind: 'transfer-leadership', to: undefined, by: 'ann' }, fake.context);
    requests.applied({ entry: entry(51, 4), done: undefined }, fake.context);
    wakeAt(10_000);
    expect(fake.sent).toHaveLength(1);
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'timeout' }]);
  });
});

describe('a request that a peer passed on', () => {
  const passedOn = { node: gamma, id: 4 };

  it('carries the mark of the peer into the log', () => {
    requests.fromPeer(passedOn, 3, restart, fake.context);
    expect(fake.appended).toMatchObject([{ kind: 'wish', passedOn }]);
  });

  it.each([
    ['this node does not lead', beta, 3],
    ['it was meant for the leader of another term', alpha, 2],
  ])('is sent back where %s', (_why, leader, term) => {
    fake.leader = leader;
    requests.fromPeer(passedOn, term, restart, fake.context);
    expect(fake.appended).toEqual([]);
    expect(fake.sent).toMatchObject([
      { to: gamma, message: { kind: 'response', id: 4, response: { code: 'no-leader' } } },
    ]);
  });
});

describe('a request without a leader', () => {
  beforeEach(() => {
    fake.leader = undefined;
  });

  it('waits for one', () => {
    requests.fromClient(1, restart, fake.context);
    fake.leader = alpha;
    requests.roleChanged({ leader: fake.leader }, fake.context);
    expect(fake.appended).toHaveLength(1);
    expect(fake.answers).toEqual([]);
  });

  it('ends after some time, and says whether there is a quorum', () => {
    requests.fromClient(1, restart, fake.context);
    wakeAt(3000);
    expect(fake.answers).toMatchObject([{ kind: 'error', code: 'no-leader' }]);
    fake.heard = [];
    requests.fromClient(2, restart, fake.context);
    wakeAt(6000);
    expect(fake.answers[1]).toMatchObject({
      code: 'no-quorum',
      message: 'no quorum: this node reaches 1 of 3 voters',
    });
  });
});
