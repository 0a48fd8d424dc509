import { beforeEach, describe, expect, it } from 'vitest';
import type { PeerMessage } from '../../src/core/node/peer-message.ts';
import type { Entry } from '../../src/core/raft/entry.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import { PeerGate } from '../../src/daemon/peer-gate.ts';
import type { SnapshotLine } from '../../src/daemon/sealed-snapshots.ts';
import { defaultNode } from '../../src/model/config.ts';
import { nodeId } from '../../src/model/ids.ts';
import { sealedSnapshot } from '../../src/model/quorum/witness-view.ts';
import { LogCipher } from '../../src/runtime/pki/log-cipher.ts';
import { alpha, beta, configOf, primitive, StoreWorld } from '../core/store/store-world.ts';

const witness = nodeId('witness');
const configuration = { voters: [alpha, beta, witness], learners: [] };
const secret = {
  ...configOf(primitive('db', { password: 'hunter2' })),
  nodes: { alpha: { ...defaultNode, attributes: { login: 'hunter2' } } },
};
const configure = {
  kind: 'configure',
  config: secret,
  source: 'password: hunter2',
  ifVersion: 1,
  by: 'ann',
  what: 'set password=hunter2',
} as const;

let world: StoreWorld;
let gate: PeerGate;
let cipher: LogCipher | undefined;
let sent: unknown[];
let refused: string[];

beforeEach(() => {
  world = new StoreWorld();
  world.join(alpha, beta);
  const newcomer = { node: witness, addresses: [], tokenId: undefined };
  world.apply({ kind: 'add-node', ...newcomer, isSharedWitness: true });
  cipher = new LogCipher(Buffer.alloc(32, 1));
  [sent, refused] = [[], []];
  const raft = {
    leadingTerm: 2,
    snapshotHead: (index: number) => ({ index, term: 2, configuration, configurationIndex: 1 }),
  };
  gate = new PeerGate({
    node: () => ({ state: world.state, raft }),
    peers: () => world.state.members(),
    voters: () => configuration.voters,
    cipher: () => cipher,
    transmit: (_to, message) => sent.push(JSON.parse(JSON.stringify(message))) > 0,
    onRefused: (_from, kind) => refused.push(kind),
    nowMs: () => 0,
  });
});

function entry(command: object, index = 100, term = 2): Entry {
  return { index, term, kind: 'command', command: { ...command, atMs: 1 } };
}

function append(...entries: readonly unknown[]): PeerMessage {
  const place = { term: 2, previousIndex: 99, previousTerm: 2, commit: 0 };
  return { kind: 'raft', message: { kind: 'append', ...place, entries: entries as Entry[] } };
}

/** The entry as the witness gets it. */
function sealed(plain: Entry): Entry & { readonly command: object } {
  gate.send(witness, append(plain));
  return (sent.pop() as { message: { entries: [Entry & { command: object }] } }).message.entries[0];
}

function snapshot(text: string, index = world.state.index): PeerMessage {
  const head = { index, snapshotTerm: 2, configuration, configurationIndex: 1 };
  return {
    kind: 'raft',
    message: { kind: 'snapshot', term: 3, ...head, offset: 0, text, last: true },
  };
}

function fetchLines(): readonly string[] {
  const lines: string[] = [];
  for (let isLast = false; !isLast; ) {
    gate.receive(witness, { kind: 'sealed-snapshot-wanted', line: lines.length });
    const answer = sent.pop() as SnapshotLine;
    if (answer.text !== undefined) lines.push(answer.text);
    isLast = answer.isLast;
  }
  return lines;
}

describe('what a node sends to a shared witness', () => {
  it.each([
    configure,
    { kind: 'bootstrap', config: secret, source: 'hunter2', node: alpha },
    { kind: 'section', section: 'keys', command: { value: 'hunter2' } },
    { kind: 'attribute', node: alpha, name: 'login', value: 'hunter2' },
    { kind: 'alone', node: alpha, peer: beta, tries: [{ reason: 'ipmitool -P hunter2' }] },
    { kind: 'of-a-later-version', text: 'hunter2' },
  ])('hides the password in $kind, and comes back unchanged', (command) => {
    const held = sealed(entry(command));
    expect(JSON.stringify(held)).not.toContain('hunter2');
    expect(gate.receive(witness, append(held))).toEqual(append(entry(command)));
  });

  it('is not larger than the largest entry', () => {
    const large = entry({ ...configure, source: JSON.stringify(secret).repeat(2000) });
    expect(JSON.stringify(sealed(large)).length).toBeLessThan(JSON.stringify(large).length);
    expect(gate.receive(witness, append(sealed(large)))).toEqual(append(large));
  });

  it('hides the passwords in a snapshot, which comes back as the whole state', () => {
    world.apply(configure);
    const incarnation = world.incarnation(alpha);
    world.apply({
      kind: 'attribute',
      node: alpha,
      incarnation,
      name: 'a',
      value: 'hunter2',
      by: '',
    });
    const lines = fetchLines();
    expect(lines.join()).not.toContain('hunter2');
    const view = ClusterState.restore(lines[0] ?? '');
    expect(view.members().map(({ node }) => node)).toEqual([alpha, beta, witness]);
    expect(view.config?.nodes[witness]?.role).toBe('witness');
    const back = gate.receive(witness, snapshot(sealedSnapshot(lines)));
    expect(back).toEqual(snapshot(world.state.snapshot()));
  });

  it('has no snapshot of Raft, request, report or command line', () => {
    const question = { kind: 'begin-command', argv: ['mysql', '-phunter2'] };
    const messages = [
      snapshot('hunter2'),
      { kind: 'request', id: 1, term: 2, request: configure },
      { kind: 'propose', command: { kind: 'failure', reason: 'hunter2' } },
      { kind: 'question', id: 1, request: { kind: 'ask-host', node: witness, question } },
      { kind: 'authority-key', keyPem: 'hunter2' },
      { kind: 'log-key', keyBase64: 'hunter2' },
    ];
    for (const message of messages) gate.send(witness, message as PeerMessage);
    expect(JSON.stringify(sent)).not.toContain('hunter2');
    for (const message of messages) expect(gate.send(beta, message as PeerMessage)).toBe(true);
  });

  it('has no entries while the node lacks the key', () => {
    cipher = undefined;
    expect(gate.send(witness, append(entry(configure)))).toBe(false);
    expect(sent).toEqual([]);
  });
});

