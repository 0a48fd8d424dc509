import { beforeEach, describe, expect, it } from 'vitest';
import { GuardPlan } from '../../../src/core/node/members/guard-plan.ts';
import { type ClusterConfig, defaultMeta } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, primitive } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const db = instanceId('db:0');
const entry = { instance: db, controlGroups: ['cells:db:0'] };

let fake: FakeContext;
let plan: GuardPlan;
beforeEach(() => {
  fake = new FakeContext();
  configure('demote');
  fake.world.join(alpha, beta);
  plan = new GuardPlan();
});

function configure(onLeaseLost: 'stop' | 'demote'): void {
  const ifVersion = fake.state.configVersion;
  const how = { source: undefined, by: 'ann', what: 'test' };
  fake.world.apply({ kind: 'configure', config: config(onLeaseLost), ifVersion, ...how });
}

function config(onLeaseLost: 'stop' | 'demote'): ClusterConfig {
  const base = configOf();
  const of = { ...primitive('db'), agent: { kind: 'ocf', provider: 'lab', type: 'db' } as const };
  return {
    ...base,
    options: { ...base.options, onLeaseLost },
    resources: [
      {
        kind: 'clone',
        id: resourceId('dbs'),
        of,
        max: undefined,
        maxPerNode: 1,
        interleave: true,
        meta: defaultMeta,
        promotable: { max: 1, maxPerNode: 1 },
      },
    ],
  };
}

describe('what is to be put down beside the gate', () => {
  it('is a copy that is promoted or about to be, first demoted where the policy says so', () => {
    fake.world.start(db, alpha);
    expect(plan.entries(fake)).toEqual([]);
    const promote = fake.world.order('promote', db, alpha);
    expect(plan.entries(fake)).toEqual([entry]);
    fake.world.answer(promote);
    expect(plan.entries(fake)).toEqual([{ ...entry, demotes: true }]);
    configure('stop');
    expect(plan.entries(fake)).toEqual([entry]);
  });

  it('is no copy that was demoted without an order, until it is to be promoted again', () => {
    fake.world.start(db, alpha);
    fake.world.answer(fake.world.order('promote', db, alpha));
    const assignment = fake.state.instance(db, alpha)?.assignment ?? 0;
    plan.demoted(db, assignment);
    expect(plan.entries(fake)).toEqual([]);
    const promote = fake.world.order('promote', db, alpha);
    expect(plan.entries(fake)).toEqual([entry]);
    fake.world.answer(promote);
    expect(plan.entries(fake)).toEqual([{ ...entry, demotes: true }]);
  });

  it('is nothing that another node runs', () => {
    fake.world.start(db, beta);
    fake.world.answer(fake.world.order('promote', db, beta));
    expect(plan.entries(fake)).toEqual([]);
  });

  it('names what cannot be put down at all', () => {
    const vm = {
      ...primitive('vm'),
      agent: { kind: 'ocf', provider: 'heartbeat', type: 'VirtualDomain' } as const,
    };
    const ifVersion = fake.state.configVersion;
    const how = { source: undefined, by: 'ann', what: 'test' };
    const wanted = { ...configOf(), resources: [vm] };
    fake.world.apply({ kind: 'configure', config: wanted, ifVersion, ...how });
    fake.world.start(instanceId('vm'), alpha);
    expect(plan.entries(fake)).toEqual([{ instance: 'vm', controlGroups: [], outlives: true }]);
  });
});
