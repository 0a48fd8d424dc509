import { defaultNode, INFINITY_SCORE } from '../../../src/model/config.ts';
import { type NodeId, nodeId, resourceId } from '../../../src/model/ids.ts';
import type { Order } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from './world.ts';

export const hosts: readonly NodeId[] = ['alpha', 'bravo', 'charlie'].map(nodeId);

const config = `cluster: test
options: { takeover: fencing, loss-limit: 0 }
fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1, bravo: 2, charlie: 3 } } } }
resources: { vm: { agent: "ocf:heartbeat:VirtualDomain", migrate: true, restarts: unlimited } }`;

/**
 * A cluster with one virtual machine, and hypervisors that know nothing of the cluster: a transfer that was begun may
 * arrive at any time, also after its order has failed or its node was lost, until one of the two ends is gone.
 */
export class MigrationWorld {
  readonly world: World = new World(configOf(config));
  /** The hosts that really run the machine. */
  readonly copies: Set<NodeId> = new Set();
  boots = 0;
  #transfers: { readonly from: NodeId; readonly to: NodeId }[] = [];

  constructor() {
    for (const node of hosts) {
      this.world.add(node);
      this.world.join(node);
    }
    this.world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'test' });
    this.settle();
  }

  give(): readonly Order[] {
    const orders = this.world.giveOrders();
    for (const { action, node: from, peer: to } of orders) {
      if (action === 'migrate-to' && to !== undefined) this.#transfers.push({ from, to });
    }
    return orders;
  }

  /** The orders that a node can still answer. */
  get open(): readonly Order[] {
    return [...this.world.state.orders()].filter(({ node }) => this.#presence(node) === 'joined');
  }

  arrive(): void {
    for (const { from, to } of this.#transfers.splice(0)) {
      const isOff = this.world.state.member(to)?.proof === 'fencing';
      if (!isOff && this.copies.delete(from)) this.copies.add(to);
    }
  }

  /** `timesOut`: a half of a migration fails, whatever has become of the machine. */
  answer(order: Order, timesOut: boolean = false): void {
    const exitCode = this.#perform(order, timesOut);
    const { id, node, incarnation } = order;
    const answer = { status: 'done', exitCode, reason: '', durationMs: 1 } as const;
    this.world.apply({ kind: 'result', order: id, node, incarnation, ...answer });
  }

  moveTo(node: NodeId): void {
    const resource = resourceId('vm');
    this.world.configure({
      rules: [{ kind: 'location', id: 'home', resource, node, score: INFINITY_SCORE }],
    });
  }

  setStandby(node: NodeId, standby: boolean): void {
    this.world.configure({
      nodes: { ...this.world.config.nodes, [node]: { ...defaultNode, standby } },
    });
  }

  /** The next step in the failure of a node: it is lost, its lease ends, and it is switched off. */
  decline(node: NodeId): void {
    const member = this.world.state.member(node);
    const about = { node, incarnation: this.world.incarnation(node) };
    if (member?.presence === 'joined') this.world.apply({ kind: 'lost', ...about });
    else if (member?.presence === 'lost')
      this.world.apply({ kind: 'down', ...about, proof: 'lease' });
    else if (member?.proof === 'lease') {
      this.#end(node);
      this.#transfers = this.#transfers.filter(({ to }) => to !== node);
      this.world.apply({ kind: 'down', ...about, proof: 'fencing' });
    }
  }

  /** The hypervisor keeps its machines, unless the host was switched off. */
  rejoin(node: NodeId): void {
    if (this.#presence(node) !== 'joined') this.world.join(node);
  }

  settle(): void {
    for (let round = 0; round < 50; round += 1) {
      for (const order of this.open) this.answer(order);
      this.world.wallMs += 120_000;
      if (this.give().length === 0) return;
    }
    throw new Error('the cluster does not settle');
  }

  #perform({ action, node, peer }: Order, timesOut: boolean): number {
    switch (action) {
      case 'probe':
        return this.copies.has(node) ? 0 : 7;
      case 'start':
        this.boots += 1;
        this.copies.add(node);
        return 0;
      case 'stop':
        this.#end(node);
        return 0;
      case 'migrate-to':
        if (timesOut) return 1;
        this.arrive();
        return peer !== undefined && this.copies.has(peer) ? 0 : 1;
      default:
        return this.copies.has(node) && !timesOut ? 0 : 1;
    }
  }

  #end(node: NodeId): void {
    this.copies.delete(node);
    this.#transfers = this.#transfers.filter(({ from }) => from !== node);
  }

  #presence(node: NodeId): string | undefined {
    return this.world.state.member(node)?.presence;
  }
}
