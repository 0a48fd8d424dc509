import { afterEach, beforeEach, expect, test } from 'vitest';
import { ServedNode } from '../support/served-node.ts';

// Details of Consul's API on which its clients rely. The expected answers are those of its source and its Go client.

let node: ServedNode;
beforeEach(async () => {
  node = await ServedNode.start();
});
afterEach(() => node.stop());

test('a request for another data center is refused immediately, and never served by this one', async () => {
  const refused = { status: 500, text: 'No path to datacenter: this is shop, not dc2' };
  const reads = ['health/service/ldap?index=999999&', 'catalog/nodes?', 'status/leader?', 'kv/a?'];
  for (const path of reads)
    expect(await node.ask(`/v1/${path}dc=dc2`), path).toMatchObject(refused);
  for (const path of ['kv/a?dc=dc2', 'session/create?datacenter=dc2']) {
    expect(await node.ask(`/v1/${path}`, { method: 'PUT' }), path).toMatchObject(refused);
  }
  const served = ['catalog/nodes?dc=shop', 'catalog/nodes?dc=', 'catalog/datacenters?dc=dc2'];
  for (const path of [...served, 'agent/self?dc=dc2']) {
    expect((await node.ask(`/v1/${path}`)).status, path).toBe(200);
  }
});
