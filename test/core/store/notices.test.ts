import { describe, expect, it } from 'vitest';
import { type CloneConfig, defaultMeta } from '../../../src/model/config.ts';
import { instanceId, type NodeId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, gamma, primitive, StoreWorld } from './store-world.ts';

const first = instanceId('web:0');
const second = instanceId('web:1');
const third = instanceId('web:2');

/** A clone whose copies on alpha and beta run, and hear of each other. */
function world(notify = true): StoreWorld {
  const clone: CloneConfig = {
    kind: 'clone',
    id: resourceId('webs'),
    of: primitive('web'),
    max: undefined,
    maxPerNode: 1,
    interleave: true,
    promotable: { max: 1, maxPerNode: 1 },
    notify,
    meta: defaultMeta,
  };
  const made = new StoreWorld({ ...configOf(), resources: [clone] });
  made.join(alpha, beta, gamma);
  made.start(first, alpha);
  tell(made, [alpha], 'post');
  made.start(second, beta);
  tell(made, [alpha, beta], 'post');
  return made;
}

/** The copies on these nodes have heard of all that is ordered. */
function tell(
  made: StoreWorld,
  nodes: readonly NodeId[],
  type: 'pre' | 'post',
  late = false,
): void {
  const orders = [...made.state.orders()].map(({ id }) => id);
  made.apply({ kind: 'told', type, orders, nodes, late });
}

function untold(made: StoreWorld): readonly (readonly NodeId[] | undefined)[] {
  return [...made.state.orders()].map((order) => order.untold);
}

describe('an order for a copy whose clone wants notices', () => {
  it('waits for all nodes with copies; its effect for them and for the new copy', () => {
    const made = world();
    made.answer(made.order('probe', third, gamma), 7);
    const start = made.order('start', third, gamma);
    expect(untold(made)).toEqual([[alpha, beta]]);
    tell(made, [beta], 'pre');
    tell(made, [alpha], 'pre');
    expect(untold(made)).toEqual([[]]);
    made.answer(start);
    expect(made.state.instance(third, gamma)).toMatchObject({ role: 'stopped' });
    expect(untold(made)).toEqual([[alpha, beta, gamma]]);
    tell(made, [alpha, beta, gamma], 'pre'); // Late words about the notice before.
    made.answer(start); // A second copy of the answer.
    expect(untold(made)).toEqual([[alpha, beta, gamma]]);
    tell(made, [alpha, beta, gamma], 'post');
    expect(untold(made)).toEqual([]);
    expect(made.state.instance(third, gamma)).toMatchObject({ role: 'started', assignment: start });
  });

  it('tells whoever is to stop before, and not after', () => {
    const made = world();
    const stop = made.order('stop', first, alpha);
    expect(untold(made)).toEqual([[alpha, beta]]);
    made.answer(stop);
    expect(untold(made)).toEqual([[beta]]);
  });

  it.each([
    [18, 7, [alpha]],
    [18, 1, [alpha, beta]],
    [17, 7, [alpha, beta]],
  ])('at level %i, after exit code %i of a monitor, waits for %j', (level, exitCode, nodes) => {
    const made = world();
    for (const node of [alpha, beta, gamma])
      made.apply({ kind: 'program', node, version: '', level });
    made.apply({ kind: 'raise-level', level, by: 'test' });
    const { assignment = 0 } = made.state.instance(second, beta) ?? {};
    const run = { instance: second, node: beta, incarnation: made.incarnation(beta), assignment };
    made.apply({ kind: 'failure', ...run, action: 'monitor', exitCode, reason: '' });
    made.order('stop', first, alpha);
    expect(untold(made)).toEqual([nodes]);
  });

  it('that failed comes to effect immediately', () => {
    const made = world();
    made.answer(made.order('promote', first, alpha), 1);
    expect(untold(made)).toEqual([]);
    expect(made.state.instance(first, alpha)?.failed).toMatchObject({ action: 'promote' });
  });

  it('no longer waits for a node that is lost', () => {
    const made = world();
    made.answer(made.order('promote', first, alpha));
    tell(made, [alpha], 'post');
    expect(made.order('promote', second, beta)).toBeUndefined(); // The role is as good as given.
    made.apply({ kind: 'lost', node: beta, incarnation: made.incarnation(beta) });
    expect(made.state.instance(first, alpha)).toMatchObject({ role: 'promoted' });
  });

  it('goes on without copies that did not answer, and the history says so', () => {
    const made = world();
    made.order('stop', first, alpha);
    tell(made, [beta], 'pre', true);
    expect(untold(made)).toEqual([[alpha]]);
    expect(made.lastEvent()).toMatchObject({
      kind: 'notice-late',
      type: 'pre',
      instance: first,
      silent: [beta],
    });
  });

  it('waits for nobody where the clone does not want it', () => {
    const made = world(false);
    made.answer(made.order('stop', first, alpha));
    expect(untold(made)).toEqual([]);
    expect(made.state.instance(first, alpha)).toMatchObject({ role: 'stopped' });
  });
});
