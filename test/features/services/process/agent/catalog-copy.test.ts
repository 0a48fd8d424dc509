import { beforeEach, describe, expect, test } from 'vitest';
import { type Instant, instant } from '../../../../../src/base/instant.ts';
import type {
  Catalog,
  ServiceInstance,
} from '../../../../../src/features/services/model/catalog.ts';
import {
  CatalogCopy,
  namesTopic,
} from '../../../../../src/features/services/process/agent/catalog-copy.ts';
import { nodeId } from '../../../../../src/model/ids.ts';

const alpha = {
  node: nodeId('alpha'),
  address: '192.0.2.1',
  incarnation: 1,
  isMember: true,
  attributes: {},
};

function instance(service: string, over: Partial<ServiceInstance> = {}): ServiceInstance {
  return {
    service,
    id: service,
    node: alpha.node,
    address: '192.0.2.1',
    port: 80,
    tags: [],
    meta: {},
    weights: { passing: 1, warning: 1 },
    status: 'passing',
    checks: [],
    source: 'program',
    createdAt: 1,
    ...over,
  };
}

let now: number;
let copy: CatalogCopy;
const clock = (): Instant => instant(now);

function take(version: number, instances: readonly ServiceInstance[], node = alpha): void {
  const catalog: Catalog = { clusterId: 'c', cluster: 'shop', version, nodes: [node], instances };
  copy.confirm(0, structuredClone(catalog));
}

beforeEach(() => {
  now = 0;
  copy = new CatalogCopy(clock);
  take(10, [instance('cart'), instance('web')]);
});

describe('the index of a service', () => {
  test('grows with its own changes only', () => {
    take(11, [instance('cart', { port: 81 }), instance('web')]);
    expect([copy.indexOf('cart'), copy.indexOf('web'), copy.index]).toEqual([11, 10, 11]);
    take(12, [instance('cart', { port: 81 })]);
    expect([copy.indexOf('cart'), copy.indexOf('web')]).toEqual([11, 12]);
    expect(copy.indexOfTopic(namesTopic)).toBe(12);
  });

  test('grows with its node, unless only the incarnation is new', () => {
    take(11, [instance('cart'), instance('web')], { ...alpha, incarnation: 2 });
    expect(copy.indexOf('web')).toBe(10);
    take(12, [instance('cart'), instance('web')], { ...alpha, isMember: false });
    expect(copy.indexOf('web')).toBe(12);
    expect(copy.indexOf('none')).toBe(10);
  });

  test('grows also in a cluster that was made again', () => {
    take(3, [instance('cart', { port: 1 })]);
    expect(copy.indexOf('cart')).toBe(11);
  });

  test('is the same for the next process', () => {
    take(11, [instance('cart', { port: 81 }), instance('web')]);
    const saved = copy.save();
    copy = new CatalogCopy(clock, saved && structuredClone(saved));
    expect([copy.indexOf('cart'), copy.indexOf('web')]).toEqual([11, 10]);
    take(11, [instance('cart', { port: 81 }), instance('web')]);
    expect([copy.indexOf('cart'), copy.indexOf('web')]).toEqual([11, 10]);
  });

  test('of thousands of removed services is forgotten without hiding their end', () => {
    take(
      11,
      Array.from({ length: 12_000 }, (_, i) => instance(`job${i}`)),
    );
    take(12, [instance('web')]);
    expect(copy.indexOf('job1')).toBe(12);
    expect(copy.save()?.indices.changed.length).toBeLessThan(100);
  });
});

test('the copy is kept and says its age while the agent does not answer', () => {
  now = 5000;
  expect(copy.ageMs).toBe(0);
  copy.lost();
  expect(copy.ageMs).toBe(5000);
  expect(copy.catalog?.instances).toHaveLength(2);
  copy.confirm(0);
  expect(copy.ageMs).toBe(0);
});
