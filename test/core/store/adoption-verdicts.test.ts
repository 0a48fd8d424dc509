import { expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { alpha, beta, StoreWorld } from './store-world.ts';

const web = instanceId('web');

/** A probe has found web running on alpha, and the leader has not decided yet. */
function found() {
  const world = new StoreWorld();
  const { state } = world;
  const apply = (command) => state.apply({ ...command, atMs: 1000 }, state.index + 1);
  const member = (node) => ({ node, incarnation: world.incarnation(node) });
  const see = (node, role) =>
    apply({ kind: 'seen', ...member(node), sighting: { instance: web, role } });
  for (const node of [alpha, beta]) {
    apply({ kind: 'add-node', node, addresses: [] });
    apply({
      kind: 'join',
      node,
      previous: 0,
      addresses: [],
      selfStopMs: 500,
      version: '1',
      level: FEATURE_LEVEL,
    });
  }
  apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'test' });
  for (const node of [alpha, beta]) world.answer(world.order('probe', web, node), 7);
  see(alpha, 'started');
  return { state, apply, see, member, own: () => state.instance(web, alpha) };
}

test('what was found running is assigned only by the entry of the leader', () => {
  const { state, apply, own } = found();
  expect(own().assignment).toBeUndefined();
  apply(state.dueVerdicts);
  expect(own().assignment).toBeDefined();
  expect(state.dueVerdicts).toBeUndefined();
});

test.each(['a second copy', 'its end', 'the loss of its node', 'a maintenance'])(
  'the store ignores a verdict that %s has overtaken',
  (news) => {
    const { state, apply, see, member, own } = found();
    const { dueVerdicts, config, configVersion: ifVersion } = state;
    const options = { ...config.options, maintenance: true };
    if (news === 'a second copy') see(beta, 'started');
    else if (news === 'its end') see(alpha, 'stopped');
    else if (news === 'the loss of its node') apply({ kind: 'lost', ...member(alpha) });
    else apply({ kind: 'configure', config: { ...config, options }, ifVersion, by: '', what: '' });
    const before = own();
    apply(dueVerdicts);
    expect(own()).toEqual(before);
  },
);

test('a service is not restarted for a second copy that has ended meanwhile', () => {
  const { state, apply, see, own } = found();
  see(beta, 'started');
  const { dueVerdicts } = state;
  expect(dueVerdicts.verdicts.map(({ obstacle }) => obstacle)).toContain(
    'it runs on alpha and beta',
  );
  see(beta, 'stopped');
  apply(dueVerdicts);
  expect(own().failed).toBeUndefined();
});
