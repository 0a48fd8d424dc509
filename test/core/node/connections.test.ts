import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { NodeContext } from '../../../src/core/node/context.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../../src/core/node/work/attributes.ts';
import { Connections } from '../../../src/core/node/work/connections.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { alpha, configOf, primitive } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const ip = { ...primitive('ip', { ip: '192.0.2.10/24' }), agent: { kind: 'address' } as const };

/** A node of a cluster with a floating address and the option `reach`. */
class Node {
  readonly fake: FakeContext = new FakeContext();
  readonly connections: Connections;
  readonly #proposals = new PendingProposals();

  constructor(role: 'auto' | 'witness' = 'auto') {
    const { world } = this.fake;
    const base = configOf(ip, primitive('web'));
    const config = {
      ...base,
      options: { ...base.options, reach: '192.0.2.1' },
      nodes: { [alpha]: { ...defaultNode, role } },
    };
    const text = { source: undefined, by: 'test', what: 'test' };
    world.apply({ kind: 'configure', config, ifVersion: world.state.configVersion, ...text });
    world.join(alpha);
    this.connections = new Connections(new Attributes(this.#proposals));
  }

  /** Does all that is due until then, and applies what it proposes. */
  until(ms: number): Readonly<Record<string, string>> | undefined {
    const { fake } = this;
    const { world } = fake;
    fake.now = instant(ms);
    const incarnation = world.incarnation(alpha);
    const context = Object.assign(fake.context, { incarnation }) as NodeContext;
    this.connections.wake(context);
    this.connections.advance(context);
    for (const command of this.#proposals.due(fake.now)) world.apply(command);
    this.#proposals.settle(world.state);
    return world.state.member(alpha)?.attributes;
  }
}

describe('the connections of a node', () => {
  it('are followed for floating addresses and the option reach, not on a witness', () => {
    const needs = (node: Node): unknown => {
      node.until(0);
      return node.fake.effects;
    };
    const addresses = [{ resource: 'ip', parameters: { ip: '192.0.2.10/24' } }];
    const reach = [{ address: '192.0.2.1', port: undefined }];
    expect(needs(new Node())).toEqual([{ kind: 'connections', needs: { addresses, reach } }]);
    const none = { addresses: [], reach: [] };
    expect(needs(new Node('witness'))).toEqual([{ kind: 'connections', needs: none }]);
  });

  it('are attributes of the node while they are missing, also of its next incarnation', () => {
    const node = new Node();
    const see = (works: boolean): void => {
      const devices = [{ device: 'eth1', hasCarrier: works, resources: [ip.id] }];
      node.connections.take({ devices, reaches: works }, node.fake.context);
    };
    see(true);
    expect(node.until(1000)).toEqual({});
    see(false);
    expect(node.until(1400)).toEqual({});
    const down = { 'addresses-eth1': 'ip', 'carrier-eth1': 'down', reach: 'down' };
    expect(node.until(3000)).toEqual(down);
    node.fake.world.join(alpha);
    expect(node.until(3100)).toEqual(down);
    see(true);
    expect(node.until(13_100)).toEqual({});
  });

  it('are reported again when the log, which this run has not applied yet, says otherwise', () => {
    const node = new Node();
    const { world } = node.fake;
    const set = (name: string, value: string | undefined): void => {
      const incarnation = world.incarnation(alpha);
      world.apply({ kind: 'attribute', node: alpha, incarnation, name, value, by: 'former run' });
    };
    set('reach', 'unsteady');
    node.connections.take({ devices: [], reaches: true }, node.fake.context);
    expect(node.until(100)).toEqual({ reach: 'unsteady' });
    set('reach', undefined);
    expect(node.until(200)).toEqual({ reach: 'unsteady' });
    expect(node.until(12_000)).toEqual({});
  });

  it('leave attributes alone that a user has set', () => {
    const node = new Node();
    const { world } = node.fake;
    const incarnation = world.incarnation(alpha);
    const own = { node: alpha, incarnation, name: 'reach', value: '100', by: 'test' };
    world.apply({ kind: 'attribute', ...own });
    node.connections.take({ devices: [], reaches: true }, node.fake.context);
    expect(node.until(20_000)).toEqual({ reach: '100' });
  });
});
