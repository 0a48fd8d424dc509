import { expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';

test('an address is taken away by the heart although the agent cannot ask the kernel, and a monitor knows nothing then', async () => {
  const removed: string[] = [];
  const agent = new AddressAgent({
    node: 'alpha',
    heart: {
      setAddress: async () => undefined,
      removeAddress: async ({ address }) => void removed.push(address),
    },
    onGone: () => {},
    onRestored: () => {},
    namespace: '/nowhere',
  });
  const operation = (action: Operation['action']): Operation => ({
    id: 1,
    instance: instanceId('vip'),
    agent: { kind: 'address' },
    action,
    parameters: { ip: '10.99.0.50' },
    meta: {},
    timeoutMs: 10_000,
    incarnation: 5,
    exclusive: true,
  });
  expect(await agent.perform(operation('stop'))).toMatchObject({ exitCode: 0 });
  expect(removed).toEqual(['10.99.0.50']);
  await expect(agent.perform(operation('monitor'))).rejects.toThrow('/nowhere');
  agent.close();
});
