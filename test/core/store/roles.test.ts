import { describe, expect, it } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type CloneConfig, defaultMeta, type ResourceConfig } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, gamma, primitive, StoreWorld } from './store-world.ts';

const web = instanceId('web');
const first = instanceId('web:0');
const second = instanceId('web:1');

const clone: CloneConfig = {
  kind: 'clone',
  id: resourceId('webs'),
  of: primitive('web'),
  max: undefined,
  maxPerNode: 1,
  interleave: true,
  meta: defaultMeta,
};
const promotable: CloneConfig = { ...clone, promotable: { max: 1, maxPerNode: 1 } };

function world(resource: ResourceConfig = primitive('web')): StoreWorld {
  const made = new StoreWorld({ ...configOf(), resources: [resource] });
  made.join(alpha, beta, gamma);
  return made;
}

/** Two copies that run, the first one promoted. */
function promoted(): StoreWorld {
  const made = world(promotable);
  made.start(first, alpha);
  made.start(second, beta);
  made.answer(made.order('promote', first, alpha));
  return made;
}

describe('a promotion', () => {
  it('makes a running copy a promoted one, which stays with its owner', () => {
    const made = promoted();
    expect(made.state.instance(first, alpha)).toMatchObject({
      role: 'promoted',
      failed: undefined,
    });
    expect(made.state.instance(first, alpha)?.assignment).toBeDefined();
  });

  it('is refused for what does not run, and while another copy may still be promoted', () => {
    const made = world(promotable);
    expect(made.order('promote', first, alpha)).toBeUndefined();
    const two = promoted();
    expect(two.order('promote', second, beta)).toBeUndefined();
    expect(two.lastEvent()).toEqual({
      kind: 'refused',
      text: 'promote web:1 on beta: web:0@alpha may still be promoted',
    });
    two.apply({ kind: 'lost', node: alpha, incarnation: two.incarnation(alpha) });
    expect(two.order('promote', second, beta)).toBeUndefined();
    two.apply({ kind: 'down', node: alpha, incarnation: two.incarnation(alpha), proof: 'lease' });
    expect(two.order('promote', second, beta)).toBeDefined();
  });

  it('is refused while the order to promote another copy is under way', () => {
    const made = world(promotable);
    made.start(first, alpha);
    made.start(second, beta);
    expect(made.order('promote', first, alpha)).toBeDefined();
    expect(made.order('promote', second, beta)).toBeUndefined();
  });

  it('that failed leaves the copy promoted until it is stopped', () => {
    const made = world(promotable);
    made.start(first, alpha);
    made.start(second, beta);
    made.answer(made.order('promote', first, alpha), 1);
    expect(made.state.instance(first, alpha)).toMatchObject({
      role: 'promoted',
      failed: { action: 'promote' },
    });
    expect(made.order('promote', second, beta)).toBeUndefined();
    made.answer(made.order('stop', first, alpha));
    expect(made.order('promote', second, beta)).toBeDefined();
  });

  it('ends with a demotion; one that finds nothing running leaves the copy stopped', () => {
    const made = promoted();
    made.answer(made.order('demote', first, alpha));
    expect(made.state.instance(first, alpha)).toMatchObject({ role: 'started' });
    made.answer(made.order('promote', second, beta));
    made.answer(made.order('demote', second, beta), 7);
    expect(made.state.instance(second, beta)).toMatchObject({ role: 'stopped' });
  });

  it('is seen by a probe: it was promoted outside the cluster', () => {
    const made = world(promotable);
    made.answer(made.order('probe', first, alpha), 8);
    expect(made.state.instance(first, alpha)).toMatchObject({
      role: 'promoted',
      failed: { reason: 'found running outside the cluster' },
    });
  });
});

describe('a copy of a unique clone', () => {
  it('has one owner, as whatever may run once', () => {
    const made = world({ ...clone, unique: true });
    made.start(first, alpha);
    expect(made.start(first, beta)).toBeUndefined();
    expect(made.lastEvent()).toEqual({
      kind: 'refused',
      text: 'start web:0 on beta: alpha may still run it',
    });
    expect(made.start(second, beta)).toBeDefined();
  });
});

