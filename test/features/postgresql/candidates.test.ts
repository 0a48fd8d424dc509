import { expect, it } from 'vitest';
import { prospectOf } from '../../../src/features/postgresql/model/replicas/candidates.ts';

/** The primary a is down, b is sealed, and the server of c does not come up. */
function prospect(state, late) {
  const members = ['a', 'b', 'c'];
  const set = {
    resource: 'db-server',
    origin: { id: '1', identity: '1' },
    lineage: [{ term: 1, start: 0 }],
    primary: { node: 'a', order: 1 },
    members,
    election: { seals: { b: { term: 1, position: 9 } }, late },
    copies: { b: { counts: true, state: 'waiting' }, c: { counts: true, state } },
  };
  const status = {
    members: members.map((node) => ({ node, presence: node === 'a' ? 'down' : 'joined' })),
    instances: [{ instance: 'db-server:1', node: 'b', role: 'started' }],
    orders: [],
  };
  return prospectOf(set, { config: { nodes: {} }, status });
}

it.each(['stopped', 'starting'])('waits only one turn for a copy that stays %s', (state) => {
  expect(prospect(state, undefined).kind).toBe('open');
  expect(prospect(state, ['b'])).toEqual({ kind: 'away', nodes: ['a', 'c'] });
});

it('continues the election when that copy answers', () => {
  expect(prospect('waiting', ['b']).nodes).toContain('b');
});