describe('a shared witness that was taken over', () => {
  const join = { kind: 'join', previous: 0, addresses: [], selfStopMs: 500, version: '1' };

  it.each([
    ['a configuration', configure],
    ['an order', { kind: 'order', decision: 1, orders: [] }],
    ['a join token', { kind: 'token', id: 'a', secretHash: 'b', untilMs: 9, by: '' }],
    ['a new node', { kind: 'add-node', node: 'evil', addresses: [] }],
    ['a removal', { kind: 'remove-node', node: witness, by: '' }],
    ['an attribute', { kind: 'attribute', node: alpha, incarnation: 1, name: 'a', value: '$(id)' }],
    ['a request to fence', { kind: 'fence', node: alpha, incarnation: 1 }],
    ['a proof of fencing', { kind: 'down', node: alpha, incarnation: 1, proof: 'fencing' }],
    ['another witness', { kind: 'shared-witness', node: alpha }],
    ['a change of a section', { kind: 'section', section: 'tasks', command: {} }],
    ['a join with another field', { ...join, node: witness, passedOn: { node: alpha, id: 1 } }],
    ['a join with a command', { ...join, node: witness, addresses: [{ link: 'a', host: '; id' }] }],
    ['a box of its own', { kind: 'sealed', box: 'A'.repeat(200), shown: configure }],
  ])('can neither write nor propose %s', (_what, command) => {
    expect(gate.receive(witness, append(entry(command)))).toBeUndefined();
    expect(gate.receive(witness, { kind: 'propose', command })).toBeUndefined();
    expect(refused).toEqual(['append', 'propose']);
  });

  it('proposes only about itself, and as a leader writes who is a member', () => {
    const own = { kind: 'propose', command: { ...join, node: witness } };
    const other = { ...join, node: alpha };
    expect(gate.receive(witness, own)).toEqual(own);
    expect(gate.receive(witness, { kind: 'propose', command: other })).toBeUndefined();
    expect(gate.receive(witness, append(entry(other)))).toEqual(append(entry(other)));
  });

  it('cannot move an entry of a node, and what it adds to one is dropped', () => {
    const held = sealed(entry({ kind: 'fence-check', by: 'ann' }));
    expect(gate.receive(witness, append({ ...held, index: 101 }))).toBeUndefined();
    expect(gate.receive(witness, append({ ...held, term: 3 }))).toBeUndefined();
    const added = { ...held, command: { ...held.command, shown: configure } };
    expect(JSON.stringify(gate.receive(witness, append(added)))).not.toContain('configure');
  });

  it('cannot make up, move or shorten a snapshot', () => {
    world.apply({ ...configure, source: 'x'.repeat(600_000) });
    const lines = fetchLines();
    expect(lines.length).toBeGreaterThan(2);
    const attempts = [
      snapshot(world.state.snapshot()),
      snapshot(sealedSnapshot([world.state.snapshot()])),
      snapshot(sealedSnapshot(lines.slice(0, -1))),
      snapshot(sealedSnapshot(lines), 1000),
    ];
    for (const attempt of attempts) expect(gate.receive(witness, attempt)).toBeUndefined();
    expect(refused).toHaveLength(attempts.length);
  });

  it.each([null, 7, {}, { kind: 'raft' }, { kind: 'propose' }, { kind: 'toString' }, append(null)])(
    'does not end the agent with the malformed message %j',
    (message) => {
      expect(gate.receive(witness, message)).toBeUndefined();
    },
  );

  /** JSON that can be converted neither to a text nor to a number. */
  const odd = { toString: 1, valueOf: 1 };

  it.each(['term', 'index', 'snapshotTerm', 'offset', 'text', 'last'])(
    'does not end the agent with an object as the %s of a snapshot',
    (field) => {
      const { message } = snapshot(sealedSnapshot(fetchLines())) as { message: object };
      const piece = { kind: 'raft', message: { ...message, [field]: odd } };
      expect(gate.receive(witness, piece)).toBeUndefined();
      expect(refused).toEqual(['snapshot']);
      expect(() => gate.receive(beta, piece)).not.toThrow();
    },
  );

  it.each(['index', 'term'])(
    'does not end the agent with an object as the %s of a box',
    (field) => {
      const held = { ...sealed(entry(configure)), [field]: odd };
      for (const from of [witness, beta]) expect(gate.receive(from, append(held))).toBeUndefined();
    },
  );
});