describe('a live migration', () => {
  function given(): StoreWorld {
    const made = world();
    made.start(web, alpha);
    made.answer(made.order('probe', web, beta), 7);
    made.answer(made.order('migrate-to', web, alpha, beta));
    return made;
  }

  it('gives it to one node, which alone may take it', () => {
    const made = given();
    made.answer(made.order('probe', web, gamma), 7);
    expect(made.state.instance(web, alpha)).toMatchObject({ role: 'started', migratedTo: beta });
    expect(made.order('migrate-from', web, gamma, alpha)).toBeUndefined();
    expect(made.order('start', web, beta)).toBeUndefined();
    expect(made.state.instance(web, beta)).toMatchObject({ role: 'started', arrivingFrom: alpha });
    expect(made.order('migrate-from', web, beta, alpha)).toBeDefined();
  });

  it('ends with an owner on the new node and a stop on the old one', () => {
    const made = given();
    const taken = made.order('migrate-from', web, beta, alpha);
    made.answer(taken);
    expect(made.state.instance(web, beta)).toMatchObject({ role: 'started', assignment: taken });
    made.answer(made.order('stop', web, alpha));
    expect(made.state.instance(web, alpha)).toMatchObject({ role: 'stopped' });
  });

  it('leaves it with the node that shall take it: lost, that one may run it', () => {
    const made = given();
    made.apply({ kind: 'lost', node: beta, incarnation: made.incarnation(beta) });
    made.answer(made.order('stop', web, alpha));
    expect(made.order('start', web, alpha)).toBeUndefined();
    made.apply({ kind: 'down', node: beta, incarnation: made.incarnation(beta), proof: 'lease' });
    expect(made.order('start', web, alpha)).toBeDefined();
  });

  it('is refused to a node that nobody looked at, or where it runs', () => {
    const made = world();
    made.start(web, alpha);
    expect(made.order('migrate-to', web, alpha, beta)).toBeUndefined();
    expect(made.lastEvent()).toEqual({
      kind: 'refused',
      text: 'migrate-to web on alpha: it is not known to be stopped on beta',
    });
  });

  it('that could not be given leaves nothing known of the other node', () => {
    const made = world();
    made.start(web, alpha);
    made.answer(made.order('probe', web, beta), 7);
    made.answer(made.order('migrate-to', web, alpha, beta), 1);
    expect(made.state.instance(web, alpha)).toMatchObject({ failed: { action: 'migrate-to' } });
    expect(made.state.instance(web, beta)).toBeUndefined();
  });
});

describe('what is said of a node', () => {
  const attribute = { kind: 'attribute', name: 'promotion-web', value: '10', by: 'web' } as const;

  it('ends with its incarnation', () => {
    const made = world();
    const incarnation = made.incarnation(alpha);
    made.apply({ ...attribute, node: alpha, incarnation });
    expect(made.state.member(alpha)?.attributes).toEqual({ 'promotion-web': '10' });
    made.apply({ ...attribute, node: alpha, incarnation, value: undefined });
    expect(made.state.member(alpha)?.attributes).toEqual({});
    made.apply({ ...attribute, node: alpha, incarnation });
    made.join(alpha);
    expect(made.state.member(alpha)?.attributes).toEqual({});
    expect(made.apply({ ...attribute, node: alpha, incarnation })).toMatchObject({ code: 'stale' });
  });
});

describe('a ticket', () => {
  it('is granted, put on standby and revoked, and survives a snapshot', () => {
    const made = world();
    const ticket = { kind: 'ticket', ticket: 'west', by: 'ann' } as const;
    made.apply({ ...ticket, granted: true, standby: false });
    expect(made.state.facts().tickets).toMatchObject([{ ticket: 'west', granted: true }]);
    expect(made.apply({ ...ticket, granted: true, standby: false })).toMatchObject({
      changed: false,
    });
    made.apply({ ...ticket, granted: true, standby: true });
    const copy = ClusterState.restore(made.state.snapshot());
    expect(copy.facts().tickets).toMatchObject([{ ticket: 'west', standby: true }]);
    made.apply({ ...ticket, granted: false, standby: false });
    expect(made.lastEvent()).toEqual({ kind: 'ticket-revoked', ticket: 'west', by: 'ann' });
  });
});
